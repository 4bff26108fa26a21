using ReplicatedState.AspNetCore.Discovery;
using ReplicatedState.AspNetCore.Tests.Observability;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;

namespace ReplicatedState.AspNetCore.Tests.Discovery;

/// <summary>Three nodes without peers. Like pods, they share a port and differ in their (loopback) addresses.</summary>
internal sealed class DiscoveredTrio : IAsyncDisposable
{
    public static readonly string[] Hosts = ["127.0.0.2", "127.0.0.3", "127.0.0.4"];
    public static readonly string[] OtherHosts = ["127.0.0.5", "127.0.0.6", "127.0.0.7"];

    /// <param name="type">The provider.</param>
    /// <param name="endpoints">Its servers.</param>
    /// <param name="keys">Further keys of the section <c>discovery</c>.</param>
    public DiscoveredTrio(string type, string endpoints, params (string Key, string Value)[] keys)
    {
        Assert.SkipWhen(OperatingSystem.IsMacOS(), "!!! This system has only one loopback address.");
        Nodes = [new("n1"), new("n2"), new("n3")];
        Set("peers", "");
        Set("bind_port", $"{Port}");
        // With this interval, a watch that misses a change fails the test.
        (string, string)[] all = [("type", type), ("endpoints", endpoints), ("expected_nodes", "3"), ("refresh_interval", "1h"), .. keys];
        foreach ((string key, string value) in all)
            Set($"discovery.{key}", value);
    }

    public int Port { get; } = Ports.Take();

    public ObservedNode[] Nodes { get; }

    public void Set(string key, string value) => Array.ForEach(Nodes, node => node.Keys[key] = value);

    public async Task StartAsync(string[]? hosts = null)
    {
        foreach ((ObservedNode node, string host) in Nodes.Zip(hosts ?? Hosts))
        {
            node.Keys["advertise_addr"] = host;
            await node.StartAsync();
        }
    }

    public Task StopAsync() => Task.WhenAll(Nodes.Select(static node => node.StopAsync()));

    /// <summary>Stops the nodes, and lets them deregister even if the computer is busy.</summary>
    public Task StopPatientlyAsync()
    {
        foreach (ObservedNode node in Nodes)
            node.Get<DiscoveryService>().DeregisterTimeout = Eventually.Patience;
        return StopAsync();
    }

    /// <summary>Writes through one node, and reads through all.</summary>
    public async Task AssertOneClusterAsync(long before = 0)
    {
        await Task.WhenAll(Nodes.Select(static node => node.ReadyAsync()));
        Assert.Equal(before, await Nodes[0].Stock.LastAsync());
        await Nodes[0].Stock.PutAsync(before + 1);
        foreach (ObservedNode node in Nodes)
            Assert.Equal(before + 1, await node.Stock.LastAsync());
    }

    public Task LogsAsync(string text) =>
        HoldsAsync(text, () => Nodes[0].Log.Messages.Any(line => line.Contains(text, StringComparison.Ordinal)));

    public Task HoldsAsync(string what, Func<bool> condition) => Nodes[0].HoldsAsync(what, () => Task.FromResult(condition()));

    public async ValueTask DisposeAsync() => await Task.WhenAll(Nodes.Select(static node => node.DisposeAsync().AsTask()));
}
