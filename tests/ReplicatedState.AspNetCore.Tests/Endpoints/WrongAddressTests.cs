using ReplicatedState.AspNetCore.Tests.Observability;
using ReplicatedState.AspNetCore.Tests.Security;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>A member that announces an address at which nothing answers, while the others still reach it at its former one.</summary>
public sealed class WrongAddressTests
{
    [Theory]
    [InlineData("grpc", false)]
    [InlineData("tcp", false)]
    [InlineData("tcp", true)]
    public async Task The_commands_of_the_other_nodes_reach_it_as_their_leader(string transport, bool usesTls)
    {
        using var authority = new TestAuthority();
        await using ObservedNode first = new("n1"), second = new("n2"), wrong = new("n3");
        ObservedNode[] nodes = [first, second, wrong];
        foreach (ObservedNode node in nodes)
        {
            node.Keys["peers"] = string.Join(',', nodes.Select(static peer => $"{peer.Name}={peer.PeerAddress}"));
            node.Keys["transport.type"] = transport;
            if (usesTls)
            {
                (node.Keys["security.enable_tls"], node.Keys["security.ca_file"]) = ("true", authority.CaFile);
                node.Keys["security.cert_file"] = authority.Issue($"{node.Name}.pem", [node.Name]);
            }

            await node.StartAsync();
        }

        await Task.WhenAll(nodes.Select(static node => node.ReadyAsync()));
        (wrong.Keys["advertise_addr"], wrong.Keys["advertise_port"]) = ("127.0.0.2", $"{Ports.Take()}"); // not in its certificate
        await wrong.StartAsync();
        await wrong.ReadyAsync();
        await wrong.Consensus.TransferLeadershipAsync(wrong.Name);

        Assert.Equal(7, await first.Stock.PutAsync(7));
        Assert.Equal(8, await second.Stock.PutAsync(8));
    }
}
