using System.Buffers;
using System.Globalization;
using MessagePack;
using ReplicatedState.Batches;
using ReplicatedState.Events;
using ReplicatedState.Pages;
using ReplicatedState.Timers;

namespace ReplicatedState;

/// <summary>
/// A machine in this process, without a cluster. The generated <c>InMemory{Machine}Client</c> uses it, for unit tests of code that calls a
/// machine. Calls are encoded, validated, executed and answered as on a node. There is no log, so the state is lost with the object, and
/// calls are never delayed, lost or refused because of a missing leader.
/// </summary>
/// <remarks>
/// Safe for concurrent use. Only <see cref="Advance"/> changes the time. Random numbers and GUIDs are the same in every run.
/// </remarks>
public sealed class InMemoryMachine
{
    private const uint Group = 1;
    private const int TimersAtOnceMax = 1_000_000;
    private static readonly DateTimeOffset DefaultNow = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly UInt128 Secret = new(0x7265706c69636174, 0x6564207374617465);
    private readonly StateMachineDefinition _definition;
    private readonly Lock _gate = new();
    private readonly CommandEffects _effects;
    private readonly CommandContext _context;
    private readonly List<Exception> _timerErrors = [];
    private readonly Dictionary<string, InMemoryReply> _keyed = new(StringComparer.Ordinal);
    private TaskCompletionSource _emitted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _nowMs;
    private ulong _index;

    /// <summary>Creates a machine in its initial state. The machine version that its class declares is in effect.</summary>
    /// <param name="definition">The machine's definition.</param>
    /// <param name="now">The initial log time; the default is 2000-01-01T00:00:00Z.</param>
    public InMemoryMachine(StateMachineDefinition definition, DateTimeOffset? now = null)
    {
        ArgumentNullException.ThrowIfNull(definition);
        _definition = definition;
        Machine = definition.Create();
        _effects = new CommandEffects(definition, Machine);
        _context = new CommandContext { Effects = _effects };
        _nowMs = (now ?? DefaultNow).ToUnixTimeMilliseconds();
        Channel = new InMemoryChannel(this, session: null);
    }

    /// <summary>The machine itself. Read it only between calls. Direct changes to it bypass the commands.</summary>
    public IStateMachine Machine { get; }

    /// <summary>The channel for clients of the machine.</summary>
    public IStateMachineChannel Channel { get; }

    /// <summary>The log time that commands see.</summary>
    public DateTimeOffset Now
    {
        get
        {
            lock (_gate)
                return DateTimeOffset.FromUnixTimeMilliseconds(_nowMs);
        }
    }

    /// <summary>
    /// The exceptions that commands run by timers have thrown. On a cluster they are written to the node's log, because no caller waits for
    /// them.
    /// </summary>
    public IReadOnlyList<Exception> TimerErrors
    {
        get
        {
            lock (_gate)
                return [.. _timerErrors];
        }
    }

    /// <summary>Held during each call.</summary>
    internal Lock Gate => _gate;

    /// <summary>The present state. Its index is the number of commands that were executed.</summary>
    internal SessionToken Token
    {
        get
        {
            lock (_gate)
                return new SessionToken(Group, Epoch: 0, _index);
        }
    }

    /// <summary>Advances the log time. Timers that become due fire in order, each at its own due time.</summary>
    /// <param name="time">The time to advance by; not negative. Fractions of a millisecond are dropped, and time ends in 9999.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="time"/> is negative.</exception>
    /// <exception cref="InvalidOperationException">A million timers fired at one moment: one renews itself without a delay.</exception>
    public void Advance(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        lock (_gate)
        {
            long untilMs = Math.Min(_nowMs + (long)time.TotalMilliseconds, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());
            FireTimers(untilMs, lastId: ulong.MaxValue);
            _nowMs = untilMs;
        }
    }

    /// <summary>Executes a command. Commands with the same idempotency key are executed once.</summary>
    internal ReplyBuffer Command(ReadOnlyMemory<byte> command, string? key)
    {
        lock (_gate)
        {
            Run(() => _definition.ValidateCommand(new ReadOnlySequence<byte>(command), BehaviorLevels.Newest));
            if (key is null)
                return ReplyBuffer.Copy(Call(command));
            if (!_keyed.TryGetValue(key, out InMemoryReply? reply))
                _keyed.Add(key, reply = InMemoryReply.Of(() => Call(command)));
            return reply.ToBuffer();
        }
    }

    /// <summary>Answers a query.</summary>
    internal ReplyBuffer Query(ReadOnlyMemory<byte> query)
    {
        lock (_gate)
        {
            var body = new ArrayBufferWriter<byte>();
            Run(() =>
            {
                var reader = new MessagePackReader(query);
                var writer = new MessagePackWriter(body);
                Machine.Query(ref reader, ref writer);
                writer.Flush();
            });
            return ReplyBuffer.Copy(body.WrittenSpan);
        }
    }

    /// <summary>Answers a query that returns a sequence.</summary>
    internal Queue<ResultPage> QueryPages(ReadOnlyMemory<byte> query)
    {
        lock (_gate)
        {
            using var pages = new PageWriter(PageLimits.Default);
            Run(() =>
            {
                var reader = new MessagePackReader(query);
                Machine.QueryPages(ref reader, pages);
            });
            return pages.TakePages();
        }
    }

    /// <summary>
    /// Returns a page of events, as soon as there is one. As on a node, <see cref="EventPosition.Now"/> returns the current position at
    /// once.
    /// </summary>
    internal async ValueTask<EventPage> ReadEventsAsync(EventRequest request, CancellationToken cancellationToken)
    {
        EventOffset from = request.From.Offset;
        while (true)
        {
            Task emitted;
            lock (_gate)
            {
                if (!request.From.IsNow && _effects.Events.MayHaveDropped(request.EventId, from))
                    throw new TooFarBehindException(
                        new EventPosition(Group, 0, _effects.Events.Floor), "The machine no longer keeps the events that were asked for.");
                if (request.From.IsNow)
                    from = new EventOffset(_index + 1, 0);
                if (request.From.IsNow || _effects.Events.Has(request.EventId, from))
                    return Page(request.EventId, from);
                emitted = _emitted.Task;
            }

            await emitted.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private EventPage Page(uint eventId, EventOffset from)
    {
        var page = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(page);
        _effects.Events.WritePage(ref writer, eventId, from, _index);
        writer.Flush();
        return new EventPage(ReplyBuffer.Copy(page.WrittenSpan), Group, epoch: 0);
    }

    private void NotifyWatchers()
    {
        if (_effects.Events.End.Index != _index)
            return;
        TaskCompletionSource emitted = _emitted;
        _emitted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        emitted.SetResult();
    }

    private void FireTimers(long untilMs, ulong lastId)
    {
        int atOnce = 0;
        while (atOnce < TimersAtOnceMax && _effects.Timers.TakeDue(untilMs, lastId) is { } call)
        {
            atOnce = call.DueMs > _nowMs ? 1 : atOnce + 1;
            _nowMs = Math.Max(_nowMs, call.DueMs);
            _index++;
            try
            {
                Execute(call.Command, call.Caller, ordinal: 0, new TimerId(call.Id));
            }
            catch (ConsensusException error)
            {
                _timerErrors.Add(error);
            }
        }

        if (atOnce == TimersAtOnceMax)
            throw new InvalidOperationException(
                "A million timers fired at the same moment, so the time can't advance. Give a timer that schedules itself a delay.");
    }

    /// <summary>Executes a client's call: one command, or a batch.</summary>
    private byte[] Call(ReadOnlyMemory<byte> call)
    {
        const string caller = "anonymous";
        FireTimers(_nowMs, _effects.Timers.LastId); // as on a node, a timer without a delay comes before the next command
        _index++;
        return BatchFormat.IsBatch(new MessagePackReader(call))
            ? BatchExecution.Run(call, (command, position) => Execute(command, caller, CommandContext.BatchOrdinal + position, timer: null))
            : Execute(call, caller, ordinal: 0, timer: null);
    }

    private byte[] Execute(ReadOnlyMemory<byte> command, string caller, int ordinal, TimerId? timer)
    {
        var body = new ArrayBufferWriter<byte>();
        _context.Begin(Secret, _index, term: 1, ordinal, _nowMs, _definition.Manifest.Version, caller, timer, BehaviorLevels.Newest);
        try
        {
            Run(() =>
            {
                var reader = new MessagePackReader(command);
                var writer = new MessagePackWriter(body);
                Machine.Apply(ref reader, _context, ref writer);
                writer.Flush();
            }, isCommand: true);
            _effects.Commit(_index, _nowMs);
            NotifyWatchers();
            return body.WrittenSpan.ToArray();
        }
        finally
        {
            _effects.RollbackCommand(BehaviorLevels.Newest); // does nothing after a commit
        }
    }

    /// <summary>
    /// Runs the machine's code as a node does: with the invariant culture, and with exceptions converted to those that a client gets.
    /// </summary>
    private static void Run(Action code, bool isCommand = false)
    {
        CultureInfo before = CultureInfo.CurrentCulture;
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        try
        {
            code();
        }
        catch (Exception error) when (isCommand ? error is not CommandRejectedException : error is not ConsensusException)
        {
            throw new CommandFailedException(error.GetType().ToString(), error.Message);
        }
        finally
        {
            CultureInfo.CurrentCulture = before;
        }
    }
}
