namespace ReplicatedState.Runtime.Groups;

/// <summary>Which replicas of a node may be quiescent. Each value includes those before it.</summary>
internal enum QuiescentRoles
{
    None,
    Followers,
    All,
}
