using System.Net.Http.Json;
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

        await LoggedAsync("""anonymous at 127.0.0.1: POST /consensus/nodes/remove?force=true {"node_id":"n\n9"} was refused""");
        await LoggedAsync("RemoveMember(n 9) ended as Refused: The cluster has no member 'n 9'.");
        await LoggedAsync("TakeSnapshot() ended as Done");

        Task LoggedAsync(string text) => node.HoldsAsync(text, () => Task.FromResult(node.Log.Messages.Any(line => line.Contains(text))));
    }
}
