using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.AspNetCore.InProcess;
using ReplicatedState.Client;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;
using ReplicatedState.Integration;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.AspNetCore.Tests.Security;

public abstract class MutualTlsTests : SecureClusterTest, IDisposable
{
    public sealed class OverGrpc() : MutualTlsTests("grpc");

    public sealed class OverTcp() : MutualTlsTests("tcp")
    {
        [Fact]
        public async Task A_dialler_that_leaves_after_the_handshake_causes_no_error_about_HTTP()
        {
            await using SecureCluster cluster = await StartAsync(1, Protect);
            using var dialler = new TcpClient();
            await dialler.ConnectAsync(IPEndPoint.Parse(cluster.PeerAddress(0)));
            var certificates = new CertificateStore(new CertificateFiles("", "", "", _authority.CaFile), TimeProvider.System);
            (Stream encrypted, _) = await new TlsConnector(certificates, skipVerify: false, checksHost: true)
                .EncryptAsync(dialler.GetStream(), "127.0.0.1", isHttp2: false, CancellationToken.None);

            await ((SslStream)encrypted).ShutdownAsync();
            await encrypted.CopyToAsync(Stream.Null); // until the node has closed the connection

            Assert.DoesNotContain(cluster.Warnings, static line => line.Contains("HTTP/2", StringComparison.Ordinal));
        }

        [Fact]
        public async Task A_client_that_refuses_a_node_mentions_the_damaged_blocks_among_its_authorities()
        {
            await using SecureCluster cluster = await StartAsync(1, Protect);
            using var other = new TestAuthority("Other");
            string damaged = File.ReadAllText(_authority.CaFile).Replace("\nMII", "\n?II", StringComparison.Ordinal);
            File.AppendAllText(other.CaFile, $"\n{damaged}");
            using var dialler = new TcpClient();
            await dialler.ConnectAsync(IPEndPoint.Parse(cluster.PeerAddress(0)));
            var certificates = new CertificateStore(new CertificateFiles("", "", "", other.CaFile), TimeProvider.System);

            TlsRefusedException refusal = await Assert.ThrowsAsync<TlsRefusedException>(
                () => new TlsConnector(certificates, skipVerify: false, checksHost: true)
                    .EncryptAsync(dialler.GetStream(), "127.0.0.1", isHttp2: false, CancellationToken.None));

            Assert.EndsWith(" (damaged blocks in security.ca_file: 1)", refusal.Message, StringComparison.Ordinal);
        }
    }

    private readonly TestAuthority _authority = new();
    private TestAuthority _issuer;

    protected MutualTlsTests(string transport) : base(transport) => _issuer = _authority;

    [Fact]
    public async Task Nodes_with_certificates_form_a_cluster_that_clients_with_certificates_can_use()
    {
        await using SecureCluster cluster = await StartAsync(3, Protect);
        string billing = _authority.Issue("billing.pem", ["billing"]);
        Assert.Equal("billing: hello", await cluster.WriteAsync(0, client => Present(client, billing)));
        Assert.Equal("billing: hello", await cluster.WriteAsync(cluster.Follower, client => Present(client, billing)));
    }

    [Fact]
    public async Task A_node_whose_certificate_names_another_node_is_refused_by_name()
    {
        await using SecureCluster cluster = await StartAsync(
            3,
            (name, consensus) =>
            {
                Protect(name, consensus);
                if (name == "n3")
                {
                    // With mutual TLS, the node itself would refuse the certificate.
                    (consensus.Security.EnableMtls, consensus.Security.EnableTls) = (false, true);
                    consensus.Security.CertFile = _authority.Issue("false.pem", ["n7", "localhost"]);
                }
            },
            formsCluster: false);
        await cluster.WarnedAsync("a node says that it is 'n3', and its certificate is for n7, localhost, 127.0.0.1");
    }

    [Fact]
    public async Task A_certificate_for_clients_makes_calls_and_opens_no_stream_of_a_peer()
    {
        await using SecureCluster cluster = await StartAsync(1, Protect);
        string billing = _authority.Issue("billing.pem", ["billing"], isForClientsOnly: true);
        var options = new ReplicatedStateClientOptions();
        Present(options.Security, billing);
        using var dialler = new NodeDialler(cluster.PeerAddress(0), options.Connections, NullLogger.Instance);
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(30));

        using IDialledStream lane = await dialler.OpenAsync(LaneNames.Of(Lane.Control), [], greeting: null, patience.Token);

        await cluster.WarnedAsync("refuses the caller as a peer: the certificate 'CN=billing' lacks the usage serverAuth");
        Assert.Equal("billing: hello", await cluster.WriteAsync(0, client => Present(client, billing)));
    }

    [Theory]
    [InlineData("none", "Node 'n1' refuses the caller: it presents no certificate.")]
    [InlineData("expired", "expired on")]
    [InlineData("foreign", "which security.ca_file doesn't contain")]
    [InlineData("plain", "Node 'n1' accepts only connections with TLS: set security.enable_tls.")]
    public async Task A_client_without_a_valid_certificate_is_told_why_it_is_refused(string mistake, string reason)
    {
        await using SecureCluster cluster = await StartAsync(1, Protect);
        using var foreign = new TestAuthority("Foreign authority");
        UnauthenticatedException refusal = await Assert.ThrowsAsync<UnauthenticatedException>(() => cluster.WriteAsync(0, client =>
        {
            client.EnableTls = mistake != "plain";
            client.CaFile = mistake == "plain" ? "" : _authority.CaFile;
            client.CertFile = mistake switch
            {
                "expired" => _authority.Issue("expired.pem", ["billing"], daysValid: -1),
                "foreign" => foreign.Issue("foreign.pem", ["billing"]),
                _ => "",
            };
        }));
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Contains(cluster.Warnings, warning => warning.Contains(reason, StringComparison.Ordinal));
        Assert.Equal("billing: first", await cluster.WriteAsync(
            0, client => Present(client, _authority.Issue("billing.pem", ["billing"])), "first"));
    }

    [Fact]
    public async Task A_client_refuses_a_node_of_an_unknown_authority()
    {
        await using SecureCluster cluster = await StartAsync(1, Protect);
        using var foreign = new TestAuthority("Foreign authority");
        ClusterUnreachableException error = await Assert.ThrowsAsync<ClusterUnreachableException>(() => cluster.WriteAsync(
            0, client => (client.CertFile, client.CaFile) = (_authority.Issue("billing.pem", ["billing"]), foreign.CaFile)));
        Assert.True(
            error.Message.Contains("was issued by 'CN=Test authority', which security.ca_file doesn't contain", StringComparison.Ordinal),
            error.Message);
    }

    [Fact]
    public async Task Certificates_of_an_intermediate_authority_are_accepted_with_their_chain()
    {
        using var intermediate = new TestAuthority("Intermediate authority", _authority);
        _issuer = intermediate;
        await using SecureCluster cluster = await StartAsync(1, Protect);
        string billing = intermediate.Issue("billing.pem", ["billing"]);

        Assert.Equal("billing: hello", await cluster.WriteAsync(0, client => Present(client, billing)));
    }

    [Fact]
    public async Task Such_a_chain_is_accepted_again_on_later_connections_to_a_host_name()
    {
        // TLS sessions are resumed only for host names, and a resumed one has the certificate without its chain.
        using var intermediate = new TestAuthority("Intermediate authority", _authority);
        await using SecureCluster cluster = await StartAsync(1, (name, consensus) =>
        {
            Protect(name, consensus);
            consensus.Security.CertFile = intermediate.Issue("named.pem", [name, "localhost"]);
        });
        string billing = intermediate.Issue("billing.pem", ["billing"]);

        for (int connection = 0; connection < 3; connection++)
            Assert.Equal("billing: hello", await cluster.WriteAsync(0, client => Present(client, billing), host: "localhost"));
    }

    [Fact]
    public async Task The_address_of_an_issuer_is_fetched_neither_for_a_trusted_certificate_nor_for_a_callers_unknown_one()
    {
        using var downloads = new TcpListener(IPAddress.Loopback, 0);
        downloads.Start();
        using var foreign = new TestAuthority("Foreign authority");
        _authority.Url = foreign.Url = $"http://{downloads.LocalEndpoint}/ca.cer";
        await using SecureCluster cluster = await StartAsync(1, Protect);

        await cluster.WriteAsync(0, client => Present(client, _authority.Issue("billing.pem", ["billing"])));
        ConsensusException refusal = await Assert.ThrowsAnyAsync<ConsensusException>(
            () => cluster.WriteAsync(0, client => Present(client, foreign.Issue("stranger.pem", ["stranger"]))));

        Assert.False(downloads.Pending());
        Assert.Contains("was issued by 'CN=Foreign authority'", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_says_that_a_node_has_no_TLS()
    {
        await using SecureCluster cluster = await StartAsync(1, static (_, _) => { });

        Assert.Contains("the node accepts no TLS connection", await WhyUnreachableAsync(cluster.PeerAddress(0)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_does_not_take_a_closed_connection_for_a_node_without_TLS()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _ = Task.Run(async () =>
        {
            while (true)
                (await listener.AcceptSocketAsync()).Dispose();
        });

        Assert.Contains(
            "closed the connection during the TLS handshake",
            await WhyUnreachableAsync($"{listener.LocalEndpoint}"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Certificates_are_replaced_while_the_cluster_runs()
    {
        await using SecureCluster cluster = await StartAsync(3, Protect);
        using var next = new TestAuthority("Next authority");
        File.AppendAllText(_authority.CaFile, File.ReadAllText(next.CaFile));
        await Task.Delay(TimeSpan.FromSeconds(1.1)); // the nodes look at their files once a second
        foreach (string name in (string[])["n1", "n2", "n3"])
            File.Copy(next.Issue($"{name}.pem", [name]), _authority.Issue($"{name}.pem", [name]), overwrite: true);
        _issuer = next;
        File.Copy(next.CaFile, _authority.CaFile, overwrite: true);
        await Task.Delay(TimeSpan.FromSeconds(1.1));
        string billing = next.Issue("billing.pem", ["billing"]);
        for (int node = 0; node < 3; node++)
            Assert.Equal("billing: after", await cluster.WriteAsync(node, client => Present(client, billing), "after"));
        await cluster.StopAsync(1);
        await cluster.StartAsync(1, Protect);
        await cluster.ReadyAsync();
        Assert.Equal("billing: rejoined", await cluster.WriteAsync(1, client => Present(client, billing), "rejoined"));
    }

    [Fact]
    public async Task Connections_are_renewed_at_their_maximum_age_without_a_failed_call()
    {
        await using SecureCluster cluster = await StartAsync(3, (name, consensus) =>
        {
            Protect(name, consensus);
            consensus.Security.ConnectionMaxAge = TimeSpan.FromSeconds(1);
        });
        var options = new ReplicatedStateClientOptions
        {
            Endpoints = { cluster.PeerAddress(0), cluster.PeerAddress(1), cluster.PeerAddress(2) },
            Security = { ConnectionMaxAge = TimeSpan.FromSeconds(1) },
        };
        Present(options.Security, _authority.Issue("billing.pem", ["billing"]));
        await using var client = new ReplicatedStateClient(options);
        var ledger = new LedgerClient(client.Machine("ledger"));
        var clock = Stopwatch.StartNew();
        int written = 0;
        for (; clock.Elapsed < TimeSpan.FromSeconds(5); written++)
            Assert.Equal("billing: hello", await ledger.WriteAsync("hello"));
        Assert.Equal(written, await ledger.CountAsync());
        Assert.Equal(TimeSpan.FromSeconds(1), cluster.ServiceOf<InProcessClient>(0).Options.Connections.MaxAge);
    }

    [Fact]
    public void A_client_with_TLS_options_of_the_framework_renews_its_connections_too() =>
        Assert.Equal(TimeSpan.FromHours(24), new ReplicatedStateClientOptions { Tls = new() }.Connections.MaxAge);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_with_too_many_clients_says_so_and_still_serves_the_client_of_a_member(bool hasCertificates)
    {
        await using SecureCluster cluster = await StartAsync(3, (name, consensus) =>
        {
            if (hasCertificates)
                Protect(name, consensus);
            consensus.Transport.MaxConnections = 8;
        });
        string billing = _authority.Issue("billing.pem", ["billing"]);
        int leader = -1;
        await Eventually.HoldsAsync("a leader", () => Task.FromResult((leader = cluster.Leader) >= 0), static () => "");
        var clients = new List<ReplicatedStateClient>();
        try
        {
            OverloadedException refusal = await Assert.ThrowsAsync<OverloadedException>(async () =>
            {
                while (clients.Count < 20)
                {
                    ReplicatedStateClientOptions options =
                        new() { Endpoints = { cluster.PeerAddress(leader) }, Resilience = { MaxRetries = 0 } };
                    if (hasCertificates)
                        Present(options.Security, billing);
                    clients.Add(new ReplicatedStateClient(options));
                    await new LedgerClient(clients[^1].Machine("ledger")).CountAsync(ReadConsistency.Local);
                }
            });

            Assert.Contains("transport.max_connections", refusal.Message, StringComparison.Ordinal);
            ILedgerClient ofFollower = cluster.ServiceOf<ILedgerClient>((leader + 1) % 3);
            Assert.EndsWith("hello", await ofFollower.WriteAsync("hello"), StringComparison.Ordinal);
        }
        finally
        {
            foreach (ReplicatedStateClient client in clients)
                await client.DisposeAsync();
        }
    }

    [Fact]
    public async Task The_HTTP_endpoint_uses_the_same_certificate()
    {
        await using SecureCluster cluster = await StartAsync(1, Protect);
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = Trusting() });
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync(cluster.Http(0, "/consensus/status"))).StatusCode);
        HttpResponseMessage plain = await http.GetAsync(cluster.Http(0, "/consensus/status", "http"));
        Assert.Equal(HttpStatusCode.BadRequest, plain.StatusCode);
        Assert.Equal("This port speaks HTTPS: use https://.\n", await plain.Content.ReadAsStringAsync());
    }

    /// <summary>A certificate is checked only in the handshake.</summary>
    [Theory]
    [InlineData("/consensus/status")]
    [InlineData("/consensus/events")]
    public async Task An_HTTP_connection_ends_at_its_maximum_age_only_if_it_has_a_certificate(string path)
    {
        await using SecureCluster cluster = await StartAsync(1, (name, consensus) =>
        {
            Protect(name, consensus);
            consensus.Security.ConnectionMaxAge = TimeSpan.FromSeconds(2);
        });
        using X509Certificate2 billing = X509Certificate2.CreateFromPemFile(_authority.Issue("billing.pem", ["billing"]));
        await using SslStream anonymous = await ConnectAsync([]);
        await using SslStream named = await ConnectAsync([billing]);
        await named.WriteAsync(Get(path));

        Exception? end = await Record.ExceptionAsync(() => named.CopyToAsync(Stream.Null).WaitAsync(TimeSpan.FromSeconds(25)));
        Assert.True(end is null or IOException, end?.ToString());

        await anonymous.WriteAsync(Get("/consensus/status"));
        Assert.Equal("HTTP/1.1 200 OK", await new StreamReader(anonymous).ReadLineAsync());

        static byte[] Get(string path) => Encoding.ASCII.GetBytes($"GET {path} HTTP/1.1\r\nHost: localhost\r\n\r\n");

        async Task<SslStream> ConnectAsync(X509CertificateCollection own)
        {
            var stream = new SslStream(new TcpClient("127.0.0.1", cluster.Http(0, "/").Port).GetStream());
            SslClientAuthenticationOptions options = Trusting();
            (options.TargetHost, options.ClientCertificates) = ("127.0.0.1", own);
            await stream.AuthenticateAsClientAsync(options);
            return stream;
        }
    }

    [Fact]
    public async Task A_running_cluster_gets_certificates_node_by_node()
    {
        await using SecureCluster cluster = await StartAsync(3, static (_, _) => { });
        string billing = _authority.Issue("billing.pem", ["billing"]);
        foreach (Action<string, ConsensusOptions> step in (Action<string, ConsensusOptions>[])[Introduce, Protect])
        {
            for (int node = 0; node < 3; node++)
            {
                await cluster.StopAsync(node);
                await cluster.StartAsync(node, step);
                await cluster.ReadyAsync();
                Assert.EndsWith(": hello", await cluster.WriteAsync((node + 1) % 3, client =>
                {
                    if (step == Protect)
                        Present(client, billing);
                }));
            }
        }

        void Introduce(string name, ConsensusOptions consensus)
        {
            Protect(name, consensus);
            consensus.Security.Rollout = true;
        }
    }

    public void Dispose()
    {
        _authority.Dispose();
        GC.SuppressFinalize(this);
    }

    private async Task<string> WhyUnreachableAsync(string address)
    {
        var options = new ReplicatedStateClientOptions { Endpoints = { address }, Resilience = { MaxRetries = 2 } };
        Present(options.Security, _authority.Issue("billing.pem", ["billing"]));
        await using var client = new ReplicatedStateClient(options);
        var ledger = new LedgerClient(client.Machine("ledger"));
        return (await Assert.ThrowsAsync<ClusterUnreachableException>(async () => await ledger.CountAsync())).Message;
    }

    private SslClientAuthenticationOptions Trusting() => new()
    {
        CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile(_authority.CaFile) },
            RevocationMode = X509RevocationMode.NoCheck,
        },
    };

    private void Protect(string name, ConsensusOptions consensus)
    {
        consensus.Security.EnableMtls = true;
        consensus.Security.CertFile = _issuer.Issue($"{name}.pem", [name]);
        consensus.Security.CaFile = _authority.CaFile;
    }

    private void Present(ClientSecurityOptions client, string certificate) =>
        (client.CertFile, client.CaFile) = (certificate, _authority.CaFile);
}
