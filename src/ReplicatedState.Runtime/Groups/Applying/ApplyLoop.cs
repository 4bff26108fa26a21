using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Applies committed entries and answers the queries that wait for them, in small slices, so that heartbeats and other groups never wait
/// long for one machine. If the machine is slow, the apply worker does both.
/// </summary>
internal sealed partial class ApplyLoop : IApplyObserver
{
    /// <summary>The time of a machine's calls is measured in stretches of at most this many entries.</summary>
    public const int StretchEntries = 16;

    /// <summary>The worker gets about so much time of queries at once. Commands would otherwise wait for all queries of a flood.</summary>
    private const long LentQueriesUs = 20_000;

    private const int SliceEntriesMax = 64;
    private const long SliceUsMax = 200;
    private const int GateWaitMsMax = 1;
    private readonly NodeContext _node;
    private readonly ClusterGroup _group;
    private readonly ClusterView _view;
    private readonly RaftCore _core;
    private readonly GroupLog _log;
    private readonly GroupMachineSlot _machine;
    private readonly MachineLoans _loans;
    private readonly ProposalWaiters _waiters;
    private readonly PendingReads _reads;
    private readonly Queries _queries;
    private readonly Completions _completions;
    private readonly SnapshotBacklog _backlog;
    private readonly SlowCallLog _slowCalls;
    private readonly FailedCallLog _failedCalls;
    private readonly ApplyBatch _batch;
    private readonly Entry[] _window = new Entry[StretchEntries];
    private readonly CallCost _cost = new();
    private readonly CallCost _queryCost = new();
    private ApplyPace _pace;
    private ApplyPace _queryPace;
    private long _lentAtUs;
    private long? _repliedAtUs;
    private bool _areEntriesNext;

    public ApplyLoop(
        NodeContext node, ClusterGroup group, ClusterView view, RaftCore core, GroupLog log, GroupMachineSlot machine, MachineLoans loans,
        ProposalWaiters waiters, PendingReads reads, Queries queries, Completions completions, SnapshotBacklog backlog, CommandCosts costs,
        SlowCallLog slowCalls, ulong applied)
    {
        _node = node;
        _group = group;
        _view = view;
        _core = core;
        _log = log;
        _machine = machine;
        _loans = loans;
        _waiters = waiters;
        _reads = reads;
        _queries = queries;
        _completions = completions;
        _backlog = backlog;
        _slowCalls = slowCalls;
        _failedCalls = new FailedCallLog(node, group);
        _batch = new ApplyBatch(queries, completions, node.Clock);
        _pace = _queryPace = new ApplyPace(isTrusted: group.Id == GroupId.System, graveUs: node.Options.Raft.TickMs * 1000L);
        Costs = costs;
        Through = applied;
    }

    /// <summary>The last committed index, up to which entries are applied. Any thread reads it.</summary>
    public ulong Through { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>True while a snapshot is about to replace the state, so that nothing is applied to the old one.</summary>
    public bool IsSuspended { get; set; }

    /// <summary>True if the last applied entry orders a hash of the state, before which nothing is applied. A hint elsewhere.</summary>
    public bool AwaitsStateHash { get; set; }

    /// <summary>How long the recent entries took on average.</summary>
    public double EntryUs => Math.Max(1, Costs.WithHandOvers(_cost.AverageUs));

    /// <summary>How long each command takes.</summary>
    public CommandCosts Costs { get; }

    /// <summary>How often the machine was lent to apply or answer.</summary>
    public long HandOvers { get; private set; }

    /// <inheritdoc cref="GroupMachineSlot.IsLent"/>
    public bool IsOnWorker => _machine.IsLent;

    /// <inheritdoc cref="MachineLoans.CallMs"/>
    public long CallMs => _loans.CallMs;

    /// <summary>True while committed entries can be applied. If the next one has left the cache, it is fetched first.</summary>
    public bool HasMore => !IsSuspended && !_machine.IsLent && !_machine.IsStopped && !AwaitsStateHash && _machine.Applied < Through
        && _log.Prefetch(_machine.Applied + 1);

    /// <summary>Entries up to an index are committed.</summary>
    public void Extend(ulong through) => Through = Math.Max(Through, through);

    /// <summary>Applies a slice of the committed entries and answers the queries that waited for them.</summary>
    public void Run()
    {
        if (!_machine.IsFilled || !(HasMore || _reads.HasReady(_machine.Applied)))
            return;
        long now = _node.Clock.MonotonicUs;
        _machine.IsQuick = !_pace.IsSlow(now);
        _machine.HasQuickQueries = _machine.IsQuick || !_queryPace.IsSlow(now);
        if (!_machine.IsQuick || _reads.HasReadyForWorker(_machine.Applied) || !TryRunHere())
            LendBatch();
    }

    /// <summary>The worker has applied and answered a batch.</summary>
    public void OnBatchDone()
    {
        long now = _node.Clock.MonotonicUs;
        _pace.Count(_batch.Applied.Count + _batch.AnsweredCount, Math.Max(_batch.LongestStretchUs, _batch.LongestQueryUs), now);
        _queryPace.Count(_batch.AnsweredCount, _batch.LongestQueryUs, now);

        // Queries count only in proportion. Otherwise a smaller backlog would raise the cost, which would shrink it further.
        _cost.Count(_batch.Applied.Count, _batch.ApplyUs + Math.Min(_batch.QueriesUs, _batch.ApplyUs));
        _loans.HandOverCost.Count(1, now - _lentAtUs - _batch.ApplyUs - _batch.QueriesUs);
        ulong index = _machine.Applied - (ulong)_batch.Applied.Count;
        foreach ((AppliedCommand? command, long elapsedUs) in _batch.Times)
            Costs.OnApplied(++index, command, elapsedUs);
        _queryCost.Count(_batch.AnsweredCount, _batch.QueriesUs);
        _batch.Report(_waiters);
        while (_batch.TakeHeld() is { } held)
        {
            if (!_queries.TryRelease(held.Query, held.Read, _batch.ReplyOf(held), held.Rest))
                _reads.Add(held.Query, ReadMode.Linearizable);
        }

        while (_batch.TakePostponed() is { } query)
            _reads.Add(query, ReadMode.Linearizable);
        OnApplied(_batch.Applied, _batch.ApplyUs);
        AwaitsStateHash |= _batch.Applied.OrdersStateHash;
        _batch.EarlierQueriesUs = _areEntriesNext ? _batch.QueriesUs : 0;
        _batch.ReturnReads(_reads);
        _batch.Clear();
    }

    /// <summary>Ends the calls of a batch that will not be finished. If the log couldn't be read, it was filled but never lent.</summary>
    public void Abandon(string why) => _batch.Abandon(why);

    /// <summary>Frees the room that a burst has left, unless the worker may have the batch.</summary>
    public void TrimExcess()
    {
        if (_machine.IsLent)
            return;
        _batch.TrimExcess();
        _machine.Machine?.TrimExcess();
    }

    void IApplyObserver.OnApplied(ulong index, ulong term, in NodeReply reply)
    {
        // Only the shard completes calls: replies from the worker's thread are kept until the machine comes back.
        if (_machine.IsLent)
        {
            _batch.Keep(index, term, reply);
        }
        else if (_waiters.Count > 0)
        {
            _repliedAtUs = _node.Clock.MonotonicUs;
            _waiters.OnApplied(index, term, reply);
        }
    }

    void IApplyObserver.OnTimerFired(ulong index, TimerId timer, in NodeReply reply) => _failedCalls.OnTimerFired(index, timer, reply);

    void IApplyObserver.OnCommandFailed(ulong index, Exception exception) => _failedCalls.OnCommandFailed(index, exception);

    void IApplyObserver.OnQueryFailed(Exception exception) => _failedCalls.OnQueryFailed(exception);

    void IApplyObserver.OnHalted(ulong index, string reason, Exception? cause) =>
        _node.Log.MachineHalted(cause, _group.Id, _group.Name, reason);

    /// <summary>
    /// False if the worker has to continue: a stretch took long and there is more to apply, a slow entry is next, a query that needs it
    /// has become ready, or a query on another thread holds the machine's lock.
    /// </summary>
    private bool TryRunHere()
    {
        GatedMachine owned = _machine.Owned;
        if (!owned.Gate.TryEnter(GateWaitMsMax))
            return CountVainWait();
        try
        {
            return (!HasMore || TryApplyAlone(owned)) && !_reads.HasReadyForWorker(_machine.Applied) && TryAnswerReady();
        }
        finally
        {
            owned.Gate.Exit();
        }
    }

    private bool TryApplyAlone(GatedMachine owned)
    {
        try
        {
            return owned.TryBarQueries(GateWaitMsMax) ? TryApplySlice(owned.Machine) : CountVainWait();
        }
        finally
        {
            owned.AdmitQueries();
        }
    }

    /// <summary>A query on another thread is slow. Returns false, so that callers can return the result.</summary>
    private bool CountVainWait()
    {
        CountQueries(0, GateWaitMsMax * 1000, _node.Clock.MonotonicUs);
        return false;
    }

    private void CountQueries(int queries, long longestUs, long nowUs)
    {
        _pace.Count(queries, longestUs, nowUs);
        _queryPace.Count(queries, longestUs, nowUs);
    }

    private bool TryApplySlice(GroupMachine machine)
    {
        AppliedRun run = default;
        long longest = 0;
        bool needsWorker = false;
        long began = _node.Clock.MonotonicUs;
        long now = began;
        while (run.Count < SliceEntriesMax && HasMore && !needsWorker && now - began < SliceUsMax)
        {
            int wanted = (int)Math.Min(StretchEntries, Through - _machine.Applied);
            int count = _log.Read(_machine.Applied + 1, _window.AsSpan(0, wanted), long.MaxValue);
            Invariant.Holds(count > 0, "committed entries can be read");
            long stretchBegan = now, stretchUs = 0;
            foreach (ref readonly Entry entry in _window.AsSpan(0, count))
            {
                _repliedAtUs = null;
                if ((needsWorker = NeedsWorker(entry, machine)) || !_machine.Apply(entry))
                    break;
                run.Add(entry);
                AwaitsStateHash = run.OrdersStateHash;
                (long entryBegan, now) = (now, _node.Clock.MonotonicUs);
                long machineUs = (_repliedAtUs ?? now) - entryBegan;
                stretchUs += machineUs;
                Costs.OnApplied(entry.Index, machine.AppliedCommand, machineUs);
                _slowCalls.OnShard(machineUs);
                if (AwaitsStateHash || now - stretchBegan > ApplyPace.StretchUsMax)
                    break;
            }

            longest = Math.Max(longest, stretchUs);
        }

        Array.Clear(_window);
        _pace.Count(run.Count, longest, began);
        _cost.Count(run.Count, now - began);
        if (run.Count > 0)
            OnApplied(run, now - began);
        return (longest <= ApplyPace.StretchUsMax && !needsWorker) || !HasMore;
    }

    /// <summary>A quick machine may have a rare slow command or timer. And a migration copies the whole state twice.</summary>
    private bool NeedsWorker(in Entry entry, GroupMachine machine) =>
        _group.Id != GroupId.System && (entry.Kind == EntryKind.Version || Costs.NeedsWorker(entry) || machine.HasSlowTimersBefore(entry));

    private void OnApplied(in AppliedRun run, long elapsedUs)
    {
        _backlog.Add(run.Count, run.Bytes, elapsedUs, _core.Clock.MonotonicMs);
        _core.OnApplied(_machine.Applied);
        Costs.Publish();
        if (run.HasCommand && _group.Id == GroupId.System)
            _view.Replace(((SystemMachine)_machine.Machine!.Machine).State);
    }

    /// <summary>
    /// Has the worker apply the next committed entries and answer the queries that are ready. Does nothing if there are none.
    /// </summary>
    private void LendBatch()
    {
        _batch.QueriesUsMax = Math.Max(LentQueriesUs, (long)_cost.AverageUs); // each batch applies an entry, however long that takes
        if (!(_areEntriesNext && HasMore))
            _reads.TakeReady(_machine.Applied, queries: 1 + _queryCost.CallsWithin(_batch.QueriesUsMax), _batch.Reads);

        // The shard checks the lease again before it sends these replies, which mustn't wait for entries. So the two take turns.
        _areEntriesNext = HasMore && _batch.Reads.Exists(static reads => reads.IsByLease);
        if (HasMore && !_areEntriesNext)
            _batch.Load(_log, _machine.Applied + 1, Through, wantsReplies: _waiters.Count > 0);
        if (!_batch.HasWork)
            return;
        HandOvers++;
        _lentAtUs = _node.Clock.MonotonicUs;
        _batch.Machine = _machine.Lend();
        _loans.GiveWithMachine(_batch);
    }
}
