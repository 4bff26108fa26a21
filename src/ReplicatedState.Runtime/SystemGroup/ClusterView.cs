using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.SystemGroup;

/// <summary>The cluster's records, as of the last entry of the system group that this node has applied. Any thread may read them.</summary>
internal sealed class ClusterView
{
    private SystemState _state = SystemState.Empty;

    /// <summary>Raised on the thread that applied the change.</summary>
    public event Action<SystemState>? Changed;

    /// <summary>The records.</summary>
    public SystemState State => Volatile.Read(ref _state);

    /// <summary>A recorded member; null if the id isn't recorded.</summary>
    public Member? MemberOf(RaftId id) => State.Members.GetValueOrDefault(id);

    /// <summary>A node's name; its id if the node isn't recorded.</summary>
    public string NameOf(RaftId id) => MemberOf(id)?.Name ?? id.ToString();

    /// <summary>Takes the state of the system group after a change, in which members and groups may have changed.</summary>
    public void Replace(SystemState state)
    {
        if (ReferenceEquals(state, State))
            return;
        Interlocked.Exchange(ref _state, state); // a full fence: the handlers look for groups that have opened with the old records
        Changed?.Invoke(state);
    }
}
