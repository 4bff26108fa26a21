using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Tests.Scripted;

/// <summary>A client's own node that takes all queries as calls.</summary>
internal sealed class ScriptedOwnNode : IOwnNode
{
    public ClusterIdentity Cluster { get; init; }

    public string Members { get; init; } = "";

    public bool IsServing { get; set; }

    public ISharedReads? SharedReads { get; init; }

    public ISharedReads? CreateSharedReads(string? machine) => SharedReads;

    public bool Leads(string? machine) => false;

    public bool Serves(string? machine) => IsServing;

    public bool KeepsUp(string? machine) => IsServing;

    public bool TryQuery(string? machine, ReadOnlyMemory<byte> query, out EndpointReply reply)
    {
        reply = default;
        return false;
    }
}
