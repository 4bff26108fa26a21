using System.Buffers;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;

namespace ReplicatedState.Runtime.Tests.Apply;

/// <summary>Below behaviour level 6, replicas decode a null <c>ReadOnlyMemory&lt;byte&gt;?</c> as empty, like earlier releases.</summary>
public sealed class ConvertedNullTests
{
    private static readonly StateMachineDefinition Definition = StateMachineDefinition.Of<Attachments>();

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0)]
    [InlineData(5, 0)]
    [InlineData(6, -1)]
    public void A_command_gets_its_null_from_level_6_on(int level, int length) =>
        Assert.Equal(length, At(level).CallOnce(AttachmentsCommands.Put(null).Command.Bytes.ToArray())!.Number);

    [Theory]
    [InlineData(1, 0)]
    [InlineData(5, 0)]
    [InlineData(6, -1)]
    public void A_migration_keeps_a_null_of_the_state_from_level_6_on(int level, int length)
    {
        Replica replica = At(level);

        replica.Raise(new EffectiveVersion(2, level));

        Assert.Equal(length, ((Attachments)replica.Machine.Machine).LengthAtMigration());
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(5, false)]
    [InlineData(6, true)]
    public void A_leader_refuses_a_null_while_its_conversion_would_throw(int level, bool isAdmitted) =>
        Assert.Equal(isAdmitted, Admits(level, AttachmentsCommands.Rename(default(Attachments.FileName?))));

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(6)]
    public void A_leader_refuses_what_level_6_could_not_decode(int level) =>
        Assert.False(Admits(level, AttachmentsCommands.Send(new Attachments.Letter(ReadOnlyMemory<byte>.Empty) { Body = null })));

    [Theory]
    [InlineData(5, ReplyStatus.Ok)]
    [InlineData(6, ReplyStatus.Failed)]
    public void A_command_is_scheduled_if_the_level_in_effect_decodes_it(int level, ReplyStatus status) =>
        Assert.Equal(status, At(level).CallOnce(AttachmentsCommands.SendLater().Bytes.ToArray())!.Status);

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    public void A_timer_that_only_its_earlier_level_decodes_fails_at_level_6(int level)
    {
        Replica replica = At(level);
        replica.CallOnce(AttachmentsCommands.SendLater().Bytes.ToArray());
        replica.Raise(new EffectiveVersion(1, BehaviorLevels.NullsKept));

        replica.NowMs += 25 * 60 * Replica.MinuteMs;
        replica.CallOnce(AttachmentsCommands.Put(null).Command.Bytes.ToArray());

        Assert.Empty(replica.Halts);
        Assert.Equal(ReplyStatus.Failed, Assert.Single(replica.Fired).Answer.Status);
    }

    private static Replica At(int level) => new(definition: Definition, level: level);

    private static bool Admits(int level, MachineCommand command) =>
        Record.Exception(() => Definition.ValidateCommand(new ReadOnlySequence<byte>(command.Bytes), level)) switch
        {
            null => true,
            InvalidCommandException => false,
            var other => throw other,
        };
}

[ReplicatedStateMachine("attachments", Version = 2)]
public sealed partial class Attachments
{
    [State] private ReadOnlyMemory<byte>? _content;
    [State(Since = 2)] private int _lengthAtMigration;

    [Command]
    public int Put(ReadOnlyMemory<byte>? content) => (_content = content)?.Length ?? -1;

    [Command]
    public int Rename(FileName? name) => name?.Text.Length ?? -1;

    [Command]
    public void Send(Letter letter) => _content = letter.Body;

    [Command]
    public void SendLater(CommandContext context) =>
        context.Schedule(TimeSpan.FromDays(1), AttachmentsCommands.Send(new Letter(ReadOnlyMemory<byte>.Empty) { Body = null }));

    [Query(Since = 2)]
    public int LengthAtMigration() => _lengthAtMigration;

    [Migrate(1, 2)]
    private void Measure() => _lengthAtMigration = _content?.Length ?? -1;

    public readonly record struct FileName(string Text)
    {
        public static implicit operator FileName(string text) => new(text.Trim());
    }

    public sealed class Letter
    {
        public Letter(ReadOnlyMemory<byte>? body) => Body = body ?? throw new ArgumentNullException(nameof(body));

        public ReadOnlyMemory<byte>? Body { get; init; }
    }
}
