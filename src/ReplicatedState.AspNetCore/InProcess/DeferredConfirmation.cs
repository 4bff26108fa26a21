using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.AspNetCore.InProcess;

/// <summary>Passes a barrier to its shard from the thread pool, whose thread then begins the round of heartbeats. Any thread.</summary>
/// <remarks>
/// More of a burst of queries joins the barrier meanwhile. And a pool that has just run the caller is awake, unlike the shard's thread.
/// </remarks>
/// <param name="confirm">Passes a barrier to the replica's shard.</param>
/// <param name="backlog">Returns how many work items wait in the pool.</param>
internal sealed class DeferredConfirmation(Action<GroupReplica, QueryBarrier> confirm, Func<long> backlog) : IThreadPoolWorkItem
{
    /// <summary>The answers have to wait for the pool. Behind more work than this, a barrier doesn't wait for it as well.</summary>
    public const int BacklogMax = 16;

    private GroupReplica? _replica;
    private QueryBarrier? _waiting;

    public void Confirm(GroupReplica replica, QueryBarrier barrier)
    {
        // During a round, a barrier wakes nothing, and mustn't miss the next one.
        barrier.HasGathered = !replica.Parts.Incoming.Awaits(Awaited.ReadRound)
            && backlog() <= BacklogMax
            && Interlocked.CompareExchange(ref _waiting, barrier, null) is null;
        if (!barrier.HasGathered)
        {
            confirm(replica, barrier);
            return;
        }

        _replica = replica;
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    void IThreadPoolWorkItem.Execute()
    {
        (GroupReplica replica, QueryBarrier barrier) = (_replica!, _waiting!);
        _replica = null;
        Volatile.Write(ref _waiting, null);
        try
        {
            confirm(replica, barrier);
        }
        catch (OutOfMemoryException)
        {
            // The mailbox couldn't grow. On a thread of the pool, that would end the process.
            replica.Parts.Completions.Refuse(barrier, ReplyStatus.Overloaded, "The process has no memory for the query.");
        }
    }
}
