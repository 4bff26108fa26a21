using System.Net.Sockets;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Integration.Nodes.Placement;

public sealed class OneWayLinkTests
{
    [Theory]
    [InlineData("grpc")]
    [InlineData("tcp")]
    public async Task A_follower_that_hears_its_leader_and_cannot_reach_it_is_not_ready(string transport)
    {
        await using var trio = new ProxiedTrio();
        await trio.StartAsync((node, consensus) => (consensus.Transport.Type, consensus.Election.Enabled) = (transport, node == 0));
        await trio.LeaderAsync(0);
        await ReadinessAsync(trio, 2, reason: null);
        await ReadinessAsync(trio, 1, reason: null);
        var witness = trio.Service<ReplicatedNode>(1);
        await Eventually.HoldsAsync(
            "the links of n1",
            () => Task.FromResult(witness.Status.Members.All(static member => member.IsConnected)),
            () => string.Join(' ', witness.Status.Members.Select(static member => member.Trouble)));

        // The restart tells the connections of n2 to the leader from those of n1.
        TcpProxy toLeader = trio.PeerLinks[0];
        await trio.LoseAsync(2);
        TcpClient[] others = toLeader.Connections;
        await trio.StartAsync(2);
        await ReadinessAsync(trio, 2, reason: null);
        toLeader.Targets = [];
        foreach (TcpClient connection in toLeader.Connections.Except(others))
            connection.Dispose();

        await ReadinessAsync(trio, 2, "This node can't reach 'n0', the leader of group");
        await ReadinessAsync(trio, 1, reason: null);
        toLeader.Targets = [trio.BindPorts[0]];
        await ReadinessAsync(trio, 2, reason: null);
    }

    private static Task ReadinessAsync(ProxiedTrio trio, int node, string? reason)
    {
        HealthReportEntry last = default;
        return Eventually.HoldsAsync($"n{node} to say '{reason ?? "ready"}'", async () =>
        {
            HealthCheckService checks = trio.Service<HealthCheckService>(node);
            last = (await checks.CheckHealthAsync(static check => check.Tags.Contains("ready"))).Entries.Values.Single();
            return reason is null ? last.Status == HealthStatus.Healthy : $"{last.Description}".Contains(reason, StringComparison.Ordinal);
        }, () => $"{last.Status} {last.Description}");
    }
}
