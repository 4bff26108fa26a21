using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using ReplicatedState.AspNetCore.Discovery;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;

namespace ReplicatedState.AspNetCore.Tests.Discovery;

/// <summary>Against dnsmasq.</summary>
public sealed class DnsDiscoveryTests
{
    private const string Service = "_raft._tcp.stock.test";
    private readonly int _port = Ports.Take();

    private string Server => $"127.0.0.1:{_port}";

    [Fact]
    public async Task A_cluster_forms_by_A_and_AAAA_records_and_finds_itself_after_every_address_has_changed()
    {
        bool hasIPv6 = NetworkInterface.GetAllNetworkInterfaces()
            .Any(static card => card.GetIPProperties().UnicastAddresses.Any(static own => own.Address.Equals(IPAddress.IPv6Loopback)));
        string[] hosts = hasIPv6 ? ["::1", .. DiscoveredTrio.Hosts[1..]] : DiscoveredTrio.Hosts;
        await using var trio = new DiscoveredTrio("DNS", Server, ("service_name", "stock.test"));
        await using (Serve(hosts.Select(static host => $"--host-record=stock.test,{host}")))
        {
            await trio.StartAsync(hosts);
            await trio.AssertOneClusterAsync();
            await trio.StopAsync();
            await trio.StartAsync(DiscoveredTrio.OtherHosts);
        }

        await using (Serve(DiscoveredTrio.OtherHosts.Select(static host => $"--host-record=stock.test,{host}")))
            await trio.AssertOneClusterAsync(before: 1);
    }

    [Fact]
    public async Task A_cluster_forms_by_SRV_records_with_a_port_for_each_node()
    {
        await using var trio = new DiscoveredTrio("dns", Server, ("service_name", Service));
        Array.ForEach(trio.Nodes, static node => node.Keys["bind_port"] = $"{Ports.Take()}");
        await using ChildProcess dns = Serve(trio.Nodes.SelectMany(static (node, i) => new[]
        {
            $"--srv-host={Service},host{i}.test,{node.Keys["bind_port"]}", $"--host-record=host{i}.test,{DiscoveredTrio.Hosts[i]}",
        }).Concat(["--srv-host=_lost._tcp.test,lost.test,9", "--host-record=both.test,127.0.0.9,::1"]));
        await trio.StartAsync();
        await trio.AssertOneClusterAsync();

        Assert.Equal(["lost.test:9"], await FindAsync("_lost._tcp.test"));
        Assert.Equal(["127.0.0.9:7", "[::1]:7"], await FindAsync("Both.Test."));
        Assert.Empty(await FindAsync("unknown.test"));
        await Assert.ThrowsAsync<IOException>(() => FindAsync("refused.invalid"));
    }

    [Fact]
    public async Task Queries_that_are_refused_or_ignored_hide_no_other_address()
    {
        using var silent = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        await using ChildProcess dns = Serve([
            $"--srv-host={Service},gone.invalid,9", $"--srv-host={Service},four.example,9", "--host-record=four.example,127.0.0.9",
            $"--server=/example/127.0.0.1#{((IPEndPoint)silent.Client.LocalEndPoint!).Port}"]);
        var provider = new DnsDiscovery(new() { Endpoints = { Server }, ServiceName = Service }, 7);

        await Eventually.HoldsAsync(
            "both targets",
            async () => await Task.WhenAny(provider.FindAsync(default)) is { IsCompletedSuccessfully: true } found
                && (await found).Order().SequenceEqual(["127.0.0.9:9", "gone.invalid:9"]),
            () => dns.Output);
    }

    private Task<IReadOnlyList<string>> FindAsync(string name) =>
        new DnsDiscovery(new() { Endpoints = { Server }, ServiceName = name, Timeout = TimeSpan.FromMinutes(2) }, 7).FindAsync(default);

    private ChildProcess Serve(IEnumerable<string> records)
    {
        const string Program = "/usr/sbin/dnsmasq";
        Assert.SkipUnless(File.Exists(Program), "!!! dnsmasq isn't installed.");
        return new ChildProcess(Program, Path.GetTempPath(), [
            "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--local=/test/",
            "--bind-interfaces", "--listen-address=127.0.0.1", $"--port={_port}", .. records]);
    }
}
