using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.Client;
using ReplicatedState.Integration;

namespace ReplicatedState.AspNetCore.Tests.Security;

/// <summary>Renewed certificates and connections with TLS alone.</summary>
public sealed class RenewalTests : IDisposable
{
    private readonly TestAuthority _authority = new();
    private readonly RecordedWarnings _log = new();

    [Theory]
    [InlineData("n1.example.com", "other.example.com", true, false, "is not for 'n1.example.com', only for other.example.com")]
    [InlineData("n1.example.com", "other.example.com", false, false, "is not for 'n1.example.com'")]
    [InlineData("n1.example.com", "n1.example.com", false, true, "may not be used by a server")]
    [InlineData("n1.example.com", "*.example.com", true, false, null)]
    [InlineData("proxy.example.com", "other.example.com", true, false, null)]
    public async Task A_node_keeps_its_certificate_if_those_who_dial_it_would_refuse_the_next(
        string before, string after, bool hasCaFile, bool isForClientsOnly, string? refusal)
    {
        var options = new ConsensusOptions { NodeId = "n1", AdvertiseAddr = "n1.example.com" };
        (options.Security.EnableTls, options.Security.CaFile) = (true, hasCaFile ? _authority.CaFile : "");
        options.Security.CertFile = _authority.Issue("node.pem", [before]);
        CertificateStore store = SecurityOf(options).Certificates!;
        CertificateSet first = store.Last;

        _authority.Issue("node.pem", [after], isForClientsOnly: isForClientsOnly);
        await Eventually.HoldsAsync("a look", () => Task.FromResult(store.Current != first || !_log.Messages.IsEmpty), static () => "");

        Assert.Equal(refusal is not null, store.Last == first);
        Assert.All(_log.Messages, message => Assert.Contains(refusal!, message));
    }

    [Theory]
    [InlineData(false, 90, "names must be ASCII")]
    [InlineData(true, -1, "expired on")]
    [InlineData(true, 90, null)]
    public async Task Unreadable_names_stop_a_renewal_only_if_they_are_new(bool wereUnreadable, int daysValid, string? refusal)
    {
        _authority.HasUnreadableNames = wereUnreadable;
        ConsensusOptions options = WithMutualTls();
        (options.Security.EnableMtls, options.Security.EnableTls) = (false, true);
        CertificateStore store = SecurityOf(options).Certificates!;
        CertificateSet first = store.Last;

        _authority.HasUnreadableNames = true;
        _authority.Issue("node.pem", ["n1"], daysValid);
        await Eventually.HoldsAsync("a look", () => Task.FromResult(store.Current != first || !_log.Messages.IsEmpty), static () => "");

        Assert.Equal(refusal is not null, store.Last == first);
        Assert.All(_log.Messages, message => Assert.Contains(refusal!, message));
    }

    [Theory]
    [InlineData("n1.example.com", false, null)]
    [InlineData("n1", false, "but clients will refuse the node: its certificate 'CN=n1' is not for 'n1.example.com'")]
    [InlineData("n1.example.com", true, "former security.ca_file will refuse the node: its certificate 'CN=n1' was issued by 'CN=Next'")]
    public async Task A_node_warns_of_a_renewal_that_only_some_callers_refuse(string host, bool changesAuthority, string? warning)
    {
        ConsensusOptions options = WithMutualTls();
        CertificateStore store = SecurityOf(options).Certificates!;
        CertificateSet first = store.Last;
        using var next = new TestAuthority("Next");
        TestAuthority issuer = changesAuthority ? next : _authority;

        File.Copy(issuer.Issue("next.pem", ["n1", host]), options.Security.CertFile, overwrite: true);
        await File.WriteAllTextAsync(options.Security.CaFile, await File.ReadAllTextAsync(issuer.CaFile));
        await Eventually.HoldsAsync("the renewal", () => Task.FromResult(store.Current != first), static () => "");

        Assert.Equal(warning is null ? 0 : 1, _log.Messages.Count);
        Assert.All(_log.Messages, message => Assert.Contains(warning!, message));
    }

    [Theory]
    [InlineData("", 3, 0)]
    [InlineData("\uFEFF", 3, 0)]
    [InlineData("\r\n\uFEFF", 3, 0)]
    [InlineData("\n#", 2, 0)]
    [InlineData("\n-----BEGIN CERTIFICATE-----\nMII\n-----END CERTIFICATE-----\n", 3, 1)]
    public void Joined_files_of_authorities_give_all_of_them_or_a_warning(string joint, int authorities, int warnings)
    {
        ConsensusOptions options = WithMutualTls();
        using TestAuthority second = new("Second"), third = new("Third");
        File.AppendAllText(_authority.CaFile, $"\n{File.ReadAllText(second.CaFile)}{joint}{File.ReadAllText(third.CaFile)}");

        Assert.Equal(authorities, SecurityOf(options).Certificates!.Last.Authorities!.Count);
        Assert.Equal(warnings, _log.Messages.Count);
        Assert.All(_log.Messages, static message => Assert.StartsWith("The node ignores 1 of the blocks in ", message));
    }

    [Theory]
    [InlineData(false, "", false, "n2")]
    [InlineData(true, "", false, null)]
    [InlineData(false, "a-token-of-16-characters", false, null)]
    [InlineData(false, "a-token-of-16-characters", true, "n2")]
    public void A_members_name_in_a_certificate_proves_a_node_only_if_nothing_tells_clients_apart(
        bool isForClientsOnly, string token, bool isRollout, string? node)
    {
        ConsensusOptions options = WithMutualTls();
        (options.Security.ClusterToken, options.Security.Rollout) = (token, isRollout);
        var caller = new ConnectionIdentity { Names = ["n2"], Problem = null, IsForClientsOnly = isForClientsOnly };

        Assert.Equal(node, SecurityOf(options).NodeOf(caller, "n2:"));
    }

    [Fact]
    public void Any_exception_from_changed_files_keeps_the_former_ones()
    {
        var time = new FakeTimeProvider();
        string path = _authority.Issue("node.pem", ["n1"]);
        string? problem = null;
        int reads = 0;
        var files = new ReloadedFiles<string>(
            [path], () => reads++ == 0 ? "former" : throw new NotSupportedException("an odd key"), time, said => problem = said);

        _authority.Issue("node.pem", ["n1"]);
        time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(("former", "an odd key"), (files.Current, problem));
    }

    [Fact]
    public async Task A_gRPC_client_that_never_renews_its_connection_is_asked_to()
    {
        const byte GoAway = 7;
        string file = _authority.Issue("n1.pem", ["n1"]);
        await using SecureCluster cluster = await SecureCluster.StartAsync(1, (_, node) =>
            (node.Security.EnableTls, node.Security.CertFile, node.Security.ConnectionMaxAge) = (true, file, TimeSpan.FromSeconds(6)));
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPEndPoint.Parse(cluster.PeerAddress(0)));
        await using var stream = new SslStream(new NetworkStream(socket));
        X509ChainPolicy trust = CertificateCheck.WithoutSearch();
        trust.CustomTrustStore.ImportFromPemFile(_authority.CaFile);
        await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "n1",
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            CertificateChainPolicy = trust,
        });
        await stream.WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0"u8.ToArray());

        byte[] header = new byte[9];
        byte[] payload;
        do
        {
            await stream.ReadExactlyAsync(header);
            await stream.ReadExactlyAsync(payload = new byte[(header[1] << 8) | header[2]]);
            if (header is [_, _, _, 6, 0, ..])
                await stream.WriteAsync((byte[])[0, 0, 8, 6, 1, 0, 0, 0, 0, .. payload]); // the answer to a ping
        }
        while (header[3] != GoAway);

        Assert.Equal([0, 0, 0, 0], payload[4..8]); // NO_ERROR
    }

    [Fact]
    public void An_intermediate_authority_is_trusted_only_on_request_and_only_for_what_it_signed()
    {
        using TestAuthority intermediate = new("Cluster", _authority), forger = new("Cluster", _authority);
        using TestAuthority sibling = new("Other", _authority);

        Assert.Null(ProblemOf(intermediate, trustsIntermediates: true));
        Assert.Null(ProblemOf(intermediate, trustsIntermediates: true, alsoPresented: _authority));
        Assert.Contains("ends before its root", ProblemOf(intermediate, trustsIntermediates: false));
        Assert.Contains("expired on", ProblemOf(intermediate, trustsIntermediates: true, daysValid: -1));
        Assert.NotNull(ProblemOf(forger, trustsIntermediates: true));
        Assert.NotNull(ProblemOf(forger, trustsIntermediates: true, alsoPresented: forger));
        Assert.NotNull(ProblemOf(sibling, trustsIntermediates: true, alsoPresented: sibling));
        intermediate.Reissue(_authority, daysValid: -1);
        Assert.NotNull(ProblemOf(intermediate, trustsIntermediates: true));

        string? ProblemOf(TestAuthority issuer, bool trustsIntermediates, TestAuthority? alsoPresented = null, int daysValid = 90)
        {
            using var server = X509Certificate2.CreateFromPem(File.ReadAllText(issuer.Issue("server.pem", ["api"], daysValid)));
            using var presented = new X509Chain();
            if (alsoPresented is not null)
                presented.ChainPolicy.ExtraStore.ImportFromPemFile(alsoPresented.CaFile);
            var trusted = new X509Certificate2Collection();
            trusted.ImportFromPemFile(intermediate.CaFile);
            return CertificateCheck.ProblemOf(server, presented, trusted, isServer: true, "api", trustsIntermediates: trustsIntermediates);
        }
    }

    public void Dispose()
    {
        _authority.Dispose();
        _log.Dispose();
    }

    private ConsensusOptions WithMutualTls()
    {
        var options = new ConsensusOptions { NodeId = "n1", AdvertiseAddr = "n1.example.com" };
        (options.Security.EnableMtls, options.Security.CaFile) = (true, _authority.CaFile);
        options.Security.CertFile = _authority.Issue("node.pem", ["n1", "n1.example.com"]);
        return options;
    }

    private NodeSecurity SecurityOf(ConsensusOptions options) => new(
        new NodeConfiguration(options, NodeAddresses.Of(options), []),
        new LiveOptions(new ConfigurationManager(), []),
        _log.CreateLogger<NodeSecurity>());
}
