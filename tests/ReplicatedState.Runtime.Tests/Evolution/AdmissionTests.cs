using System.Buffers;
using MessagePack;
using ReplicatedState.Testing.Determinism;

namespace ReplicatedState.Runtime.Tests.Evolution;

/// <summary>Calls that are accepted before a version is activated.</summary>
public sealed class AdmissionTests
{
    private static readonly StateMachineDefinition Newest = StateMachineDefinition.Of<Third.Ledger>();

    [Fact]
    public void The_client_omits_later_arguments_that_have_their_default()
    {
        Assert.Equal((2, 1), Sent(client => client.BookAsync("ada", 1)));
        Assert.Equal((3, 2), Sent(client => client.BookAsync("ada", 1, "note")));
        Assert.Equal((4, 3), Sent(client => client.BookAsync("ada", 1, "note", 7)));
        Assert.Equal((4, 3), Sent(client => client.BookAsync("ada", 1, null, 7)));
        Assert.Equal((2, 1), Sent(client => client.BookAsync("ada", 1, null, 0)));
    }

    [Fact]
    public void A_given_argument_requires_its_version_whatever_its_value()
    {
        byte[] call = LedgerReplica.BookCall("ada", 1, "note");

        Assert.Equal(2, Newest.ValidateCommand(new ReadOnlySequence<byte>(call)));
    }

    [Fact]
    public void A_scheduled_command_requires_the_version_of_its_arguments()
    {
        Assert.Equal(1, Third.LedgerCommands.Book("ada", 1).Command.Since);
        Assert.Equal(2, Third.LedgerCommands.Book("ada", 1, "note").Command.Since);
        Assert.Equal(3, Third.LedgerCommands.Book("ada", 1, null, 7).Command.Since);
    }

    [Fact]
    public void A_retired_command_is_refused_and_missing_from_the_client()
    {
        byte[] call = [0x91, .. Id("Clear")];

        var error = Assert.Throws<UnknownCommandException>(() => Newest.ValidateCommand(new ReadOnlySequence<byte>(call)));
        Assert.Equal(
            "The machine 'ledger' no longer takes the command 'Clear': it is retired, and only entries that are in the log are executed.",
            error.Message);
        Assert.Null(typeof(Third.ILedgerClient).GetMethod("ClearAsync"));
        Assert.NotNull(typeof(First.ILedgerClient).GetMethod("ClearAsync"));
    }

    [Fact]
    public void A_query_of_a_later_version_is_refused_until_its_activation()
    {
        LedgerReplica replica = LedgerReplica.On<Dated>();
        var query = new ReadOnlySequence<byte>([0x91, .. Id(StateMachineDefinition.Of<Dated>().Manifest.Queries.Single())]);

        Assert.Equal(ReplyStatus.UnknownCommand, replica.Machine.Query(query, new ArrayBufferWriter<byte>(), out _, out string? message));
        Assert.StartsWith(
            "The query came with version 2 of the machine 'dated', and version 1 is in effect", message, StringComparison.Ordinal);

        replica.Activate(2);
        Assert.Equal(ReplyStatus.Ok, replica.Machine.Query(query, new ArrayBufferWriter<byte>(), out _, out _));
    }

    /// <summary>The number of arguments that were sent, and the version that they require.</summary>
    private static (int Arguments, int Version) Sent(Func<Third.ILedgerClient, ValueTask<int>> call)
    {
        var recording = new ProbeRecording(Newest);
        ValueTask<int> answer = call(new Third.LedgerClient(new ProbeChannel(recording)));
        Assert.True(answer.IsCompletedSuccessfully);
        byte[] sent = recording.Finish().Single().Payload;
        return (new MessagePackReader(sent).ReadArrayHeader() - 1, Newest.ValidateCommand(new ReadOnlySequence<byte>(sent)));
    }

    private static byte[] Id(string command) => Id(Newest.Manifest.Commands.Single(member => member.Name == command));

    private static byte[] Id(ManifestMember member)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(bytes);
        writer.Write(member.Id);
        writer.Flush();
        return bytes.WrittenSpan.ToArray();
    }
}

[ReplicatedStateMachine("dated", Version = 2)]
internal sealed partial class Dated
{
    [State(Since = 2)] private int _count;

    [Command(Since = 2)]
    public int Count() => ++_count;

    [Query(Since = 2)]
    public int Later() => _count;
}
