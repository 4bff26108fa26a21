namespace ReplicatedState.Client.Connections;

/// <summary>Keeps a client with one cluster: a node's address may be given to a node of another. Safe for concurrent use.</summary>
/// <remarks>It compares <c>cluster_id</c> and not the cluster's GUID, so that clients follow a restore from a backup.</remarks>
/// <param name="clusterId">The expected cluster; null for that of the first node that answers.</param>
internal sealed class ClusterPin(string? clusterId)
{
    private string? _clusterId = clusterId;

    /// <summary>Why a node that names this cluster gets no calls; null if it may. A node of an earlier release names none.</summary>
    public string? Refusal(string? named)
    {
        if (named is null)
            return null;
        string expected = Interlocked.CompareExchange(ref _clusterId, named, null) ?? named;
        return expected == named ? null : $"the node belongs to the cluster '{named}', and this client to '{expected}' (cluster_id)";
    }
}
