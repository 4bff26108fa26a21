using System.Net;
using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using ReplicatedState.AspNetCore.Dashboard;
using ReplicatedState.AspNetCore.Tests.Observability;
using ReplicatedState.AspNetCore.Tests.Service;

namespace ReplicatedState.AspNetCore.Tests.Security;

public sealed class DashboardAccessTests
{
    private const string Key = "the-key-of-the-administrator";

    [Fact]
    public async Task A_follower_gets_the_figures_of_all_members_with_mutual_TLS_and_authentication()
    {
        using var authority = new TestAuthority();
        await using var trio = new ObservedTrio();
        await trio.StartAsync(node =>
        {
            (node.Keys["admin_api.enable_auth"], node.Keys["admin_api.api_key"]) = ("true", Key);
            (node.Keys["security.enable_mtls"], node.Keys["security.ca_file"]) = ("true", authority.CaFile);
            node.Keys["security.cert_file"] = authority.Issue($"{node.Name}.pem", [node.Name]);
        });
        using EventReader reader = await EventReader.OpenAsync(trio.Nodes[1].HttpAddress, "ui/stream", ("X-API-Key", Key));

        Assert.NotNull(await reader.NextAsync("message", static frame => frame["figures"]!.AsArray().Count == 3));
    }

    [Fact]
    public async Task The_peer_port_gives_its_figures_only_to_known_callers()
    {
        await using SecureCluster cluster = await SecureCluster.StartAsync(1, Protect);
        using var http = new HttpClient();
        (http.DefaultRequestVersion, http.DefaultVersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
        string address = $"http://{cluster.PeerAddress(0)}{OwnFigures.Path}";

        Assert.Empty(await http.GetStringAsync(address));
        http.DefaultRequestHeaders.Add("X-API-Key", Key);
        Assert.Contains("ledger", await http.GetStringAsync(address), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_page_of_another_site_cannot_act_for_an_operator_whom_the_application_has_signed_in()
    {
        var signedIn = new SiteSettings(static _ => { }, static app => app.Use(static (context, next) =>
        {
            context.User = new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Role, "operator")], "cookie"));
            return next(context);
        }));
        await using SecureCluster cluster = await SecureCluster.StartAsync(1, Protect, site: signedIn);
        await cluster.WriteAsync(0, static client => client.ApiKey = Key);

        Assert.Equal(HttpStatusCode.Forbidden, await PostAsync(("Sec-Fetch-Site", "cross-site")));
        Assert.Equal(HttpStatusCode.Forbidden, await PostAsync(("Origin", "https://another.example")));
        Assert.Equal(HttpStatusCode.OK, await PostAsync(("Sec-Fetch-Site", "same-origin"), ("Origin", "https://proxy.example")));
        Assert.Equal(HttpStatusCode.OK, await PostAsync(("Sec-Fetch-Site", "cross-site"), ("X-API-Key", Key)));
        Assert.Equal(HttpStatusCode.Unauthorized, await PostAsync(("Authorization", "Bearer for-the-gateway")));
        Assert.Equal(HttpStatusCode.OK, await PostAsync(("Authorization", "Bearer for-the-gateway"), ("X-API-Key", Key)));

        async Task<HttpStatusCode> PostAsync(params (string Name, string Value)[] headers)
        {
            using var http = new HttpClient();
            foreach ((string name, string value) in headers)
                http.DefaultRequestHeaders.Add(name, value);
            using HttpResponseMessage answer = await http.PostAsync(cluster.Http(0, "/consensus/snapshot", "http"), null);
            return answer.StatusCode;
        }
    }

    private static void Protect(string name, ConsensusOptions options) =>
        (options.AdminApi.EnableAuth, options.AdminApi.ApiKey) = (true, Key);
}
