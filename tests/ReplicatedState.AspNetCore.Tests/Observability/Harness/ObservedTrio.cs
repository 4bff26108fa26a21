namespace ReplicatedState.AspNetCore.Tests.Observability;

/// <summary>Three observed nodes. Only the first one campaigns, so a test knows the leader.</summary>
internal sealed class ObservedTrio(string instance = "stock") : IAsyncDisposable
{
    public ObservedNode[] Nodes { get; } = [.. Enumerable.Range(1, 3).Select(i => new ObservedNode($"n{i}") { Instance = instance })];

    public ObservedNode Leader => Nodes[0];

    public async Task StartAsync(Action<ObservedNode>? configure = null)
    {
        foreach (ObservedNode node in Nodes)
        {
            node.Keys["peers"] = string.Join(',', Nodes.Select(static peer => $"{peer.Name}={peer.PeerAddress}"));
            node.Keys["election.enabled"] = $"{node == Leader}";
            configure?.Invoke(node);
            await node.StartAsync();
        }

        await Task.WhenAll(Nodes.Select(static node => node.ReadyAsync()));
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(Nodes.Select(static node => node.DisposeAsync().AsTask()));
}
