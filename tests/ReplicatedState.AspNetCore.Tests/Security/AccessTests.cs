using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Client.Connections;
using static ReplicatedState.AspNetCore.Tests.Security.TestTokens;

namespace ReplicatedState.AspNetCore.Tests.Security;

public abstract class AccessTests(string transport) : SecureClusterTest(transport)
{
    public sealed class OverGrpc() : AccessTests("grpc");

    public sealed class OverTcp() : AccessTests("tcp");

    private const string AdminKey = "the-key-of-the-administrator";
    private const string ViewerKey = "the-key-of-the-dashboard";
    private const string OperatorKey = "the-key-of-the-billing";

    [Fact]
    public async Task Callers_are_recognised_by_their_key_on_every_node()
    {
        await using SecureCluster cluster = await StartAsync(3, Protect);
        for (int node = 0; node < 3; node++)
        {
            Assert.Equal("billing: hello", await cluster.WriteAsync(node, static client => client.ApiKey = OperatorKey));
            (HttpStatusCode status, string body) = await PostAsync(cluster, node, "apply", "Authorization", $"Bearer {OperatorKey}");
            Assert.Equal(HttpStatusCode.OK, status);
            Assert.Contains("\"result\":\"billing: over HTTP\"", body, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("", "", HttpStatusCode.Unauthorized, "The request has no credentials")]
    [InlineData("Authorization", "Bearer a-key-that-is-unknown", HttpStatusCode.Unauthorized, "doesn't know the API key")]
    [InlineData("Authorization", $"Basic {OperatorKey}", HttpStatusCode.Unauthorized, "must be 'Bearer …'")]
    [InlineData("X-Key", OperatorKey, HttpStatusCode.Unauthorized, "X-API-Key")]
    [InlineData("X-API-Key", ViewerKey, HttpStatusCode.Forbidden, "'dashboard' has the role viewer; this needs operator.")]
    public async Task A_command_over_HTTP_is_refused_with_the_reason(string header, string value, HttpStatusCode expected, string reason)
    {
        await using SecureCluster cluster = await StartAsync(1, Protect);
        (HttpStatusCode status, string body) = await PostAsync(cluster, 0, "apply", header, value);
        Assert.Equal(expected, status);
        Assert.Contains(reason, body, StringComparison.Ordinal);
        Assert.DoesNotContain(OperatorKey, body, StringComparison.Ordinal);
        Assert.Equal(expected, (await PostAsync(cluster, 0, "../own", header, value)).Status);
        Assert.Equal(HttpStatusCode.OK, (await PostAsync(cluster, 0, "../own", "X-API-Key", OperatorKey)).Status);
        (status, body) = await PostAsync(cluster, 0, "read", "X-API-Key", ViewerKey);
        Assert.Equal((HttpStatusCode.OK, """{"result":0}"""), (status, body));
    }

    [Fact]
    public async Task A_client_sends_its_providers_token_or_its_key_without_the_line_break_of_a_file()
    {
        await using SecureCluster cluster = await StartAsync(1, Protect);
        Assert.Equal("billing: hello", await cluster.WriteAsync(0, static client => client.ApiKey = $"{OperatorKey}\n"));
        Assert.Equal("billing: hello", await cluster.WriteAsync(0, static client =>
            (client.ApiKey, client.TokenProvider) = (ViewerKey, static _ => new($"{OperatorKey}\r\n"))));
    }

    [Theory]
    [InlineData("a wrong key")]
    [InlineData(null)]
    public async Task A_client_that_keeps_being_refused_pauses_and_then_connects_with_its_newest_token(string? token)
    {
        await using SecureCluster cluster = await StartAsync(1, Protect);
        await cluster.WriteAsync(0, static client => client.ApiKey = OperatorKey);
        var time = new FakeTimeProvider();
        await using var client = new ReplicatedStateClient(new ReplicatedStateClientOptions
        {
            Endpoints = { cluster.PeerAddress(0) },
            TimeProvider = time,
            Resilience = { EnableRetry = false },
            Security = { TokenProvider = _ => new(token ?? throw new HttpRequestException("No identity service.")) },
        });
        var ledger = new LedgerClient(client.Machine("ledger"));
        for (int refusals = 0; refusals < OpeningPolicy.RefusalsBeforePause; refusals++)
            await Assert.ThrowsAnyAsync<ConsensusException>(() => ledger.WriteAsync("refused").AsTask());

        Task<string> waiting = ledger.WriteAsync("hello").AsTask();
        await cluster.WriteAsync(0, static client => client.ApiKey = OperatorKey); // long enough for a refusal
        token = OperatorKey;
        time.Advance(OpeningPolicy.IntervalWhileRefused);

        Assert.Equal("billing: hello", await waiting.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task A_client_is_refused_without_a_key_and_with_too_low_a_role()
    {
        await using SecureCluster cluster = await StartAsync(1, Protect);
        await Assert.ThrowsAsync<UnauthenticatedException>(() => cluster.WriteAsync(0, static _ => { }));
        AccessDeniedException denied =
            await Assert.ThrowsAsync<AccessDeniedException>(() => cluster.WriteAsync(0, static client => client.ApiKey = ViewerKey));
        Assert.Contains("'dashboard' has the role viewer", denied.Message, StringComparison.Ordinal);
        (_, string body) = await PostAsync(cluster, 0, "read", "X-API-Key", ViewerKey);
        Assert.Equal("""{"result":0}""", body);
    }

    [Theory]
    [InlineData("X-Forwarded-For", "10.1.2.3", "only callers on the node's own computer")]
    [InlineData("Origin", "https://another.example", "A page of another site")]
    [InlineData("Sec-Fetch-Site", "cross-site", "A page of another site")]
    public async Task Without_authentication_only_programs_on_the_same_computer_change_the_cluster(
        string header, string value, string reason)
    {
        await using SecureCluster cluster = await StartAsync(1, static (_, _) => { });
        await cluster.WriteAsync(0, static _ => { });
        (HttpStatusCode status, string body) = await PostAsync(cluster, 0, "snapshot", header, value);
        Assert.Equal(HttpStatusCode.Forbidden, status);
        Assert.Contains(reason, body, StringComparison.Ordinal);
        await cluster.WarnedAsync("POST /consensus/snapshot was refused or failed with status 403.");
        (status, _) = await PostAsync(cluster, 0, "snapshot", "", "");
        Assert.Equal(HttpStatusCode.OK, status);
    }

    [Fact]
    public async Task Introducing_TLS_does_not_suspend_the_authentication_of_callers()
    {
        await using SecureCluster cluster = await StartAsync(1, static (name, consensus) =>
        {
            Protect(name, consensus);
            (consensus.Security.ClusterToken, consensus.Security.Rollout) = ("a token of all the nodes", true);
        });
        await Assert.ThrowsAsync<UnauthenticatedException>(() => cluster.WriteAsync(0, static _ => { }));
    }

    [Fact]
    public async Task A_token_names_the_caller_and_its_role()
    {
        using var key = RSA.Create(2048);
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, key.ExportSubjectPublicKeyInfoPem());
        await using SecureCluster cluster = await StartAsync(1, (name, consensus) =>
        {
            Protect(name, consensus);
            (consensus.AdminApi.JwtKeyFile, consensus.AdminApi.JwtAudience) = (file, "ledger");
        });
        File.Delete(file);

        (HttpStatusCode status, string body) = await PostAsync(
            cluster, 0, "apply", "Authorization", $"Bearer {Token(key, "issuer", "ledger", "operator")}");
        Assert.Equal(HttpStatusCode.OK, status);
        Assert.Contains("ada: over HTTP", body, StringComparison.Ordinal);
        (status, body) = await PostAsync(cluster, 0, "apply", "Authorization", $"Bearer {Token(key, "issuer", "ledger", "viewer")}");
        Assert.Equal(HttpStatusCode.Forbidden, status);
        (status, body) = await PostAsync(
            cluster, 0, "apply", "Authorization", $"Bearer {Token(key, "issuer", "another service", "operator")}");
        Assert.Equal(HttpStatusCode.Unauthorized, status);
        Assert.Contains("it was issued for another audience", body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_issuer_of_tokens_is_asked_for_its_keys()
    {
        using var key = RSA.Create(2048);
        using var foreign = RSA.Create(2048);
        string authority = $"http://127.0.0.1:{Integration.Nodes.Ports.Take()}";
        await using WebApplication issuer = await IssuerAsync(authority, key);
        await using SecureCluster cluster = await StartAsync(1, (name, consensus) =>
        {
            Protect(name, consensus);
            (consensus.AdminApi.JwtAuthority, consensus.AdminApi.JwtAudience) = (authority, "ledger");
            consensus.AdminApi.Users.Add(new UserEntry { Name = "ada", Role = "operator" });
        });
        (HttpStatusCode status, string body) =
            await PostAsync(cluster, 0, "apply", "Authorization", $"Bearer {Token(key, authority, "ledger", role: null)}");
        Assert.Equal(HttpStatusCode.OK, status);
        Assert.Contains("ada: over HTTP", body, StringComparison.Ordinal);
        (status, body) = await PostAsync(cluster, 0, "apply", "Authorization", $"Bearer {Token(foreign, authority, "ledger", "admin")}");
        Assert.Equal(HttpStatusCode.Unauthorized, status);
        Assert.Contains("its signature is by another key", body, StringComparison.Ordinal);
        (status, body) = await PostAsync(cluster, 0, "apply", "Authorization", $"Bearer {Token(key, "http://other", "ledger", "admin")}");
        Assert.Equal(HttpStatusCode.Unauthorized, status);
        Assert.Contains("it comes from another issuer", body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_issuer_that_is_away_is_named_as_the_cause_and_its_next_key_replaces_the_last_at_once()
    {
        using var key = RSA.Create(2048);
        using var next = RSA.Create(2048);
        string authority = $"http://127.0.0.1:{Integration.Nodes.Ports.Take()}";
        await using SecureCluster cluster = await StartAsync(1, (name, consensus) =>
        {
            Protect(name, consensus);
            (consensus.AdminApi.JwtAuthority, consensus.AdminApi.JwtAudience) = (authority, "ledger");
        });

        (HttpStatusCode status, string body) = await ReadAsync(key);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        Assert.Contains("can't read the keys for tokens", body, StringComparison.Ordinal);
        await using (WebApplication issuer = await IssuerAsync(authority, key))
        {
            await Integration.Eventually.HoldsAsync(
                "the keys", async () => (await ReadAsync(key)).Status == HttpStatusCode.OK, static () => "");
        }

        await using (WebApplication issuer = await IssuerAsync(authority, next))
            Assert.Equal(HttpStatusCode.OK, (await ReadAsync(next)).Status);
        Assert.Equal(HttpStatusCode.Unauthorized, (await ReadAsync(key)).Status);
        await cluster.WarnedAsync("refuses all tokens");

        Task<(HttpStatusCode Status, string Body)> ReadAsync(RSA signer) =>
            PostAsync(cluster, 0, "read", "Authorization", $"Bearer {Token(signer, authority, "ledger", "viewer")}");
    }

    [Fact]
    public async Task The_file_of_keys_may_change_and_hold_several_and_the_role_may_be_nested()
    {
        using var key = RSA.Create(2048);
        using var next = RSA.Create(2048);
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, key.ExportSubjectPublicKeyInfoPem());
        await using SecureCluster cluster = await StartAsync(1, (name, consensus) =>
        {
            Protect(name, consensus);
            (consensus.AdminApi.JwtKeyFile, consensus.AdminApi.JwtAudience) = (file, "ledger");
            consensus.AdminApi.JwtRoleClaim = "resource_access.bank.api.roles";
        });
        Assert.Equal((true, false), (await IsAcceptedAsync(key), await IsAcceptedAsync(next)));

        await File.AppendAllTextAsync(file, "\n" + next.ExportSubjectPublicKeyInfoPem());
        await Integration.Eventually.HoldsAsync("the next key", () => IsAcceptedAsync(next), () => "");
        Assert.True(await IsAcceptedAsync(key));

        await File.WriteAllTextAsync(file, next.ExportSubjectPublicKeyInfoPem());
        await Integration.Eventually.HoldsAsync("the end of the first key", async () => !await IsAcceptedAsync(key), () => "");
        File.Delete(file);

        async Task<bool> IsAcceptedAsync(RSA signer)
        {
            var roles = new Dictionary<string, object> { ["roles"] = (string[])["offline_access", "viewer"] };
            var access = new Dictionary<string, object> { ["bank"] = new Dictionary<string, object>(), ["bank.api"] = roles };
            string token = Token(signer, "issuer", "ledger", access, claim: "resource_access");
            return (await PostAsync(cluster, 0, "read", "Authorization", $"Bearer {token}")).Status == HttpStatusCode.OK;
        }
    }

    [Fact]
    public async Task A_certificate_that_only_servers_may_use_is_reported_during_the_rollout()
    {
        using var authority = new TestAuthority();
        await using SecureCluster cluster = await StartAsync(1, (name, consensus) =>
        {
            (consensus.Security.EnableMtls, consensus.Security.Rollout, consensus.Security.CaFile) = (true, true, authority.CaFile);
            consensus.Security.CertFile = authority.Issue("node.pem", [name], isForServersOnly: true);
        });
        await cluster.WarnedAsync("may not be used by a client");
    }

    [Fact]
    public async Task Nodes_with_different_tokens_refuse_each_other()
    {
        await using SecureCluster cluster = await StartAsync(
            2,
            static (name, consensus) => consensus.Security.ClusterToken = $"the token that only {name} knows",
            formsCluster: false);
        await cluster.WarnedAsync("set security.cluster_token to the same value on all nodes");
        Assert.All((int[])[0, 1], node => Assert.DoesNotContain(cluster.StatusOf(node).Groups, static group => !group.Leader.IsNone));
    }

    private static void Protect(string name, ConsensusOptions consensus)
    {
        consensus.AdminApi.EnableAuth = true;
        consensus.AdminApi.ApiKey = AdminKey;
        consensus.AdminApi.Users.Add(new UserEntry { Name = "dashboard", Role = "viewer", ApiKey = ViewerKey });
        consensus.AdminApi.Users.Add(new UserEntry { Name = "billing", Role = "Operator", ApiKey = OperatorKey });
    }

    private static async Task<(HttpStatusCode Status, string Body)> PostAsync(
        SecureCluster cluster, int node, string route, string header, string value)
    {
        using var http = new HttpClient();
        string body = route switch
        {
            "apply" => """{"type": "Write", "payload": {"text": "over HTTP"}}""",
            "read" => """{"type": "count"}""",
            _ => "{}",
        };
        using var request = new HttpRequestMessage(HttpMethod.Post, cluster.Http(node, $"/consensus/{route}", "http"))
        {
            Content = new StringContent(body, Encoding.UTF8, new MediaTypeHeaderValue("application/json")),
        };
        if (header.Length > 0)
            request.Headers.TryAddWithoutValidation(header, value);
        using HttpResponseMessage response = await http.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
