using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Cursors;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// A batch of committed entries and confirmed queries that the shard hands to the apply worker, with their results. The object is reused.
/// </summary>
internal sealed class ApplyBatch(Queries queries, Completions completions, IClock clock) : MachineTask
{
    /// <summary>
    /// The worker reports back after applying for this long, or as long as its queries took, so that they can't starve the
    /// commands. A single command may take longer.
    /// </summary>
    public const long SliceUsMax = 1_000;

    private const int EntriesMax = 256;
    private const long EntryBytesMax = 1024 * 1024;
    private const int HeldBytesMax = 1024 * 1024;
    private readonly Queue<NodeRequest> _postponed = new();
    private readonly List<AppliedReply> _replies = [];
    private readonly Queue<HeldAnswer> _held = new();
    private Entry[] _entries = [];
    private (AppliedCommand? Command, long ElapsedUs)[] _times = [];
    private FrameBuffer? _bodies;
    private AppliedRun _applied;
    private int _count;
    private int _readBatch;
    private int _readQuery;
    private bool _wantsReplies;

    /// <summary>The machine, while it is lent.</summary>
    public GatedMachine? Machine { get; set; }

    /// <summary>Queries to answer before an entry of this batch is applied.</summary>
    public List<ReadBatch> Reads { get; } = [];

    /// <summary>The worker begins no query after this time, and leaves the rest to the shard.</summary>
    public long QueriesUsMax { get; set; }

    /// <summary>The time that the queries of the previous batch took, if the entries had to wait for them.</summary>
    public long EarlierQueriesUs { get; set; }

    /// <summary>The entries that were applied.</summary>
    public AppliedRun Applied => _applied;

    /// <summary>The time that each of them took.</summary>
    public ReadOnlySpan<(AppliedCommand? Command, long ElapsedUs)> Times => _times.AsSpan(0, _applied.Count);

    /// <summary>The number of queries that were answered.</summary>
    public int AnsweredCount { get; private set; }

    /// <summary>The time that the queries took.</summary>
    public long QueriesUs { get; private set; }

    /// <summary>The time that the entries took.</summary>
    public long ApplyUs { get; private set; }

    /// <summary>The longest time that a stretch of entries took.</summary>
    public long LongestStretchUs { get; private set; }

    /// <summary>The longest time that a query took. Paged ones never run on the shard, so they don't count.</summary>
    public long LongestQueryUs { get; private set; }

    /// <summary>True if the batch has entries or queries.</summary>
    public bool HasWork => _count > 0 || Reads.Count > 0;

    private FrameBuffer Bodies => _bodies ??= FrameBuffer.Rent();

    /// <summary>Loads the next entries to apply, with references of its own.</summary>
    /// <param name="log">The group's log.</param>
    /// <param name="from">The index of the first entry.</param>
    /// <param name="through">The index of the last entry that may be loaded.</param>
    /// <param name="wantsReplies">Whether calls wait for the replies.</param>
    public void Load(GroupLog log, ulong from, ulong through, bool wantsReplies)
    {
        if (_entries.Length == 0)
            (_entries, _times) = (new Entry[EntriesMax], new (AppliedCommand?, long)[EntriesMax]);
        int wanted = (int)Math.Min(EntriesMax, through + 1 - from);
        _count = log.Read(from, _entries.AsSpan(0, wanted), EntryBytesMax);
        Invariant.Holds(_count > 0, "committed entries can be read");
        foreach (ref readonly Entry entry in _entries.AsSpan(0, _count))
            entry.Retain();
        _wantsReplies = wantsReplies;
    }

    /// <inheritdoc/>
    public override void Run()
    {
        QueriesUs = AnswerQueries();
        if (_count == 0)
            return;
        GatedMachine machine = Machine!;
        lock (machine.Gate)
        {
            try
            {
                machine.TryBarQueries(Timeout.Infinite);
                ApplySlice(machine.Machine, Math.Max(SliceUsMax, EarlierQueriesUs + QueriesUs));
            }
            finally
            {
                machine.AdmitQueries();
            }
        }
    }

    /// <summary>Keeps the reply to an entry until the shard completes the call that waits for it.</summary>
    public void Keep(ulong index, ulong term, in NodeReply reply)
    {
        if (!_wantsReplies)
            return;
        _replies.Add(new AppliedReply(
            index,
            term,
            new LogPosition(reply.Index, reply.Term),
            reply.Status,
            reply.Code,
            reply.Message,
            Bodies.Length,
            reply.Body.Length));
        Bodies.Write(reply.Body);
    }

    /// <summary>Completes the calls that waited for the applied entries.</summary>
    public void Report(ProposalWaiters waiters)
    {
        foreach (AppliedReply kept in _replies)
        {
            waiters.OnApplied(
                kept.Index,
                kept.Term,
                new NodeReply
                {
                    Status = kept.Status,
                    Body = Bodies.WrittenSpan.Slice(kept.BodyStart, kept.BodyLength),
                    Index = kept.Place.Index,
                    Term = kept.Place.Term,
                    Code = kept.Code,
                    Message = kept.Message,
                });
        }
    }

    /// <summary>Takes a query that was run; the shard still has to send its reply.</summary>
    public HeldAnswer? TakeHeld() => _held.TryDequeue(out HeldAnswer held) ? held : null;

    /// <summary>Takes a lease query that wasn't run, because the held results were large. A quorum's answers needn't be held.</summary>
    public NodeRequest? TakePostponed() => _postponed.TryDequeue(out NodeRequest? query) ? query : null;

    /// <summary>Gives the batches of queries back, with those that the worker didn't reach.</summary>
    public void ReturnReads(PendingReads reads)
    {
        for (int at = Reads.Count - 1; at >= 0; at--)
        {
            ReadBatch batch = Reads[at];
            Reads.RemoveAt(at); // first: if an allocation fails, the stopping node must not end its queries twice
            reads.PutBack(batch, answered: at < _readBatch ? batch.Queries.Count : at == _readBatch ? _readQuery : 0);
        }
    }

    /// <summary>The reply to a query that was run. Valid until the next <see cref="Clear"/>.</summary>
    public NodeReply ReplyOf(in HeldAnswer held) => new()
    {
        Status = held.Status,
        Body = Bodies.WrittenSpan.Slice(held.BodyStart, held.BodyLength),
        Index = held.Applied,
        Code = held.Code,
        Message = held.Message,
    };

    /// <summary>Releases all entries and results, so that the batch can be reused.</summary>
    public void Clear()
    {
        foreach (ref Entry entry in _entries.AsSpan(0, _count))
        {
            entry.Release();
            entry = default;
        }

        Machine = null;
        Reads.Clear();
        _replies.Clear();
        _held.Clear();
        _postponed.Clear();
        _bodies?.Dispose();
        _bodies = null;
        _count = _readBatch = _readQuery = AnsweredCount = 0;
        QueriesUs = ApplyUs = LongestStretchUs = LongestQueryUs = 0;
        _applied = default;
    }

    /// <summary>Frees the room that a burst has left.</summary>
    public void TrimExcess()
    {
        if (_replies.Capacity + _held.Capacity + _postponed.Capacity + Reads.Capacity <= BurstEnd.KeptItems)
            return;
        _replies.TrimExcess();
        _held.TrimExcess();
        _postponed.TrimExcess();
        Reads.TrimExcess();
    }

    /// <inheritdoc/>
    public override void Abandon(string why)
    {
        for (; FirstUnanswered() is { } query; _readQuery++)
            completions.Refuse(query, ReplyStatus.NodeStopped, why);
        foreach (NodeRequest query in _postponed)
            completions.Refuse(query, ReplyStatus.NodeStopped, why);
        foreach (HeldAnswer held in _held)
        {
            held.Rest?.Dispose();
            completions.Refuse(held.Query, ReplyStatus.NodeStopped, why);
        }

        Clear();
    }

    private void ApplySlice(GroupMachine machine, long sliceUs)
    {
        long began = clock.MonotonicUs;
        long stretchBegan = began;
        while (_applied.Count < _count && machine.Apply(_entries[_applied.Count]))
        {
            long now = clock.MonotonicUs;
            _times[_applied.Count] = (machine.AppliedCommand, now - began - ApplyUs);
            _applied.Add(_entries[_applied.Count]);
            ApplyUs = now - began;
            LongestStretchUs = Math.Max(LongestStretchUs, now - stretchBegan);
            if (_applied.Count % ApplyLoop.StretchEntries == 0)
                stretchBegan = now;
            if (now - began >= sliceUs || _applied.OrdersStateHash)
                break;
        }
    }

    /// <summary>Returns how long that took.</summary>
    private long AnswerQueries()
    {
        long first = clock.MonotonicUs, began = first;
        while (began - first < QueriesUsMax && FirstUnanswered() is { } query)
        {
            bool isInPages = query.InPages; // read first: once answered, the object may belong to another call
            long? ranUntil = null;
            if (Reads[_readBatch] is not { IsByLease: true } batch)
                ranUntil = queries.Answer(query);
            else if (Bodies.Length < HeldBytesMax)
                Hold(query, batch.Confirmed!.Value);
            else
                _postponed.Enqueue(query);
            _readQuery++; // not earlier: if the query lacks memory, the stopping node has to end it
            AnsweredCount++;
            long now = clock.MonotonicUs;
            if (!isInPages)
                LongestQueryUs = Math.Max(LongestQueryUs, (ranUntil ?? now) - began);
            began = now;
        }

        return began - first;
    }

    private void Hold(NodeRequest query, in ConfirmedRead read)
    {
        int start = Bodies.Length;
        ReplyStatus status = queries.Run(query, Bodies, out string? code, out string? message, out ulong applied, out PagedResult? rest);
        _held.Enqueue(new HeldAnswer(query, read, status, code, message, applied, start, Bodies.Length - start, rest));
    }

    private NodeRequest? FirstUnanswered()
    {
        for (; _readBatch < Reads.Count; _readBatch++, _readQuery = 0)
        {
            if (_readQuery < Reads[_readBatch].Queries.Count)
                return Reads[_readBatch].Queries[_readQuery];
        }

        return null;
    }

    private readonly record struct AppliedReply(
        ulong Index, ulong Term, LogPosition Place, ReplyStatus Status, string? Code, string? Message, int BodyStart, int BodyLength);
}
