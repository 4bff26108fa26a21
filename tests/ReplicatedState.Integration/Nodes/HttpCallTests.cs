using System.Net;
using System.Text;
using System.Text.Json;

namespace ReplicatedState.Integration.Nodes;

/// <summary>Three real nodes, called in JSON by their HTTP addresses only.</summary>
public sealed class HttpCallTests
{
    [Fact]
    public async Task Every_node_accepts_commands_and_session_queries_in_JSON()
    {
        await using var nodes = new BankTrio();
        await nodes.StartAllAsync();
        int leader = await nodes.LeaderAsync();
        int follower = (leader + 1) % 3;
        using var http = new HttpClient();

        string ada = await OpenAsync(leader, "ada", 100);
        string bob = await OpenAsync(follower, "bob", 50);
        string transfer = $$$"""{"type": "Transfer", "payload": {"transfer": {"id": "{{{Guid.NewGuid()}}}", "from": "{{{ada}}}", "to": "{{{bob}}}", "amount": 30} } }""";
        (JsonElement first, string seen) = await PostAsync(follower, "apply", transfer, ("Idempotency-Key", "once"));
        (JsonElement again, _) = await PostAsync(leader, "apply", transfer, ("Idempotency-Key", "once"));

        Assert.Equal(70, first.GetProperty("result").GetProperty("fromBalance").GetInt64());
        Assert.Equal(first.GetProperty("result").GetRawText(), again.GetProperty("result").GetRawText());
        Assert.True(first.GetProperty("index").GetUInt64() > 0 && first.GetProperty("term").GetUInt64() > 0);
        string balance = $$$"""{"type": "balance", "payload": {"account": "{{{bob}}}"}}""";
        for (int node = 0; node < 3; node++)
        {
            foreach (string route in (string[])["read", "read?consistency=lease", "read?consistency=session"])
                Assert.Equal(80, (await PostAsync(node, route, balance, ("X-Session-Token", seen))).Body.GetProperty("result").GetInt64());
        }

        // The bank's own route: a repeated transfer is the same one, and a rejection is no failure of the server.
        var id = Guid.NewGuid();
        (HttpStatusCode Status, string Body) paid = await TransferAsync(leader, id, 5);
        Assert.Equal(HttpStatusCode.OK, paid.Status);
        Assert.Equal(paid, await TransferAsync(follower, id, 5));
        Assert.Equal(HttpStatusCode.BadRequest, (await TransferAsync(leader, Guid.Empty, 5)).Status);
        Assert.Contains("insufficient_funds", (await TransferAsync(leader, Guid.NewGuid(), 500)).Body, StringComparison.Ordinal);

        async Task<(HttpStatusCode Status, string Body)> TransferAsync(int node, Guid number, long amount)
        {
            using var body = new StringContent(
                $$"""{"id": "{{number}}", "from": "{{ada}}", "to": "{{bob}}", "amount": {{amount}}}""", Encoding.UTF8, "application/json");
            using HttpResponseMessage answer = await http.PostAsync($"http://127.0.0.1:{nodes.HttpPortOf(node)}/transfer", body);
            return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
        }

        async Task<string> OpenAsync(int node, string owner, long deposit)
        {
            (JsonElement opened, _) = await PostAsync(
                node, "apply", $$$"""{"type": "Open", "payload": {"owner": "{{{owner}}}", "deposit": {{{deposit}}}}}""");
            return opened.GetProperty("result").GetProperty("number").GetString()!;
        }

        async Task<(JsonElement Body, string Session)> PostAsync(
            int node, string route, string body, params (string Name, string Value)[] headers)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"http://127.0.0.1:{nodes.HttpPortOf(node)}/consensus/{route}")
            {
                Content = new StringContent(body, Encoding.UTF8, "application/json")
            };
            foreach ((string name, string value) in headers)
                request.Headers.Add(name, value);
            using HttpResponseMessage answer = await http.SendAsync(request);
            string text = await answer.Content.ReadAsStringAsync();
            Assert.True(answer.StatusCode == HttpStatusCode.OK, $"{text}{nodes.Outputs}");
            return (JsonElement.Parse(text), answer.Headers.GetValues("X-Session-Token").Single());
        }
    }
}
