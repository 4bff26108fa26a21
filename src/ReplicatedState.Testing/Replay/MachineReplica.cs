using System.Buffers;
using System.Globalization;
using System.IO.Hashing;
using MessagePack;
using ReplicatedState.Pages;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Timers;

namespace ReplicatedState.Testing.Replay;

/// <summary>
/// A machine without a log or sessions. It executes one command after another, and can be restored from its own snapshot. It gives the same
/// answers as a node.
/// </summary>
internal sealed class MachineReplica(StateMachineDefinition definition)
{
    private readonly CommandContext _context = new() { Effects = new CommandEffects(definition, definition.Create()) };

    public IStateMachine Machine => Effects.Machine;

    /// <summary>The timers that its commands have set.</summary>
    public TimerQueue Timers => Effects.Timers;

    /// <summary>The encoded events of the last command or migration.</summary>
    public byte[] LastEvents { get; private set; } = [];

    /// <summary>The exception of the last call; null if it threw none.</summary>
    public Exception? LastException { get; private set; }

    private CommandEffects Effects => _context.Effects!;

    /// <summary>Executes a command as it was, or will be, executed elsewhere.</summary>
    /// <exception cref="SimulationViolationException">It is the command of a timer that isn't set or isn't due.</exception>
    public RecordedReply Apply(ReadOnlyMemory<byte> command, in CommandStamp stamp)
    {
        if (stamp.Timer is { } timer && Timers.Take(timer) is var call && (call is null || call.DueMs > stamp.Now.ToUnixTimeMilliseconds()))
            throw new SimulationViolationException("timers", string.Create(
                CultureInfo.InvariantCulture,
                $"timer {timer.Value} fired at {stamp.Index}, and {(call is null ? "isn't set any more, or never was" : "is due later")}"));
        _context.Begin(stamp);
        RecordedReply reply = Reply(
            (ref MessagePackReader reader, ref MessagePackWriter writer) => Machine.Apply(ref reader, _context, ref writer),
            command,
            isCommand: true);
        LastEvents = reply.Status == ReplyStatus.Ok ? Effects.Events.Emitted.ToArray() : [];
        if (reply.Status == ReplyStatus.Ok)
            Effects.Commit(stamp.Index, stamp.Now.ToUnixTimeMilliseconds());
        else
            Effects.RollbackCommand(_context.BehaviorLevel);
        return reply;
    }

    /// <summary>Migrates the state to the next version, as it was done elsewhere.</summary>
    public void Migrate(int version, in CommandStamp stamp)
    {
        _context.Begin(stamp);
        Effects.Machine = StateMigration.Run(definition, Machine, version, _context);
        LastEvents = Effects.Events.Emitted.ToArray();
        Effects.Commit(stamp.Index, stamp.Now.ToUnixTimeMilliseconds());
    }

    /// <summary>Answers a query.</summary>
    /// <param name="query">The query.</param>
    /// <param name="inPages">Whether it returns a sequence. The reply's body then has the format of <see cref="RecordedPages"/>.</param>
    public RecordedReply Query(ReadOnlyMemory<byte> query, bool inPages)
    {
        if (!inPages)
            return Reply((ref MessagePackReader reader, ref MessagePackWriter writer) => Machine.Query(ref reader, ref writer), query);
        using var pages = new PageWriter(PageLimits.Default);
        return Reply(
            (ref MessagePackReader reader, ref MessagePackWriter writer) =>
            {
                Machine.QueryPages(ref reader, pages);
                var recorded = new RecordedPages();
                foreach (ResultPage page in pages.TakePages())
                {
                    recorded.Add(page.Bytes);
                    page.Dispose();
                }

                writer.WriteRaw(recorded.ToArray());
            },
            query);
    }

    /// <summary>Continues as a new machine that has only what this one's snapshot contains.</summary>
    public void RestoreFromSnapshot()
    {
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(bytes);
        Machine.WriteSnapshot(ref writer, definition.Manifest.Version);
        writer.Flush();
        IStateMachine restored = definition.Create();
        var reader = new MessagePackReader(bytes.WrittenMemory);
        restored.ReadSnapshot(ref reader, definition.Manifest.Version);
        Effects.Machine = restored;
    }

    /// <summary>The hash of the state, including everything that this binary's version has added.</summary>
    public UInt128 ComputeStateHash() => Machine.ComputeStateHash(definition.Manifest.Version);

    /// <summary>The hash of what replicas must agree on besides state and replies: the timers, and the last command's events.</summary>
    public UInt128 ComputeEffectsHash()
    {
        var effects = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(effects);
        Timers.Write(ref writer);
        writer.WriteRaw(LastEvents);
        writer.Flush();
        return XxHash128.HashToUInt128(effects.WrittenSpan);
    }

    /// <summary>False for an exception that may be about the call's encoding. Those have no reply.</summary>
    public static bool IsFailure(Exception exception) => exception is not (UnknownCommandException or InvalidCommandException);

    /// <summary>The reply for an exception that the machine itself threw.</summary>
    public static RecordedReply OfException(Exception exception) => exception is CommandRejectedException rejection
        ? new RecordedReply(ReplyStatus.Rejected, rejection.RejectionCode, rejection.Message, default)
        : new RecordedReply(ReplyStatus.Failed, exception.GetType().ToString(), null, default);

    private RecordedReply Reply(Execution execute, ReadOnlyMemory<byte> call, bool isCommand = false)
    {
        var body = new ArrayBufferWriter<byte>();
        LastException = null;
        try
        {
            var reader = new MessagePackReader(call);
            var writer = new MessagePackWriter(body);
            execute(ref reader, ref writer);
            writer.Flush();
            return new RecordedReply(ReplyStatus.Ok, null, null, body.WrittenMemory);
        }
        catch (Exception e) when (IsFailure(e)
            || (isCommand && definition.IsUnderstood(new(call), _context.BehaviorLevel, isTimer: _context.Timer is not null)))
        {
            LastException = e;
            return OfException(e);
        }
    }

    private delegate void Execution(ref MessagePackReader reader, ref MessagePackWriter writer);
}
