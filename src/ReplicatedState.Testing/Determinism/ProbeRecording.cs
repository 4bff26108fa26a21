using System.Runtime.ExceptionServices;
using MessagePack;
using ReplicatedState.Batches;
using ReplicatedState.Testing.Replay;
using ReplicatedState.Timers;

namespace ReplicatedState.Testing.Determinism;

/// <summary>Executes every call at once, on a machine in this process, and records it.</summary>
/// <param name="definition">The machine.</param>
/// <param name="behaviorLevel">The behaviour level under which commands are executed.</param>
internal sealed class ProbeRecording(StateMachineDefinition definition, int behaviorLevel = BehaviorLevels.Newest)
{
    private const long BeginMs = VirtualClock.StartWallMs;
    private const int StepMs = 1_234;
    private const int FiredAtEndMax = 1_000;
    private static readonly long EndMs = new DateTimeOffset(9000, 1, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeMilliseconds();
    private readonly Lock _gate = new();
    private readonly ProbeReplay _replay = new(definition) { FindsFaults = true };
    private readonly List<ProbeCall> _calls = [];
    private readonly Dictionary<string, InMemoryReply> _keyed = [];
    private long _nowMs = BeginMs;
    private ExceptionDispatchInfo? _fault;

    /// <summary>Whether a repeated idempotency key is executed again, as in the golden files of earlier releases.</summary>
    public bool IgnoresKeys { get; init; }

    /// <summary>Whether a command was executed under an idempotency key.</summary>
    public bool HasKeys => _keyed.Count > 0;

    /// <summary>Returns the calls, or throws the first fault of the machine again, because the caller's code may have caught it.</summary>
    public ProbeCall[] Finish()
    {
        lock (_gate)
        {
            _fault?.Throw();
            return [.. _calls];
        }
    }

    /// <summary>Fires the timers that are still set, and those that they set in turn, so that their commands are probed too.</summary>
    public void FireTimers()
    {
        lock (_gate)
        {
            _fault?.Throw();
            for (int fired = 0; FiresAnother(fired, _replay.Timers); fired++)
            {
                _nowMs = Math.Max(_nowMs, _replay.Timers.NextDueMs);
                FireDue();
            }
        }
    }

    /// <summary>Limits the timers that fire after the last call. A machine may always set another one, also beyond the calendar.</summary>
    public static bool FiresAnother(int fired, TimerQueue timers) => fired < FiredAtEndMax && timers.NextDueMs < EndMs;

    /// <summary>The context of the call with this number, which is the same in every recording.</summary>
    public static CommandStamp StampOf(ulong index, long nowMs, TimerId? timer, int machineVersion, int behaviorLevel)
    {
        var random = new SeededRandom(index);
        return new CommandStamp(
            new UInt128(random.NextUInt64(), random.NextUInt64()),
            index,
            1,
            DateTimeOffset.FromUnixTimeMilliseconds(nowMs),
            machineVersion,
            "anonymous",
            Ordinal: 0,
            timer,
            behaviorLevel);
    }

    /// <summary>Executes a call. Commands with the same idempotency key are executed once.</summary>
    public ValueTask<ReplyBuffer> Execute(RequestBuffer request, bool isQuery, bool inPages = false, string? key = null)
    {
        using (request)
            lock (_gate)
            {
                _nowMs += StepMs;
                if (!isQuery)
                    FireDue();
                byte[] call = request.Written.ToArray();

                // The commands of a batch are probed one by one. A machine must not depend on the difference between a batch and single
                // calls.
                byte[] Run() => !isQuery && BatchFormat.IsBatch(new MessagePackReader(call))
                    ? BatchExecution.Run(call, (command, _) => ExecuteOne(command.ToArray(), isQuery: false, inPages: false))
                    : ExecuteOne(call, isQuery, inPages);
                if (key is null || IgnoresKeys)
                    return ValueTask.FromResult(ReplyBuffer.Copy(Run()));
                if (!_keyed.TryGetValue(key, out InMemoryReply? reply))
                    _keyed.Add(key, reply = InMemoryReply.Of(Run));
                return ValueTask.FromResult(reply.ToBuffer());
            }
    }

    private byte[] ExecuteOne(byte[] call, bool isQuery, bool inPages)
    {
        ProbeOutcome outcome = Record(call, isQuery, inPages, timer: null);
        return outcome.Reply.Status switch
        {
            ReplyStatus.Ok => outcome.Reply.Body.ToArray(),
            ReplyStatus.Rejected => throw new CommandRejectedException(outcome.Reply.Code!, outcome.Reply.Message!),
            _ => throw new CommandFailedException(
                outcome.Reply.Code!, $"{CallText.OfCall(definition, call)} threw {_replay.LastException}"),
        };
    }

    private void FireDue()
    {
        ulong lastId = _replay.Timers.LastId;
        while (_replay.Timers.NextDue(_nowMs, lastId) is { } call)
            Record(call.Command.ToArray(), isQuery: false, inPages: false, new TimerId(call.Id));
    }

    private ProbeOutcome Record(byte[] payload, bool isQuery, bool inPages, TimerId? timer)
    {
        CommandStamp stamp = StampOf((ulong)_calls.Count + 1, _nowMs, timer, definition.Manifest.Version, behaviorLevel);
        try
        {
            ProbeOutcome outcome = _replay.Execute(payload, isQuery, inPages, stamp);
            _calls.Add(new ProbeCall(isQuery, inPages, payload, stamp, outcome));
            return outcome;
        }
        catch (Exception fault) when (MachineReplica.IsFailure(fault))
        {
            _fault ??= ExceptionDispatchInfo.Capture(fault);
            throw;
        }
    }
}
