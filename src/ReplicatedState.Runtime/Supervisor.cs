using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Cursors;
using ReplicatedState.Runtime.Formation;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Runtime;

/// <summary>
/// The actor that maintains the node as a whole, a few times a second: cluster formation, streams to the members, missing groups, and the
/// heartbeats for quiescent groups. At rest it doesn't touch the disk.
/// </summary>
internal sealed class Supervisor(
    NodeContext node,
    SupervisorQueue queue,
    LostEntriesGuard lostEntries,
    ClusterFormation formation,
    PeerUpkeep peers,
    MemberWatch members,
    GroupReconciler groups,
    ClusterReconciler reconciler,
    Administrator administrator,
    CursorTable cursors,
    StarvationWatch starvation,
    HeapWatch heap,
    QuiescenceWatch quiescence,
    Maintenance maintenance) : IActor
{
    private const int LookIntervalMsMax = 250;
    private readonly int _lookIntervalMs = Math.Min(LookIntervalMsMax, node.Options.Raft.HeartbeatIntervalMs);
    private IWakeHandle? _wake;
    private string? _waitReason;

    /// <summary>Raised on the supervisor's thread when <see cref="Superseded"/> is set or cleared.</summary>
    public event Action? SupersededChanged;

    /// <inheritdoc/>
    public string Name => "supervisor";

    /// <summary>Why the node takes no part in a cluster, for operators; null while it does. Any thread.</summary>
    public string? WaitReason => Volatile.Read(ref _waitReason);

    /// <inheritdoc cref="SupervisorQueue.BusySinceMs"/>
    public long BusySinceMs => queue.BusySinceMs;

    /// <inheritdoc cref="MemberWatch.IsRemoved"/>
    public bool IsRemoved => members.IsRemoved;

    /// <inheritdoc cref="MemberWatch.Superseded"/>
    public string? Superseded => members.Superseded;

    /// <inheritdoc cref="MemberWatch.IsStray"/>
    public bool IsStray => members.IsStray;

    /// <summary>Starts the actor.</summary>
    public void Start(IScheduler scheduler)
    {
        _wake = scheduler.Add(this);
        queue.Start(_wake);
        _wake.Wake();
    }

    /// <inheritdoc/>
    public bool RunOnce()
    {
        if (node.IsStopped)
            return false;
        try
        {
            queue.BusySinceMs = node.Clock.MonotonicMs;
            return Turn();
        }
        catch (ObjectDisposedException) when (node.IsStopped)
        {
            return false; // a host whose start was cancelled disposes the transport right after the node
        }
        catch (Exception failure)
        {
            node.Fail($"The supervisor failed: {failure.Message}", failure);
            return false;
        }
        finally
        {
            queue.BusySinceMs = long.MaxValue;
        }
    }

    private bool Turn()
    {
        bool worked = formation.HandleOffers();
        foreach (Action action in queue.Drain())
        {
            action();
            worked = true;
        }

        long now = node.Clock.MonotonicMs;
        if (lostEntries.StopIfDue(now))
            return true;
        if (now >= queue.NextLookMs)
        {
            queue.NextLookMs = now + _lookIntervalMs;
            quiescence.Look(now, _lookIntervalMs);
            peers.Look();
            formation.Look(now);
            bool wasSuperseded = Superseded is not null;
            Volatile.Write(ref _waitReason, formation.WaitReason ?? members.Look(now));
            if (wasSuperseded != (Superseded is not null))
                SupersededChanged?.Invoke();
            groups.Look();
            reconciler.Look(now);
            administrator.Look(now, IsRemoved, Superseded);
            cursors.Expire(now);
            starvation.Look(_lookIntervalMs);
            heap.Look(now);
            maintenance.Look(now);
        }

        _wake!.WakeAt(queue.NextLookMs);
        return worked;
    }
}
