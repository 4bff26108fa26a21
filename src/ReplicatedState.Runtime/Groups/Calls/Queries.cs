using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Pages;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Cursors;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Queries: each waits until the state is as recent as its consistency level demands, and is then answered.</summary>
internal sealed partial class Queries(
    NodeContext node,
    ClusterGroup group,
    RaftCore core,
    GroupMachineSlot machine,
    ShardClock clock,
    PublishedLease lease,
    PendingReads pending,
    Watches watches,
    CursorTable cursors,
    Completions completions,
    CallTimes times)
{
    private long _refreshedAtMs = long.MinValue;

    /// <summary>Which queries may run on the shard.</summary>
    public CallTimes Times => times;

    /// <summary>Takes an admitted query for which the current state may be too old, or whose machine is busy or slow.</summary>
    public void Take(NodeRequest query)
    {
        (query as QueryBarrier)?.Close();
        ReadConsistency consistency = query.Consistency;
        switch (consistency.Level)
        {
            case ConsistencyLevel.Lease:
                pending.Add(query, ReadMode.Lease);
                break;
            case ConsistencyLevel.BoundedStaleness when IsFresh(consistency.MaxStalenessMs):
                pending.AddRecent(query, needsWorker: false);
                RefreshEarly(consistency.MaxStalenessMs);
                break;
            case ConsistencyLevel.Local:
            case ConsistencyLevel.Session when consistency.Token.Index <= machine.Applied:
                pending.AddRecent(query, needsWorker: true); // what is too slow for a caller's thread is so for the shard
                break;
            case ConsistencyLevel.Session:
                pending.AddOfSession(query);
                break;
            default:
                // A stale state is refreshed by a linearizable read. This query's result isn't stale at all then, and for a while other
                // queries find the state fresh.
                pending.Add(query, ReadMode.Linearizable);
                break;
        }
    }

    /// <summary>Answers a query, or a watch that was read for, from the current state. Any thread.</summary>
    /// <returns>When the machine's part ended, in microseconds. For a watch, that includes the reply.</returns>
    public long Answer(NodeRequest query)
    {
        if (query.Kind == RequestKind.Watch)
        {
            watches.Answer(query);
            return node.Clock.MonotonicUs;
        }

        using FrameBuffer body = FrameBuffer.Rent();
        ReplyStatus status = Run(query, body, out string? code, out string? message, out ulong applied, out PagedResult? rest);
        long ranUntilUs = node.Clock.MonotonicUs;
        Reply(query, new NodeReply { Status = status, Body = body.Written.Span, Code = code, Message = message, Index = applied }, rest);
        return ranUntilUs;
    }

    /// <summary>Answers a query that a lease confirmed; false if the lease is void.</summary>
    public bool TryAnswerByLease(NodeRequest query, in ConfirmedRead read, out long ranUntilUs)
    {
        using FrameBuffer body = FrameBuffer.Rent();
        ReplyStatus status = Run(query, body, out string? code, out string? message, out ulong applied, out PagedResult? rest);
        ranUntilUs = node.Clock.MonotonicUs;
        return TryRelease(
            query,
            read,
            new NodeReply { Status = status, Body = body.Written.Span, Code = code, Message = message, Index = applied },
            rest);
    }

    /// <summary>Runs a query on the current state. The caller sends the reply. Any thread.</summary>
    /// <param name="query">The query.</param>
    /// <param name="body">Receives the result, or its first page.</param>
    /// <param name="code">As in a reply.</param>
    /// <param name="message">As in a reply.</param>
    /// <param name="applied">The index that the state had applied.</param>
    /// <param name="rest">The other pages. Pass them to <see cref="TryRelease"/>, or dispose them.</param>
    public ReplyStatus Run(
        NodeRequest query, FrameBuffer body, out string? code, out string? message, out ulong applied, out PagedResult? rest)
    {
        rest = null;
        if (IsGivenUp(query))
        {
            (code, message, applied) = (null, PendingReads.MachineBusy, 0);
            return ReplyStatus.DeadlineExceeded;
        }

        if (query is QueryBarrier)
        {
            // While the machine is lent, this is the index at which the shard found the barrier ready, or a later one.
            (code, message, applied) = (null, null, machine.Applied);
            return ReplyStatus.Ok;
        }

        using MachineHold hold = machine.Hold(); // first, because the wait for another query isn't this one's time
        long beganUs = node.Clock.MonotonicUs;
        ReplyStatus status = query.InPages
            ? RunInPages(query, body, out code, out message, out applied, out rest)
            : machine.Query(query.Payload.Memory, body, out code, out message, out applied);
        long tookUs = node.Clock.MonotonicUs - beganUs;
        Times.Count(query.Payload.Memory, status, tookUs);
        if (status == ReplyStatus.Ok)
            _pace.CountAnywhere(beganUs, tookUs);
        return status;
    }

    /// <summary>
    /// Sends a reply that a lease allowed. False if the lease has expired or the node stood still meanwhile, because another leader may
    /// have committed writes since. Also false if the state was found wrong.
    /// </summary>
    public bool TryRelease(NodeRequest query, in ConfirmedRead read, in NodeReply reply, PagedResult? rest)
    {
        if (!MayRelease(read))
        {
            rest?.Dispose();
            return false;
        }

        Reply(query, reply, rest);
        return true;
    }

    private bool IsGivenUp(NodeRequest query) =>
        query.IsAbandoned || (query.DeadlineMs != long.MaxValue && query.DeadlineMs <= node.Clock.MonotonicMs);

    private bool MayRelease(in ConfirmedRead read)
    {
        if (machine.HaltReason is not null || !clock.TryRead(out ClockReading now))
            return false;
        core.Clock = now;
        return core.MayAnswer(read);
    }

    /// <summary>
    /// Whether the applied state contains every write that was acknowledged more than this long ago, by any leader. One tick is added to
    /// the measured age, because a stall may hide that much. A machine that replays the log in place of an unreadable snapshot is behind
    /// the index that the core counts as applied.
    /// </summary>
    private bool IsFresh(int maxStalenessMs) =>
        core.StateIsFreshAsOfMs is { } asOf
        && core.Clock.MonotonicMs - asOf + node.Options.Raft.TickMs <= maxStalenessMs
        && machine.Applied >= core.Status.Applied;

    /// <summary>Asks the leader when half of a bound has passed, so that a steady stream of queries never waits for the answer.</summary>
    private void RefreshEarly(int maxStalenessMs)
    {
        long nowMs = core.Clock.MonotonicMs;
        if (nowMs - Math.Max(core.StateIsFreshAsOfMs ?? nowMs, _refreshedAtMs) <= (maxStalenessMs - node.Options.Raft.TickMs) / 2)
            return;
        _refreshedAtMs = nowMs;
        pending.AskForIndex(core);
    }

    /// <summary>
    /// Runs a query with a paged result. The machine produces the whole result at once, as for any query. The client fetches the pages
    /// later, without the machine.
    /// </summary>
    private ReplyStatus RunInPages(
        NodeRequest query, IBufferWriter<byte> body, out string? code, out string? message, out ulong applied, out PagedResult? rest)
    {
        rest = null;
        var account = new PageAccount(cursors.Memory);
        using var pages = new PageWriter(cursors.LimitsFor(query.ReplySizeMax), account.Take);
        ReplyStatus status = machine.QueryPages(
            new ReadOnlySequence<byte>(query.Payload.Memory), pages, out code, out message, out applied, out int distrusts);
        if (status != ReplyStatus.Ok)
        {
            account.Dispose();
            return status;
        }

        try
        {
            rest = PagedResult.Begin(pages.TakePages(), account, () => machine.FlawSince(distrusts), body);
            return ReplyStatus.Ok;
        }
        catch (OverloadedException full)
        {
            message = full.Message;
            return ReplyStatus.Overloaded;
        }
    }

    /// <summary>Sends a query's reply and keeps the remaining pages for the client.</summary>
    private void Reply(NodeRequest query, in NodeReply reply, PagedResult? rest)
    {
        if (rest is null)
        {
            completions.Complete(query, reply);
        }
        else if (query.IsAbandoned)
        {
            rest.Dispose();
            completions.Refuse(query, ReplyStatus.DeadlineExceeded, "The caller stopped waiting while the query ran.");
        }
        else if (cursors.TryOpen(rest, group.Id.Value, node.Identity.Epoch, reply.Index, out ulong cursor))
        {
            completions.Complete(query, reply with { Cursor = cursor });
        }
        else
        {
            completions.Refuse(
                query,
                ReplyStatus.Overloaded,
                $"This node keeps {CursorLimits.CursorsMax} results that their clients have not taken yet, and no more.");
        }
    }
}
