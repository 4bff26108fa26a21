using System.Net.Http.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using BankSample;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Playwright;
using ReplicatedState.AspNetCore;
using ReplicatedState.Client;
using static Microsoft.Playwright.Assertions;

namespace ReplicatedState.Integration.Nodes;

/// <summary>The dashboard in a browser. With <c>UPDATE_DASHBOARD_PICTURE=1</c>, the first test writes <c>docs/dashboard.png</c>.</summary>
public sealed class DashboardTests(DashboardBrowser browser) : IClassFixture<DashboardBrowser>, IDisposable
{
    private const string Markup = "<img src=x> & \"#ü\"";
    private const string ViewerKey = "the-key-of-the-viewer";
    private const string OperatorKey = "the-key-of-the-operator";
    private static readonly bool UpdatesPicture = Environment.GetEnvironmentVariable("UPDATE_DASHBOARD_PICTURE") == "1";
    private readonly string _data = Directory.CreateTempSubdirectory("dashboard-").FullName;

    [Fact]
    public async Task A_followers_page_agrees_with_the_REST_answers_while_the_leader_is_killed_and_returns()
    {
        IPage page = await browser.NewPageAsync();
        await using var trio = new BankTrio();
        await trio.StartAllAsync();
        int leader = await trio.LeaderAsync();
        int own = (leader + 1) % 3;
        await page.GotoAsync($"http://127.0.0.1:{trio.HttpPortOf(own)}/consensus/ui");
        await AgreesAsync(page, connected: 3);

        await using ReplicatedStateClient client = trio.Connect();
        IBankClient bank = BankTrio.BankOf(client);
        (Guid ada, Guid bob) = ((await bank.OpenAsync("Ada", 1_000_000_000)).Number, (await bank.OpenAsync("Bob", 1)).Number);
        await Assert.ThrowsAsync<CommandRejectedException>(() => PayAsync(-1));
        await Expect(page.Locator("#commands td")).ToHaveTextAsync(["Open", "2", "0", "0", "Transfer", "0", "1", "0"]);
        await Expect(page.Locator("#log b").Last).ToHaveTextAsync("Transfer");

        trio.Process(leader).Kill();
        await Expect(page.Locator("#leader")).ToHaveTextAsync(new Regex($"^n[^{leader + 1}]$"));
        await PayAsync(1);
        await AgreesAsync(page, connected: 2);
        await Expect(page.Locator("#quorum")).ToHaveTextAsync("At risk");
        await Expect(page.Locator("#events")).ToContainTextAsync($"n{leader + 1} is unreachable");
        await DashboardBrowser.PictureAsync(page, "member-down");
        await RestartAsync(trio, leader);
        await AgreesAsync(page, connected: 3);
        await Expect(page.Locator("#topology g", new() { HasText = "lag 0" })).ToHaveCountAsync(2);

        // Only the leader answers these calls, so the page's node must be a follower to show that it asks the others.
        if (await trio.LeaderAsync() == own)
            await Expect(await page.APIRequest.PostAsync(new Uri(new Uri(page.Url), "../leader/stepdown").AbsoluteUri)).ToBeOKAsync();
        Task looked = ShowsLoadAsync(page);
        while (!looked.IsCompleted)
            await Task.WhenAll([Task.Delay(25), .. Enumerable.Range(0, UpdatesPicture ? 128 : 2).Select(_ => PayAsync(1))]);
        await looked;
        await TransfersByKeyboardAsync(page);
        await AgreesAsync(page, connected: 3);

        trio.Process(own).Kill();
        await Expect(page.Locator("#alarm")).ToContainTextAsync($"n{own + 1} doesn't answer");
        await Expect(page.Locator("#alarm a", new() { HasText = $"n{leader + 1}" }))
            .ToHaveAttributeAsync("href", $"http://127.0.0.1:{trio.HttpPortOf(leader)}/consensus/ui/");
        await Expect(page.Locator("#snapshot")).ToBeDisabledAsync();
        await DashboardBrowser.PictureAsync(page, "own-node-down");
        await RestartAsync(trio, own);
        await AgreesAsync(page, connected: 3);
        await Expect(page.Locator("#alarm")).ToBeHiddenAsync();
        Assert.Empty(browser.Errors);

        Task PayAsync(long amount) => bank.TransferAsync(new Transfer(Guid.NewGuid(), ada, bob, amount)).AsTask();
    }

    [Fact]
    public async Task A_node_without_the_keys_for_a_token_says_so_and_takes_an_API_key_instead()
    {
        IPage page = await browser.NewPageAsync();
        await using WebApplication app = await StartProtectedAsync(issuer: $"http://127.0.0.1:{Ports.Take()}");
        await page.GotoAsync($"{app.Urls.Single()}/admin/raft/ui");

        await SignInAsync(page, "eyJhbGciOiJSUzI1NiJ9.e30.c2ln");
        await Expect(page.Locator("#sign-in-error")).ToContainTextAsync("can't read the keys for tokens");
        await SignInAsync(page, OperatorKey);

        await Expect(page.Locator("#source")).ToContainTextAsync("signed in as ada");
    }

    [Fact]
    public async Task Under_another_prefix_a_viewer_sees_an_operator_acts_and_names_with_markup_stay_text()
    {
        IPage page = await browser.NewPageAsync();
        await using WebApplication app = await StartProtectedAsync();
        string prefix = $"{app.Urls.Single()}/admin/raft/";
        IResponse? response = await page.GotoAsync($"{prefix}ui");
        Assert.StartsWith("default-src 'none'", response!.Headers["content-security-policy"], StringComparison.Ordinal);

        await SignInAsync(page, "an unknown key €");
        await Expect(page.Locator("#sign-in-error")).ToContainTextAsync("doesn't know the API key");
        await DashboardBrowser.PictureAsync(page, "sign-in");
        await SignInAsync(page, $" {ViewerKey} ");
        await page.SelectOptionAsync("#group", Markup);
        await Expect(page.Locator("#refusal")).ToHaveTextAsync($"'{Markup}' has the role viewer; this needs operator.");
        await Expect(page.Locator("#snapshot")).ToBeDisabledAsync();
        await Expect(page.Locator("#source")).ToContainTextAsync(Markup);
        await Expect(page.Locator("img[src=x]")).ToHaveCountAsync(0);
        await DashboardBrowser.PictureAsync(page, "viewer");

        await page.ClickAsync("#sign-out");
        await SignInAsync(page, $"Bearer {OperatorKey}");
        await Expect(page.Locator("#group")).ToHaveValueAsync(Markup);
        await Expect(page.Locator("#members .badge")).ToHaveTextAsync("healthy");
        await page.ClickAsync("#snapshot");
        await Expect(page.Locator("#outcome")).ToContainTextAsync("node-1 has a snapshot at");
        await Expect(page.Locator("#log-range")).ToContainTextAsync("Snapshot at");
        await page.GotoAsync($"{prefix}ui/#group=missing");
        await Expect(page.Locator("#alarm")).ToContainTextAsync(Markup);

        Assert.All(browser.Requests, url => Assert.StartsWith(prefix, url, StringComparison.Ordinal));
        Assert.DoesNotContain(browser.Requests, static url => url.Contains("key", StringComparison.Ordinal));
        Assert.Empty(browser.Errors);
        await app.StopAsync();
    }

    [Fact]
    public async Task An_outcome_outlasts_a_reconnection_and_a_redirect_to_a_login_is_not_taken_for_a_dead_node()
    {
        IPage page = await browser.NewPageAsync();
        await using WebApplication app = await StartProtectedAsync();
        await page.GotoAsync($"{app.Urls.Single()}/admin/raft/ui");
        await SignInAsync(page, OperatorKey);
        await Expect(page.Locator("#members .badge")).ToHaveTextAsync("healthy");
        await page.ClickAsync("#snapshot");
        await Expect(page.Locator("#outcome")).ToContainTextAsync("has a snapshot at");
        await page.RouteAsync(
            new Regex("/stream"),
            static route => route.FulfillAsync(new() { Status = 302, Headers = [KeyValuePair.Create("Location", "/admin/raft/ui/")] }));

        await page.SelectOptionAsync("#group", Markup);

        await Expect(page.Locator("#alarm")).ToContainTextAsync("The sign-in has ended");
        await Expect(page.Locator("#outcome")).ToHaveTextAsync(new Regex("^[a-z-]+: node-1 has a snapshot at"));
        Assert.Equal("[5,null]", await page.EvaluateAsync<string>("""
            import('./model.js').then(({ ratesBetween }) => JSON.stringify(['n1', 'n2'].map(leader => ratesBetween(...[1, 2].map(at => ({
              group: 'g', cluster: { leader }, figures: [{ id: 'n1', uptime_ms: at * 1000, replicas: [{ group: 'g', calls: at * 5 }] }],
            }))).perSecond)))
            """));
        await app.StopAsync();
    }

    public void Dispose() => Directory.Delete(_data, recursive: true);

    private static async Task AgreesAsync(IPage page, int connected)
    {
        using var http = new HttpClient();
        string[] told = [], shown = [];
        await Eventually.HoldsAsync(
            "the page to agree with the status",
            async () =>
            {
                JsonNode cluster = (await http.GetFromJsonAsync<JsonNode>(new Uri(new Uri(page.Url), "../status")))!["cluster"]!;
                JsonArray nodes = cluster["nodes"]!.AsArray();
                told =
                [
                    "Live", $"{cluster["leader"]}", $"Term {cluster["term"]}", $"{cluster["active_nodes"]} of 3",
                    $"{(long)cluster["commit_index"]!:N0}",
                    .. nodes.Select(static node => $"{node!["status"]}" == "active" ? $"{node["role"]}" : "unreachable"),
                    .. nodes.Select(node => $"{node!["status"]}" == "active" ? $"{(long)cluster["last_applied"]!:N0}" : "–"),
                ];
                shown = [.. await page.Locator("#connection, #leader, #term, #connected, #commit, #topology .role, [data-label=Applied]")
                    .AllTextContentsAsync()];
                return (int)cluster["active_nodes"]! == connected && told.SequenceEqual(shown);
            },
            () => $"status: {string.Join(" | ", told)}\npage: {string.Join(" | ", shown)}");
    }

    private static async Task ShowsLoadAsync(IPage page)
    {
        await Expect(page.Locator("#throughput")).ToHaveTextAsync(new Regex("^[1-9]"));
        await Expect(page.Locator("#latency")).ToContainTextAsync("ms");
        if (UpdatesPicture)
        {
            await Task.Delay(TimeSpan.FromSeconds(10)); // lets the nodes compile their code
            await page.ReloadAsync();
            await Task.Delay(TimeSpan.FromSeconds(28)); // fills the charts
            string picture = await DashboardBrowser.PictureAsync(page, "readme");
            File.Copy(picture, Path.Combine(Build.RepositoryRoot, "docs", "dashboard.png"), overwrite: true);
        }

        var backgrounds = new HashSet<string>();
        foreach (ColorScheme scheme in (ColorScheme[])[ColorScheme.Dark, ColorScheme.Light])
        {
            await page.EmulateMediaAsync(new() { ColorScheme = scheme });
            Assert.True(backgrounds.Add(await page.EvaluateAsync<string>("getComputedStyle(document.body).backgroundColor")));
            foreach (int width in (int[])[400, 1600])
            {
                await page.SetViewportSizeAsync(width, 1000);
                await DashboardBrowser.PictureAsync(page, $"{scheme}-{width}");
                Assert.Equal(width, await page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
            }
        }
    }

    private static async Task TransfersByKeyboardAsync(IPage page)
    {
        await Expect(page.Locator("#transfer")).ToBeEnabledAsync();
        foreach (string control in (string[])["#group", "#successor", "#transfer"])
        {
            await page.Keyboard.PressAsync("Tab");
            await Expect(page.Locator(control)).ToBeFocusedAsync();
        }

        await page.Keyboard.PressAsync("Enter");
        string target = (await page.InnerTextAsync("#question")).Split(' ')[1];
        await page.Keyboard.PressAsync("Tab");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator("#outcome")).ToContainTextAsync($"{target} was elected");
        await Expect(page.Locator("#leader")).ToHaveTextAsync(target);
        await Expect(page.Locator("#transfer")).ToBeFocusedAsync();
    }

    private static async Task RestartAsync(BankTrio trio, int node)
    {
        await trio.Process(node).DisposeAsync();
        trio.Start(node);
        await trio.ReadyAsync(node);
    }

    private static async Task SignInAsync(IPage page, string key)
    {
        await Expect(page.Locator("#credential")).ToBeFocusedAsync();
        await page.Keyboard.InsertTextAsync(key);
        await page.Keyboard.PressAsync("Enter");
    }

    private async Task<WebApplication> StartProtectedAsync(string? issuer = null)
    {
        (int peerPort, int httpPort) = (Ports.Take(), Ports.Take());
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.AddReplicatedState(consensus =>
        {
            (consensus.BindPort, consensus.HttpPort, consensus.Storage.Path) = (peerPort, httpPort, _data);
            AdminApiSection api = consensus.AdminApi;
            (api.PathPrefix, api.EnableAuth, api.ApiKey) = ("/admin/raft", true, "the-key-of-the-administrator");
            if (issuer is not null)
                (api.JwtAuthority, api.JwtAudience) = (issuer, "bank");
            api.Users.Add(new UserEntry { Name = Markup, Role = "viewer", ApiKey = ViewerKey });
            api.Users.Add(new UserEntry { Name = "ada", Role = "operator", ApiKey = OperatorKey });
        }).AddStateMachine<KeyValueSample.KeyValueStore>().AddStateMachine<Bank>(Markup);
        WebApplication app = builder.Build();
        app.MapReplicatedState();
        await app.StartAsync();
        return app;
    }
}
