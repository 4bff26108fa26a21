using System.Net;
using System.Net.Http.Json;
using System.Security.Claims;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.AspNetCore.Tests.Observability;

namespace ReplicatedState.AspNetCore.Tests.Security;

public sealed class AuditTests
{
    [Fact]
    public async Task The_audit_names_what_was_asked_on_one_line_and_has_orders_from_code()
    {
        await using var node = new ObservedNode("n1") { Keys = { ["observability.logging.level"] = "error" } };
        await node.StartAsync();
        await node.ReadyAsync();
        using var http = new HttpClient();

        await http.PostAsJsonAsync($"http://{node.HttpAddress}/consensus/nodes/remove?force=true&key=secret", new { node_id = "n\n9" });
        await node.Consensus.SnapshotAsync();
        await http.PostAsync($"http://{node.HttpAddress}/consensus/snapshot?machine=system", content: null);

        await LoggedAsync("""anonymous at 127.0.0.1: POST /consensus/nodes/remove?force=true {"node_id":"n\n9"} was refused""");
        await LoggedAsync("RemoveMember(n 9) ended as Refused: The cluster has no member 'n 9'.");
        await LoggedAsync("TakeSnapshot() ended as Done");
        await LoggedAsync("POST /consensus/snapshot?machine=system");

        Task LoggedAsync(string text) => node.HoldsAsync(text, () => Task.FromResult(node.Log.Messages.Any(line => line.Contains(text))));
    }

    [Fact]
    public async Task A_change_whose_caller_has_left_is_not_recorded_as_a_success_and_names_the_applications_user()
    {
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var node = new ObservedNode("n1")
        {
            AddServices = services => services.AddSingleton<IStartupFilter>(new SignIn("ada\nlovelace", arrived)),
        };
        await node.StartAsync();
        using var http = new HttpClient();

        Task<HttpResponseMessage> addition = http.PostAsJsonAsync(
            $"http://{node.HttpAddress}/consensus/cluster/nodes", new { node_id = "n9", address = "127.0.0.1", port = 1 });
        await arrived.Task;
        http.CancelPendingRequests();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => addition);
        await node.HoldsAsync("the record", () => Task.FromResult(node.Log.Messages.Any(static line =>
            line.Contains("ada lovelace at ") && line.Contains("was refused or failed"))));
    }

    [Fact]
    public void A_user_without_a_name_is_known_by_the_subject_as_the_handlers_for_tokens_rename_it()
    {
        var user = new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.NameIdentifier, "ada")], "oidc"));

        Assert.Equal("ada", CallerAuthentication.ByApplication(user)?.Name);
    }

    [Fact]
    public async Task A_body_that_is_not_in_UTF8_is_refused()
    {
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        using var http = new HttpClient();
        using var body = new ByteArrayContent(Encoding.Latin1.GetBytes("""{"node_id": "büro"}"""));
        body.Headers.ContentType = new("application/json");

        using HttpResponseMessage answer = await http.PostAsync($"http://{node.HttpAddress}/consensus/nodes/remove", body);

        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        Assert.Contains("no Unicode", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    private sealed class SignIn(string name, TaskCompletionSource arrived) : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use((context, route) =>
        {
            context.User = new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, name)], "cookie"));
            arrived.TrySetResult();
            return route(context);
        }));
    }
}
