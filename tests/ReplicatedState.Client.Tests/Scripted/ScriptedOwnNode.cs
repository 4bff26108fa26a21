using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Tests.Scripted;

/// <summary>A client's own node that takes queries as calls, unless it has a result at hand.</summary>
internal sealed class ScriptedOwnNode : IOwnNode
{
    public ClusterIdentity Cluster { get; init; }

    public string Members { get; init; } = "";

    public bool IsServing { get; set; }

    public Func<EndpointReply>? Result { get; set; }

    public ISharedReads? SharedReads { get; init; }

    public ISharedReads? CreateSharedReads(string? machine) => SharedReads;

    public string? DetourTo(string address) => null;

    public bool Leads(string? machine) => false;

    public bool Serves(string? machine) => IsServing;

    public bool KeepsUp(string? machine) => IsServing;

    public bool TryQuery(string? machine, ReadOnlyMemory<byte> query, ReadConsistency consistency, out EndpointReply reply)
    {
        reply = Result?.Invoke() ?? default;
        return Result is not null;
    }
}
