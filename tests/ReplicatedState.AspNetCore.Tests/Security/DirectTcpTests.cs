using Grpc.Core;
using ReplicatedState.Client;
using ReplicatedState.Client.Tcp;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.AspNetCore.Tests.Security;

/// <summary>A dialler that begins with TCP, and so never passes the check of its gRPC stream.</summary>
public sealed class DirectTcpTests
{
    [Fact]
    public async Task A_client_with_a_certificate_is_accepted()
    {
        using var authority = new TestAuthority();
        await using SecureCluster cluster = await SecureCluster.StartAsync(
            1,
            (name, consensus) => (consensus.Security.EnableMtls, consensus.Security.CertFile, consensus.Security.CaFile) =
                (true, authority.Issue("n1.pem", [name]), authority.CaFile),
            transport: "tcp");
        var options = new ReplicatedStateClientOptions
        {
            Security = { CertFile = authority.Issue("billing.pem", ["billing"]), CaFile = authority.CaFile },
        };

        using IDialledStream stream =
            await TcpDialledStream.OpenAsync(cluster.PeerAddress(0), options.Connections, ClientProtocol.Call, [], greeting: null, default);
        await stream.CompleteAsync();

        await StreamDrain.RunAsync(stream, default);
        Assert.False(stream.IsBeingRefused);
    }

    [Theory]
    [InlineData(true, false, "requires the cluster's token")]
    [InlineData(false, false, "has no credentials")]
    [InlineData(true, true, "only connections with TLS")]
    [InlineData(false, true, "only connections with TLS")]
    public async Task A_dialler_without_proof_is_refused_with_the_reason(bool isPeer, bool usesTls, string reason)
    {
        using var authority = new TestAuthority();
        string certificate = authority.Issue("n1.pem", ["n1"]);
        await using SecureCluster cluster = await SecureCluster.StartAsync(
            1,
            (_, consensus) =>
            {
                consensus.Security.ClusterToken = "a token that only the nodes know";
                consensus.AdminApi.EnableAuth = true;
                consensus.AdminApi.ApiKey = "a key that only the administrator knows";
                if (usesTls)
                    (consensus.Security.EnableTls, consensus.Security.CertFile) = (true, certificate);
            },
            transport: "tcp");
        StreamName name = isPeer ? LaneNames.Of(Lane.Control) : ClientProtocol.Call;

        using IDialledStream stream = await TcpDialledStream.OpenAsync(
            cluster.PeerAddress(0), new ReplicatedStateClientOptions().Connections, name, [], greeting: null, default);

        RpcException refusal = await Assert.ThrowsAsync<RpcException>(() => StreamDrain.RunAsync(stream, default));
        Assert.True(isPeer || stream.IsBeingRefused);
        Assert.Equal(StatusCode.Unauthenticated, refusal.StatusCode);
        Assert.Contains(reason, refusal.Status.Detail, StringComparison.Ordinal);
    }
}
