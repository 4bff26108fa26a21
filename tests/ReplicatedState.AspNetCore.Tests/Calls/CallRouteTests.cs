using System.Net;
using System.Security.Claims;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using ReplicatedState.Integration.Nodes;
using Answer = ReplicatedState.AspNetCore.Tests.Calls.ShopNode.Answer;

namespace ReplicatedState.AspNetCore.Tests.Calls;

/// <summary>Routes, authorization and the choice of the machine for calls in JSON.</summary>
public sealed class CallRouteTests
{
    private const string Read = """{"article": "ink"}""";

    [Fact]
    public async Task No_call_route_exists_unless_the_application_maps_it()
    {
        await using ShopNode node = await ShopNode.StartAsync(static builder => builder.AddStateMachine<Shop>(), static _ => { });

        Assert.Equal(HttpStatusCode.NotFound, (await node.ReadAsync(Read)).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await node.ApplyAsync("""{"type": "Break"}""")).Status);
    }

    [Fact]
    public async Task Errors_on_routes_of_the_application_are_reported_as_on_the_call_routes()
    {
        await using ShopNode node = await ShopNode.StartAsync(static builder => builder.AddStateMachine<Shop>(), static app =>
        {
            app.UseReplicatedStateProblems();
            app.MapReplicatedStateCalls();
            app.MapPost("/sell", static (IShopClient shop) => shop.SellAsync("ink", 5));
        });

        Answer own = await node.PostAsync("/sell", "");
        Answer same = await node.ApplyAsync("""{"type": "Sell", "payload": {"article": "ink", "count": 5}}""");

        Assert.Equal((HttpStatusCode.Conflict, "too_few"), (own.Status, own["rejection_code"].GetString()));
        Assert.Equal((same.Status, same.ContentType, same.Text), (own.Status, own.ContentType, own.Text));
    }

    [Theory]
    [InlineData("""{"type": "\ud800"}""")]
    [InlineData("""{"type": "Sell", "\ud800": 1}""")]
    [InlineData("""{"type": "Sell", "payload": {"\ud800": 1}}""")]
    public async Task An_unpaired_surrogate_in_a_name_is_a_client_error(string body)
    {
        await using ShopNode node = await ShopNode.StartAsync();

        Assert.Equal(HttpStatusCode.BadRequest, (await node.ApplyAsync(body)).Status);
    }

    [Fact]
    public async Task A_paged_result_is_complete_behind_middleware_that_replaces_the_body()
    {
        await using ShopNode node = await ShopNode.StartAsync(static builder => builder.AddStateMachine<Shop>(), static app =>
        {
            app.Use(static (context, next) =>
            {
                context.Response.Body = new BufferedStream(context.Response.Body, 1);
                return next(context);
            });
            app.MapReplicatedStateCalls();
        });
        await node.ApplyAsync("""{"type": "Receive", "payload": {"article": "ink", "count": 5}}""");

        Assert.Equal("""{"result":["ink"]}""", (await node.ReadAsync("""{"type": "Names"}""")).Text);
    }

    [Fact]
    public async Task A_stricter_size_limit_of_the_routes_holds()
    {
        await using ShopNode node = await ShopNode.StartAsync(
            static builder => builder.AddStateMachine<Shop>(),
            static app => app.MapReplicatedStateCalls().WithMetadata(new Microsoft.AspNetCore.Mvc.RequestSizeLimitAttribute(100)));

        Assert.Equal(HttpStatusCode.OK, (await node.ReadAsync(Read.PadRight(100))).Status);
        Answer refused = await node.ReadAsync(Read.PadRight(101));
        Assert.Equal("The body is larger than 100 bytes, which is what the route allows.", refused["detail"].GetString());
    }

    [Fact]
    public async Task Type_and_payload_may_have_any_letter_case()
    {
        await using ShopNode node = await ShopNode.StartAsync();

        await node.ApplyAsync("""{"Type": "Receive", "Payload": {"Article": "ink", "Count": 5}}""");

        Assert.Equal("""{"result":5}""", (await node.ReadAsync("""{"Type": "Stock", "PAYLOAD": {"article": "ink"}}""")).Text);
        Assert.Equal("The body has 'type' twice.", (await node.ApplyAsync("""{"type": "Break", "Type": "Fill"}"""))["detail"].GetString());
    }

    [Fact]
    public async Task The_peer_port_answers_no_HTTP_call()
    {
        await using ShopNode node = await ShopNode.StartAsync();
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://127.0.0.1:{node.PeerPort}/consensus/read")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new StringContent(Read, Encoding.UTF8, "application/json"),
        };
        request.Headers.Host = node.AddressOf("/").Authority; // the caller chooses this header, so the port check must not rely on it
        using HttpResponseMessage answer = await http.SendAsync(request);

        Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await node.ReadAsync(Read)).Status);
    }

    [Fact]
    public async Task The_routes_use_the_given_prefix_and_the_applications_authorization()
    {
        await using ShopNode node = await ShopNode.StartAsync(
            static builder => builder.AddStateMachine<Shop>(),
            static app => app.MapReplicatedStateCalls("/shop").RequireAuthorization(),
            static builder =>
            {
                builder.Services.AddAuthentication("word").AddScheme<AuthenticationSchemeOptions, PasswordHandler>("word", null);
                builder.Services.AddAuthorization();
            });

        Assert.Equal(HttpStatusCode.Unauthorized, (await node.PostAsync("/shop/read", Read)).Status);
        Assert.Equal(HttpStatusCode.OK, (await node.PostAsync("/shop/read", Read, ("Authorization", "friend"))).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await node.PostAsync("/consensus/read", Read, ("Authorization", "friend"))).Status);
    }

    [Fact]
    public async Task With_several_machines_a_call_must_name_one()
    {
        await using ShopNode node = await ShopNode.StartAsync(
            static builder => builder.AddStateMachine<Shop>("north").AddStateMachine<Shop>("south"),
            static app => app.MapReplicatedStateCalls());
        await node.PostAsync("/consensus/apply?machine=north", """{"type": "Receive", "payload": {"article": "ink", "count": 5}}""");

        Assert.Equal("""{"result":5}""", (await node.ReadAsync(Read, "?machine=north")).Text);
        Assert.Equal("""{"result":0}""", (await node.ReadAsync(Read, "?machine=south")).Text);
        Answer unnamed = await node.ReadAsync(Read);
        Answer unknown = await node.ReadAsync(Read, "?machine=nroth");
        Assert.Equal((HttpStatusCode.NotFound, "CONSENSUS_UNKNOWN_MACHINE"), (unnamed.Status, unnamed["code"].GetString()));
        Assert.Equal("This node hosts 2 machines: name one by ?machine=, of 'north', 'south'.", unnamed["error"].GetString());
        Assert.Equal((HttpStatusCode.NotFound, "CONSENSUS_UNKNOWN_MACHINE"), (unknown.Status, unknown["code"].GetString()));
        Assert.Equal(
            "This node hosts no machine named 'nroth' (did you mean 'north'?); there are: 'north', 'south'.", unknown["error"].GetString());
    }

    [Theory]
    [InlineData("/consensus/apply", """{"type": "Receive", "payload": {"article": "ink", "count": 5}}""", true)]
    [InlineData("/consensus/read", Read, false)]
    [InlineData("/consensus/cluster/nodes", """{"node_id": "n9", "address": "127.0.0.1", "port": 1}""", true)]
    public async Task A_request_that_the_hosts_timeout_cancels_is_no_success(string route, string body, bool isAmbiguous)
    {
        (HttpStatusCode status, JsonNode answer) = await AskLeaderlessNodeAsync(
            static app => app.UseRequestTimeouts(), HttpMethod.Post, route, new StringContent(body, Encoding.UTF8, "application/json"));

        Assert.Equal(HttpStatusCode.GatewayTimeout, status);
        Assert.Equal(isAmbiguous, (bool)answer["ambiguous"]!);
    }

    [Theory]
    [InlineData("/consensus/leader")]
    [InlineData("/consensus/health/detailed")]
    public async Task A_request_that_is_cancelled_when_its_report_is_ready_gets_only_that_report(string route)
    {
        (HttpStatusCode status, JsonNode answer) = await AskLeaderlessNodeAsync(
            static app => app.Use(static (context, next) =>
            {
                context.RequestAborted = new CancellationToken(canceled: true);
                return next(context);
            }),
            HttpMethod.Get,
            route);

        Assert.Contains(status, (HttpStatusCode[])[HttpStatusCode.OK, HttpStatusCode.ServiceUnavailable]);
        Assert.Null(answer["ambiguous"]);
    }

    private static async Task<(HttpStatusCode Status, JsonNode Answer)> AskLeaderlessNodeAsync(
        Action<WebApplication> addMiddleware, HttpMethod method, string route, HttpContent? body = null)
    {
        // The other founder never starts, so there is no leader.
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddRequestTimeouts(static options => options.DefaultPolicy = new() { Timeout = TimeSpan.FromMilliseconds(300) });
        (int http, DirectoryInfo data) = (Ports.Take(), Directory.CreateTempSubdirectory("timeout-"));
        builder.AddReplicatedState(consensus =>
        {
            (consensus.NodeId, consensus.HttpPort, consensus.Storage.Path, consensus.Storage.LowSpace) = ("n1", http, data.FullName, 0);
            foreach (string name in (string[])["n1", "n2"])
                consensus.Peers.Add(new PeerEntry { Id = name, Address = "127.0.0.1", Port = Ports.Take() });
        }).AddStateMachine<Shop>();
        await using WebApplication app = builder.Build();
        addMiddleware(app);
        app.MapReplicatedState();
        app.MapReplicatedStateCalls();
        await app.StartAsync();
        using var client = new HttpClient();
        using var request = new HttpRequestMessage(method, $"http://127.0.0.1:{http}{route}") { Content = body };
        using HttpResponseMessage answer = await client.SendAsync(request);
        string json = await answer.Content.ReadAsStringAsync();
        await app.StopAsync();
        data.Delete(recursive: true);
        return (answer.StatusCode, JsonNode.Parse(json)!);
    }

    /// <summary>Accepts requests with the right password.</summary>
    private sealed class PasswordHandler(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logger, UrlEncoder encoder)
        : AuthenticationHandler<AuthenticationSchemeOptions>(options, logger, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync() => Task.FromResult(Request.Headers.Authorization == "friend"
            ? AuthenticateResult.Success(new AuthenticationTicket(new ClaimsPrincipal(new ClaimsIdentity([], "word")), "word"))
            : AuthenticateResult.NoResult());
    }
}
