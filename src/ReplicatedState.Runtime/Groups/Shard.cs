using System.Globalization;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// The actor that owns some of a node's groups: it takes their mail, and decides which thread runs a turn of <see cref="ShardGroups"/>.
/// </summary>
internal sealed class Shard : ISpinningActor, IHandoffActor
{
    /// <summary>The limit of waiting mail from outside.</summary>
    private const int MailMax = 65_536;

    /// <summary>The limit of waiting frames, in bytes. Further frames are dropped, which Raft tolerates.</summary>
    private const long FrameBytesMax = 64 * 1024 * 1024;

    /// <summary>Another thread waits no longer for a turn to end, because the status must be readable while a shard hangs.</summary>
    private const int TurnWaitMsMax = 5;

    private readonly GroupServices _services;
    private readonly NodeContext _node;
    private readonly int _ordinal;
    private readonly Action _closedDown;
    private readonly Mailbox<ShardMail> _mailbox = new(MailMax);
    private readonly ShardGroups _groups;
    private readonly Lock _turn = new();
    private IWakeHandle? _wake;
    private volatile bool _isTurnLong;
    private bool _leftWork;
    private long _frameBytes;
    private bool _wasCallAlone;
    private bool _closed;

    public Shard(GroupServices services, GroupDirectory directory, int ordinal, int shards, Action<bool> handedOver, Action closedDown)
    {
        _services = services;
        _node = services.Node;
        _ordinal = ordinal;
        _closedDown = closedDown;
        Clock = new ShardClock(_node.Clock, _node.Options.Raft);
        _groups = new ShardGroups(services, this, directory, isOnlyShard: shards == 1, handedOver);
        Outbox = new ShardOutbox(services.Sender.NewAssembler(), _node.Options.Raft.TickMs);
        Workers = new ApplyWorkers(_node, services.Scheduler);
        Backlog = new ShardBacklog(_node, shards);
    }

    /// <inheritdoc/>
    public string Name => $"shard {_ordinal}";

    /// <inheritdoc/>
    public bool ExpectsWorkSoon => _services.Admission.Calls > 0;

    /// <summary>A command that takes long holds up the thread that runs it, so that thread must have no other shard to serve.</summary>
    public bool AllowsHandoff => _node.Options.HasFewCores && !_node.IsStopped;

    /// <inheritdoc/>
    public bool Blocks => false;

    /// <summary>The clocks, as this shard reads them.</summary>
    public ShardClock Clock { get; }

    /// <summary>Collects the groups' messages of this turn.</summary>
    public ShardOutbox Outbox { get; }

    /// <summary>The threads for long work on the groups' machines.</summary>
    public ApplyWorkers Workers { get; }

    /// <summary>The limit on the groups' unapplied commands.</summary>
    public ShardBacklog Backlog { get; }

    /// <summary>True if a group has posted mail to the storage thread in this turn.</summary>
    public bool HasPosted { get; set; }

    /// <inheritdoc cref="Mailbox{T}.HasItems"/>
    public bool HasMail => _mailbox.HasItems;

    /// <summary>Held during a turn. Whatever is owned by the shard belongs to the thread that holds it.</summary>
    public Lock Turn => _turn;

    /// <summary>The context of the shard's thread, with the invariant culture and no caller's values; null before its first turn.</summary>
    public ExecutionContext? Context { get; private set; }

    /// <summary>With a batch waiting, the next sync begins before this thread has woken. With few cores, the shard runs first.</summary>
    private bool WouldMissNextSync => !_node.Options.HasFewCores && _services.Storage.Waiting > 0;

    /// <inheritdoc cref="ShardClock.TickedAtMs"/>
    public long TickedAtMs(long nowMs) => Clock.TickedAtMs(nowMs, HasMail);

    /// <summary>Starts the actor.</summary>
    public void Start(IScheduler scheduler)
    {
        _wake = scheduler.Add(this);
        _wake.Wake();
    }

    /// <summary>Posts mail from the shard itself, or from the node.</summary>
    public void Post(in ShardMail mail)
    {
        _mailbox.Post(mail);
        _wake?.Wake();
    }

    /// <summary>Posts mail from outside; false if too much is waiting.</summary>
    public bool TryPost(in ShardMail mail)
    {
        if (!_mailbox.TryPost(mail))
            return false;
        _wake?.Wake();
        return true;
    }

    /// <summary>Posts a call; false if too much is waiting. The shard sleeps on if the call has to wait for other mail anyway.</summary>
    public bool TryPost(GroupReplica group, NodeRequest request)
    {
        // Once posted, the object may belong to another call.
        Awaited first = IncomingCalls.AwaitedBy(request);
        bool isOnlySent = group.Parts.Incoming.IsOnlySent(request);
        bool isBatch = request is QueryBarrier { HasGathered: true };
        if (!_mailbox.TryPost(ShardMail.Request(group, request)))
            return false;
        bool gainsNothingByWaiting = IsAloneAgain() || isBatch;
        if (group.Parts.Incoming.Awaits(first) && !(first == Awaited.Disk && WouldMissNextSync))
            return true;

        // The caller's thread can send a call sooner than the shard's thread wakes. But a thread that the application owns may have a small
        // stack or a low priority, or be interrupted, which would stop the node.
        if (isOnlySent && gainsNothingByWaiting && Thread.CurrentThread.IsThreadPoolThread)
            TurnHereOrWake();
        else
            Wake();
        return true;
    }

    /// <summary>Posts a frame; false if the shard can't keep up.</summary>
    public bool TryPost(InboundFrame frame)
    {
        long bytes = frame.Bytes;
        long waiting = Interlocked.Add(ref _frameBytes, bytes);

        // A frame that alone exceeds the limit is taken when nothing else waits. Otherwise its sender would repeat it for ever.
        if ((waiting <= FrameBytesMax || waiting == bytes) && _mailbox.TryPost(ShardMail.Frame(frame)))
        {
            // A thread with a handoff takes the wake-up over, and runs whole turns once it has read all frames.
            if (AllowsHandoff && Handoff.Current is not null)
                Wake();
            else
                TurnHereOrWake();
            return true;
        }

        Interlocked.Add(ref _frameBytes, -bytes);
        return false;
    }

    /// <summary>Releases a frame that was handled.</summary>
    public void Release(InboundFrame frame)
    {
        Interlocked.Add(ref _frameBytes, -frame.Bytes);
        frame.Release();
    }

    /// <summary>Takes <see cref="Turn"/> between two turns. A long turn is waited for only once, not once for each group.</summary>
    public bool TryEnterTurn()
    {
        if (_turn.IsHeldByCurrentThread)
            return false;
        bool hasEntered = _turn.TryEnter(_isTurnLong ? 0 : TurnWaitMsMax);
        _isTurnLong = !hasEntered;
        return hasEntered;
    }

    /// <inheritdoc cref="ShardGroups.CloseWorkers"/>
    public void CloseWorkers(string why) => _groups.CloseWorkers(why);

    /// <summary>Gives the shard a turn, also without mail: the node may have stopped, or one of its groups may append.</summary>
    public void Wake() => _wake?.Wake();

    /// <inheritdoc/>
    public bool RunOnce()
    {
        if (_closed)
            return false;

        // Commands run on this thread, and their results must not depend on the host's culture.
        if (!ReferenceEquals(CultureInfo.CurrentCulture, CultureInfo.InvariantCulture))
        {
            CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
            Context = ExecutionContext.Capture();
        }

        lock (_turn)
        {
            Context ??= ExecutionContext.Capture();
            if (!_node.IsStopped)
            {
                ReadOnlySpan<ShardMail> mails = _mailbox.Drain();
                bool hasMore = TurnOrFail(mails, isActorThread: true);
                if (!_node.IsStopped)
                    return hasMore || !mails.IsEmpty;
            }
        }

        // Closing waits for the node's other threads, so it is left to the shard's own.
        if (Handoff.Current is not null)
            return true;
        Close();
        return false;
    }

    /// <summary>
    /// Whether this call and the one before are the only ones under way, so that no batch would gather while the shard's thread wakes. The
    /// first call of a burst is alone too, but the one before it wasn't.
    /// </summary>
    private bool IsAloneAgain()
    {
        bool wasAlone = _wasCallAlone;
        return (_wasCallAlone = _services.Admission.Calls == 1) && wasAlone;
    }

    private void TurnHereOrWake()
    {
        if (!TryTurnHere())
            Wake();
    }

    /// <summary>
    /// Runs a turn on a thread that brings mail and takes no <see cref="Handoff"/>, such as one of the pool. Ticks, applying and rare mail
    /// are left to the shard's thread, with its stack. Returns false if work is left for it.
    /// </summary>
    private bool TryTurnHere()
    {
        if (_wake is not ActorThread { IsAsleep: true } || _turn.IsHeldByCurrentThread || !_turn.TryEnter())
            return false;
        try
        {
            if (Context is null || _node.IsStopped)
                return false;

            // The turn answers other callers' queries, which must not see this caller's user, trace or log scopes.
            ExecutionContext.Run(Context, static shard => ((Shard)shard!).TurnForCallsAndFrames(), this);
            return !_leftWork;
        }
        finally
        {
            _turn.Exit();
        }
    }

    private void TurnForCallsAndFrames()
    {
        ReadOnlySpan<ShardMail> mails = _mailbox.DrainIfAll(static mail => mail.Kind is ShardMailKind.Frame or ShardMailKind.Request);
        _leftWork = mails.IsEmpty || TurnOrFail(mails, isActorThread: false);
    }

    private bool TurnOrFail(ReadOnlySpan<ShardMail> mails, bool isActorThread)
    {
        _isTurnLong = false;
        try
        {
            bool hasMore = _groups.Turn(mails, isActorThread);
            _wake!.WakeAt(_groups.NextTurnMs);
            return hasMore;
        }
        catch (Exception failure)
        {
            string advice = failure switch
            {
                LogReadException => "Check the log's disk or database.",
                OutOfMemoryException => "Give the process more memory, or lower advanced.max_memory_usage.",
                _ => "Report this with the log.",
            };
            _node.Fail($"A shard failed: {failure.Message} {advice} A restart replays the durable entries.", failure);
            return true;
        }
    }

    private void Close()
    {
        _closed = true;
        string why = _node.StopSentence;
        _mailbox.Close();
        foreach (ref readonly ShardMail mail in _mailbox.Drain())
            MailDelivery.Refuse(mail, why);
        lock (_turn)
            _groups.Abandon(why);
        _closedDown();
    }
}
