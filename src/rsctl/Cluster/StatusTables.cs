using System.Text.Json.Nodes;
using ReplicatedState.Cli.Connection;
using ReplicatedState.Cli.Output;

namespace ReplicatedState.Cli.Cluster;

/// <summary>Prints the result of <c>rsctl status</c> for people.</summary>
internal static class StatusTables
{
    private static readonly string[] GroupTroubles = ["halted", "quarantine", "clock_alarm", "snapshot_trouble", "encoding_difference"];

    public static void Write(JsonObject status, TextWriter to)
    {
        JsonNode? cluster = status["cluster"];
        to.WriteLine(Printer.Plain(
            $"Cluster '{cluster.Text("id")}' ({cluster?["guid"] ?? "not formed"}), as '{status["stats"].Text("node_id")}' knows it"));
        to.WriteLine();
        Members(status).Write(to);
        to.WriteLine();
        Groups(status).Write(to);
        string[] notes = [.. Notes(status).Where(static note => note.Text.Length > 0).Select(static note => $"{note.About}: {note.Text}")];
        if (notes.Length > 0)
            to.WriteLine();
        foreach (string note in notes.Distinct())
            to.WriteLine(Printer.Plain(note));
    }

    private static Table Members(JsonObject status)
    {
        var table = new Table("NODE", "ADDRESS", "ROLE", "STATUS", "READY", "APPLIED", "DISK", "RELEASE");
        foreach (JsonNode member in status["cluster"].Items("nodes"))
        {
            JsonNode? asked = status.Items("endpoints").FirstOrDefault(own => own["stats"].Text("raft_id") == member.Text("raft_id"));
            JsonNode? stats = asked?["stats"];
            table.Add(
                member["id"],
                member["address"],
                member["role"],
                member["status"],
                asked is null ? null : YesOrNo(asked.Flag("ready")),
                stats?["last_applied"],
                stats is null ? null : Printer.Size(stats.Number("log_bytes") + stats.Number("snapshot_bytes")),
                stats.Text("version").Split('+')[0]);
        }

        return table;
    }

    private static Table Groups(JsonObject status)
    {
        var table = new Table("GROUP", "LEADER", "QUORUM", "TERM", "COMMIT", "APPLIED", "SNAPSHOT");
        foreach (JsonNode group in status.Items("groups"))
            table.Add(
                group["name"],
                group["leader_id"],
                YesOrNo(group.Flag("has_quorum")),
                group["term"],
                group["commit_index"],
                group["last_applied"],
                group["snapshot_index"]);
        return table;
    }

    /// <summary>Advice for a replaced node must not seem to be for the member that has its name.</summary>
    private static string NameOf(JsonNode endpoint, JsonObject status)
    {
        if (endpoint["stats"] is not { } stats)
            return "endpoint";
        JsonNode[] named = [.. status["cluster"].Items("nodes").Where(member => member.Text("id") == stats.Text("node_id"))];
        return named.Length == 0 || named.Any(member => member.Text("raft_id") == stats.Text("raft_id"))
            ? stats.Text("node_id")
            : $"{endpoint["endpoint"]} (not the member {stats.Text("node_id")})";
    }

    /// <summary>A removed node's own records show it as leaving for ever.</summary>
    private static bool KnowsOfRemoval(JsonNode member, JsonObject status) =>
        status["stats"].Text("raft_id") == member.Text("raft_id") && status["stats"].Text("wait_reason").Length > 0;

    private static IEnumerable<(string About, string Text)> Notes(JsonObject status)
    {
        foreach (JsonNode endpoint in status.Items("endpoints"))
        {
            string name = NameOf(endpoint, status);
            yield return (name, endpoint.Text("error"));
            yield return (name, endpoint.Text("warning"));
            if (endpoint.Text("cluster_guid") is { Length: > 0 } guid && guid != status["cluster"].Text("guid"))
                yield return (name, $"{endpoint["endpoint"]} belongs to another cluster, {guid}.");

            // A broken link between two followers shows nowhere else, and costs the quorum when the leader stops.
            foreach (JsonNode other in endpoint.Items("disconnected").Where(other => IsActive(status, other.Text("id"))))
                yield return (name, $"It isn't connected to {other.Text("id")}. {other.Text("trouble")}".Trim());
        }

        foreach (JsonNode member in status["cluster"].Items("nodes"))
        {
            yield return (member.Text("id"), member.Text("trouble"));
            if (member.Text("standing") == "leaving" && !KnowsOfRemoval(member, status))
                yield return (member.Text("id"), "Its removal hasn't ended. The quorum may need it until then.");
        }

        foreach (JsonNode group in status.Items("groups"))
        {
            foreach (string trouble in GroupTroubles)
                yield return (status["stats"].Text("node_id"), group.Text(trouble));
            foreach (JsonNode peer in group.Items("replication"))
            {
                if (!peer.Flag("recently_active") && IsActive(status, peer.Text("peer_id")))
                    yield return (peer.Text("peer_id"), "It is connected, but doesn't answer its leader.");
                if (!HasGivenReason(status, peer.Text("peer_id")))
                    yield return (peer.Text("peer_id"), $"{peer.Text("refusal")} {peer.Text("distrust")}".Trim());
            }
        }
    }

    private static bool IsActive(JsonObject status, string node) =>
        status["cluster"].Items("nodes").Any(member => member.Text("id") == node && member.Text("status") == "active");

    private static bool HasGivenReason(JsonObject status, string node) => status.Items("endpoints")
        .Any(endpoint => endpoint["stats"].Text("node_id") == node && endpoint["error"] is not null);

    private static string YesOrNo(bool value) => value ? "yes" : "no";
}
