using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.AspNetCore.Health;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.Client;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;
using static ReplicatedState.AspNetCore.Tests.Security.TestTokens;

namespace ReplicatedState.AspNetCore.Tests.Security;

public abstract class IssuerOutageTests(string transport) : SecureClusterTest(transport)
{
    public sealed class OverGrpc() : IssuerOutageTests("grpc");

    public sealed class OverTcp() : IssuerOutageTests("tcp");

    private readonly string _authority = $"http://127.0.0.1:{Ports.Take()}";
    private volatile bool _isUp = true;

    [Fact]
    public async Task A_node_reads_the_keys_before_its_first_token_and_keeps_them_through_an_outage()
    {
        using var key = RSA.Create(2048);
        await using WebApplication issuer = await IssuerAsync(_authority, key, request =>
        {
            bool answers = _isUp;
            _isUp = answers && request.Path != "/keys";
            return answers;
        });
        await using SecureCluster cluster = await StartAsync(1, Protect);

        await Eventually.HoldsAsync("the request for the keys", () => Task.FromResult(!_isUp), static () => "");

        Assert.Equal("ada: hello", await cluster.WriteAsync(0, client => client.ApiKey = Token(key, _authority, "ledger", "operator")));
    }

    [Fact]
    public async Task A_call_waits_for_a_node_without_keys_which_is_degraded_meanwhile()
    {
        using var key = RSA.Create(2048);
        _isUp = false;
        await using WebApplication issuer = await IssuerAsync(_authority, key, _ => _isUp);
        await using SecureCluster cluster = await StartAsync(1, Protect);
        await using ReplicatedStateClient client = Connect(cluster, () => Token(key, _authority, "ledger", "operator"));

        Task<string> call = new LedgerClient(client.Machine("ledger")).WriteAsync("hello").AsTask();
        await cluster.WarnedAsync("Refused a caller");
        Assert.Contains("can't read the keys", cluster.ServiceOf<NodeHealth>(0).Warning(), StringComparison.Ordinal);
        _isUp = true;

        Assert.Equal("ada: hello", await call);
        Assert.Null(cluster.ServiceOf<NodeHealth>(0).Warning());
    }

    [Fact]
    public async Task A_failing_issuer_is_tried_at_most_once_a_second()
    {
        using var key = RSA.Create(2048);
        int requests = 0;
        await using WebApplication issuer = await IssuerAsync(_authority, key, _ => Interlocked.Increment(ref requests) < 0);
        var validator = new TokenValidator(new AdminApiSection { JwtAuthority = _authority }, NullLogger.Instance);
        long began = Stopwatch.GetTimestamp();

        for (int i = 0; i < 50; i++)
        {
            Assert.Null(await validator.ReadKeysAsync());
            await Task.Delay(10);
        }

        // The library repeats a request once after the status 503.
        Assert.InRange(Volatile.Read(ref requests), 1, 2 * (1 + Stopwatch.GetElapsedTime(began).TotalSeconds));
    }

    [Fact]
    public async Task A_failed_refresh_is_logged_and_the_former_keys_count()
    {
        using RSA key = RSA.Create(2048), unknown = RSA.Create(2048);
        await using WebApplication issuer = await IssuerAsync(_authority, key, _ => _isUp);
        using var log = new RecordedWarnings();
        var validator = new TokenValidator(
            new AdminApiSection { JwtAuthority = _authority, JwtAudience = "ledger" }, log.CreateLogger("tokens"));
        Assert.NotNull(await validator.ReadKeysAsync());
        _isUp = false;

        Assert.Null(await SubjectAsync(unknown)); // an unknown key causes a refresh

        await Eventually.HoldsAsync("the warning", async () => await SubjectAsync(key) == "ada" && !log.Messages.IsEmpty, static () => "");
        Assert.Contains("keeps the keys for tokens from before", Assert.Single(log.Messages), StringComparison.Ordinal);

        async Task<string?> SubjectAsync(RSA signer)
        {
            string token = Token(signer, _authority, "ledger", "viewer");
            return (await validator.ValidateAsync(token, SHA256.HashData(Encoding.UTF8.GetBytes(token)))).Subject;
        }
    }

    [Fact]
    public async Task A_client_without_TLS_shows_its_next_token_when_its_connection_is_old()
    {
        using var key = RSA.Create(2048);
        await using WebApplication issuer = await IssuerAsync(_authority, key);
        await using SecureCluster cluster = await StartAsync(1, Protect);
        string role = "operator";
        await using ReplicatedStateClient client =
            Connect(cluster, () => Token(key, _authority, "ledger", Volatile.Read(ref role)), TimeSpan.FromSeconds(1));
        var ledger = new LedgerClient(client.Machine("ledger"));
        await ledger.WriteAsync("first");

        Volatile.Write(ref role, "viewer");

        await Eventually.HoldsAsync(
            "the refusal",
            async () => await Record.ExceptionAsync(() => ledger.WriteAsync("next").AsTask()) is AccessDeniedException,
            static () => "");
    }

    private static ReplicatedStateClient Connect(SecureCluster cluster, Func<string> token, TimeSpan? maxAge = null) => new(
        new ReplicatedStateClientOptions
        {
            Endpoints = { cluster.PeerAddress(0) },
            CallTimeout = Eventually.Patience,
            Security = { TokenProvider = _ => new(token()), ConnectionMaxAge = maxAge ?? TimeSpan.FromHours(1) },
        });

    private void Protect(string name, ConsensusOptions consensus) =>
        (consensus.AdminApi.EnableAuth, consensus.AdminApi.ApiKey, consensus.AdminApi.JwtAuthority, consensus.AdminApi.JwtAudience) =
            (true, "the-key-of-the-administrator", _authority, "ledger");
}
