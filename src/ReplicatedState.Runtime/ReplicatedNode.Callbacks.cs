using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;

namespace ReplicatedState.Runtime.Node;

// What the node tells its application and its host. The host has events of its own, so that an application's callback replaces none.
public sealed partial class ReplicatedNode
{
    /// <summary>For the host, like <see cref="OnFailed"/>.</summary>
    internal event Action<NodeFailure>? Failed;

    /// <summary>The same before the node waits for its threads, one of which may hang on the failing device. Must not block.</summary>
    internal event Action<NodeFailure>? Failing;

    /// <summary>For the host, like <see cref="OnLeadershipChanged"/>.</summary>
    internal event Action<GroupStatus>? LeadershipChanged;

    /// <summary>For the host, like <see cref="OnRecordsChanged"/>. Also raised when a starting node's are current.</summary>
    internal event Action? RecordsChanged;

    /// <summary>For the host: a group has other voters or learners. The records name a voter before the groups make it one.</summary>
    internal event Action<GroupStatus>? ConfigurationChanged;

    /// <summary>
    /// Called once when the node has stopped itself after a failure, on one of its threads. Set it before <see cref="Start"/>.
    /// </summary>
    public Action<NodeFailure>? OnFailed { get; set; }

    /// <summary>
    /// Called with a group's status each time its role, its term or its leader has changed here, and when the node stops, after which it
    /// leads nothing. Called on the node's threads, several at once, so it must not block. Its exceptions are logged. Set it before
    /// <see cref="Start"/>.
    /// </summary>
    public Action<GroupStatus>? OnLeadershipChanged { get; set; }

    /// <summary>Called like <see cref="OnLeadershipChanged"/> each time the cluster's records have changed, such as its members.</summary>
    public Action? OnRecordsChanged { get; set; }

    /// <summary>Called like <see cref="OnLeadershipChanged"/> for snapshots and quarantines.</summary>
    internal Action<ReplicaChange>? OnReplicaChanged { get; set; }

    /// <summary>Called like <see cref="OnLeadershipChanged"/> when <see cref="NodeStatus.IsSuperseded"/> changes.</summary>
    internal Action? OnSupersededChanged { get; set; }

    internal void AnnounceLeadership(GroupStatus group)
    {
        LeadershipChanged?.Invoke(group);
        CallBack(OnLeadershipChanged, group);
    }

    /// <summary>True from before the node announces, at its stop, that its groups have no leader.</summary>
    internal bool IsStopped => _parts is { Node.IsStopped: true };

    private void Announce(NodeParts parts)
    {
        parts.View.Changed += _ =>
        {
            RecordsChanged?.Invoke();
            CallBack(OnRecordsChanged);
        };
        parts.Node.LeadershipChanged += group =>
        {
            AnnounceLeadership(group);
            if (parts.Node.IsStopped) // another thread has stopped the node during this turn, and may have announced that already
                AnnounceNoLeader(group);
        };
        parts.Node.CaughtUp += group =>
        {
            if (group.Group == GroupId.System)
                RecordsChanged?.Invoke();
        };
        parts.Node.ConfigurationChanged += group => ConfigurationChanged?.Invoke(group);
        parts.Node.ReplicaChanged += change => OnReplicaChanged?.Invoke(change);
        parts.Supervisor.SupersededChanged += () => OnSupersededChanged?.Invoke();
        parts.Node.Stopping += () =>
        {
            if (parts.Node.Failure is { } failure)
                CallBack(Failing, failure);
            foreach (GroupReplica replica in parts.Groups.All)
                AnnounceNoLeader(replica.LastStatus);
        };
    }

    private void AnnounceNoLeader(GroupStatus group) =>
        AnnounceLeadership(group with { Role = RaftRole.Follower, Leader = RaftId.None, LeaderName = null, LeaderAddress = null });

    private void CallBack(Action? callback) => CallBack(static call => call?.Invoke(), callback);

    /// <summary>An exception would stop the node, and the same one at that stop would end the process.</summary>
    private void CallBack<T>(Action<T>? callback, T argument)
    {
        try
        {
            callback?.Invoke(argument);
        }
        catch (Exception failure)
        {
            _parts?.Node.Log.CallbackFailed(failure);
        }
    }
}
