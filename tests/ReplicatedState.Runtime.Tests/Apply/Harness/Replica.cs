using System.Buffers;
using System.Globalization;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Tests.Apply.Harness;

/// <summary>A replica whose log the test writes step by step, and all notifications of its observer.</summary>
internal sealed class Replica : IApplyObserver
{
    public const long MinuteMs = 60_000;
    private static readonly UInt128 Secret = new(0x0123456789ABCDEF, 0xFEDCBA9876543210);

    public Replica(
        SessionLimits? limits = null,
        StateMachineDefinition? definition = null,
        int machineVersion = 1,
        int knownLevel = BehaviorLevels.Newest,
        int level = BehaviorLevels.Oldest)
    {
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        Genesis = new GroupGenesis(Secret, machineVersion, limits ?? SessionLimits.Default) { BehaviorLevel = level };
        Machine =
            new GroupMachine(new GroupId(7), definition ?? StateMachineDefinition.Of<Tally>(), Genesis, this) { KnownLevel = knownLevel };
    }

    public GroupGenesis Genesis { get; }

    public GroupMachine Machine { get; }

    public Tally Tally => (Tally)Machine.Machine;

    public List<Answer> Answers { get; } = [];

    /// <summary>The log positions that were returned to callers.</summary>
    public List<LogPosition> Places { get; } = [];

    public List<(ulong Timer, Answer Answer)> Fired { get; } = [];

    public List<Exception> Failures { get; } = [];

    public List<string> Halts { get; } = [];

    public List<Entry> Log { get; } = [];

    /// <summary>Whether the report of a failed command throws.</summary>
    public bool LacksMemory { get; set; }

    public ulong Term { get; set; } = 1;

    /// <summary>The log time of the next entry.</summary>
    public long NowMs { get; set; } = 1_700_000_000_000;

    /// <summary>Appends an entry and applies it; null where that halts the machine.</summary>
    public Answer? Apply(EntryKind kind, byte[]? payload = null)
    {
        var entry = new Entry(Machine.AppliedIndex + 1, Term, kind, NowMs, Payload.Of(payload ?? []));
        Log.Add(entry);
        return Apply(entry);
    }

    /// <summary>Applies an entry of another replica's log.</summary>
    public Answer? Apply(in Entry entry) => Machine.Apply(entry) ? Answers[^1] : null;

    /// <summary>Puts a machine version and a behaviour level into effect.</summary>
    public void Raise(EffectiveVersion version) => Assert.NotNull(Apply(EntryKind.Version, PayloadOf(version)));

    public static byte[] PayloadOf(EffectiveVersion version)
    {
        var payload = new byte[VersionPayload.Size(version.Encode())];
        VersionPayload.Write(payload, version.Encode());
        return payload;
    }

    public ulong OpenSession()
    {
        Answer answer = Apply(EntryKind.OpenSession)!;
        Assert.Equal(ReplyStatus.Ok, answer.Status);
        return answer.Index;
    }

    /// <summary>A command in a session.</summary>
    public Answer Call(ulong session, ulong sequence, byte[] command, ulong acknowledgedUpTo = 0) =>
        Apply(
            EntryKind.Command,
            Envelope(new CommandHeader { Session = session, Sequence = sequence, AcknowledgedUpTo = acknowledgedUpTo }, command))!;

    /// <summary>A command under an idempotency key.</summary>
    public Answer CallKeyed(ReadOnlySpan<byte> key, byte[] command) =>
        Apply(EntryKind.Command, Envelope(new CommandHeader { IdempotencyKey = key }, command))!;

    /// <summary>A command with neither.</summary>
    public Answer? CallOnce(byte[] command, string? caller = null) =>
        Apply(EntryKind.Command, Envelope(new CommandHeader { Caller = caller }, command));

    public long Total(string name)
    {
        var body = new ArrayBufferWriter<byte>();
        Assert.Equal(ReplyStatus.Ok, Machine.Query(new ReadOnlySequence<byte>(Tally.TotalOf(name)), body, out _, out _));
        return new Answer(0, 0, ReplyStatus.Ok, Convert.ToHexString(body.WrittenSpan), null, null).Number;
    }

    public byte[] Snapshot()
    {
        var bytes = new ArrayBufferWriter<byte>();
        Machine.WriteSnapshot(bytes);
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Another replica that is restored from this one's snapshot and continues at the same index, term and time.</summary>
    public Replica Restored()
    {
        var restored = new Replica(Genesis.Limits) { Term = Term, NowMs = NowMs };
        restored.Machine.ReadSnapshot(new ReadOnlySequence<byte>(Snapshot()));
        return restored;
    }

    public static byte[] Envelope(in CommandHeader header, byte[] command)
    {
        var payload = new byte[header.Size + command.Length];
        int size = header.Write(payload);
        command.CopyTo(payload.AsSpan(size));
        return payload;
    }

    void IApplyObserver.OnApplied(ulong index, ulong term, in NodeReply reply)
    {
        Answers.Add(new Answer(index, term, reply.Status, Convert.ToHexString(reply.Body), reply.Code, reply.Message));
        Places.Add(new LogPosition(reply.Index, reply.Term));
    }

    void IApplyObserver.OnTimerFired(ulong index, TimerId timer, in NodeReply reply) =>
        Fired.Add((timer.Value, new Answer(index, reply.Term, reply.Status, Convert.ToHexString(reply.Body), reply.Code, reply.Message)));

    void IApplyObserver.OnCommandFailed(ulong index, Exception exception) =>
        Failures.Add(LacksMemory ? throw new InsufficientMemoryException() : exception);

    void IApplyObserver.OnHalted(ulong index, string reason, Exception? cause) => Halts.Add(reason);
}
