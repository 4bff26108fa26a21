using ReplicatedState.Client;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.InProcess;

/// <summary>
/// Gathers this process's linearizable queries of one machine behind barriers. The shard confirms a barrier without touching its queries,
/// and one work item of the thread pool answers them and continues their callers.
/// </summary>
/// <param name="find">Returns the machine's replica; null while the node wants its queries as calls.</param>
/// <param name="confirm">Passes a barrier to the replica's shard.</param>
/// <param name="clock">The node's clock.</param>
internal sealed class SharedReads(Func<GroupReplica?> find, Action<GroupReplica, QueryBarrier> confirm, IClock clock) : ISharedReads
{
    /// <summary>A barrier has the deadline of its first query. If the shard is slow to take it, later queries get another one.</summary>
    private const long OpenMsMax = 50;

    private readonly Lock _gate = new();
    private Barrier? _open;

    public PendingReply? TryBegin(ReadOnlyMemory<byte> query, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (find() is not { } replica || !replica.Parts.Queries.TryAdmitBehindBarrier(out long arrivedUs))
            return null;
        PendingReply pending;
        Barrier? opened;
        try
        {
            pending = PendingReply.Rent();
            pending.SettleOnCancellation(cancellationToken);
            opened = Join(replica, new WaitingQuery(pending, query, arrivedUs), clock.MonotonicMs + (long)timeout.TotalMilliseconds);
        }
        catch (OutOfMemoryException)
        {
            replica.Parts.Queries.Release();
            return null;
        }

        if (opened is not null)
            confirm(replica, opened);
        return pending;
    }

    /// <summary>Adds a query to the open barrier. Returns the barrier if it is new.</summary>
    private Barrier? Join(GroupReplica replica, in WaitingQuery waiting, long deadlineMs)
    {
        lock (_gate)
        {
            if (_open is not null && _open.Replica == replica && deadlineMs - _open.DeadlineMs <= OpenMsMax)
            {
                _open.Queries.Add(waiting);
                return null;
            }

            // Adding can fail for lack of memory, and nobody may join a barrier that is never confirmed.
            Barrier opened = Barrier.Open(this, replica, deadlineMs);
            opened.Queries.Add(waiting);
            return _open = opened;
        }
    }

    private void Close(Barrier barrier)
    {
        lock (_gate)
        {
            if (_open == barrier)
                _open = null;
        }
    }

    private readonly record struct WaitingQuery(PendingReply Pending, ReadOnlyMemory<byte> Query, long ArrivedUs);

    private sealed class Barrier : QueryBarrier, IThreadPoolWorkItem
    {
        private const int PooledMax = 64;
        private static readonly EndpointReply HandedBack = EndpointReply.NotSent("the query has to be submitted");
        private SharedReads? _owner;
        private EndpointReply _outcome;

        public GroupReplica? Replica { get; private set; }

        /// <summary>Grows under the owner's lock until <see cref="Close"/>. Other threads read it only afterwards.</summary>
        public List<WaitingQuery> Queries { get; } = [];

        internal override bool IsAbandoned => Queries.TrueForAll(static waiting => waiting.Pending.IsSettled);

        public static Barrier Open(SharedReads owner, GroupReplica replica, long deadlineMs)
        {
            Barrier barrier = ObjectPool<Barrier>.Take() ?? new Barrier();
            (barrier._owner, barrier.Replica, barrier.DeadlineMs) = (owner, replica, deadlineMs);
            return barrier;
        }

        public override void Close() => _owner!.Close(this);

        public override void Complete(in NodeReply reply)
        {
            Close(); // a barrier can be refused before the shard has taken it
            _outcome = NodeReplies.Copy(reply);
            SettledReplies.Shared.Add(this);
        }

        /// <summary>In the pool's own context, each query would switch to the invariant culture and back.</summary>
        public void Execute()
        {
            if (Replica!.Shard.Context is { } context)
                ExecutionContext.Run(context, static barrier => ((Barrier)barrier!).AnswerAll(), this);
            else
                AnswerAll();
        }

        private void AnswerAll()
        {
            Queries queries = Replica!.Parts.Queries;
            foreach (WaitingQuery waiting in Queries)
            {
                EndpointReply reply = Answer(queries, waiting);
                queries.Release();
                if (!waiting.Pending.TrySettle(reply))
                    reply.Body.Dispose();
            }

            Queries.Clear();
            (_owner, Replica, _outcome) = (null, null, default);
            ObjectPool<Barrier>.Return(this, PooledMax);
        }

        private EndpointReply Answer(Queries queries, in WaitingQuery waiting)
        {
            if (_outcome.Delivery != Delivery.Answered)
                return _outcome;
            if (_outcome.Status != ReplyStatus.Ok || waiting.Pending.IsSettled)
            {
                queries.CountRefused(_outcome.Status == ReplyStatus.Ok ? ReplyStatus.DeadlineExceeded : _outcome.Status, waiting.ArrivedUs);
                return _outcome;
            }

            try
            {
                var wait = new BarrierWait(_outcome.Index, waiting.ArrivedUs, DeadlineMs);
                return queries.TryAnswerOwn(waiting.Query, wait, out NodeReply reply, out ReplyBuffer body)
                    ? NodeReplies.Convert(reply, body)
                    : HandedBack;
            }
            catch (OutOfMemoryException)
            {
                return HandedBack; // on a thread of the pool, it would end the process
            }
        }
    }
}
