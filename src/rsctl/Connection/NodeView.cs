using System.Text.Json.Nodes;

namespace ReplicatedState.Cli.Connection;

/// <summary>What one endpoint answered to <c>GET status</c>, or why it didn't.</summary>
internal sealed record NodeView(NodeClient Client, JsonObject? Status, ToolException? Failure)
{
    public string NodeId => (Status?["stats"]).Text("node_id");

    public string Guid => (Status?["cluster"]).Text("guid");

    public JsonNode[] Members => (Status?["cluster"]).Items("nodes");

    public JsonNode[] Groups => Status.Items("groups");

    /// <summary>Whether the node takes part in a cluster in which every group has a leader that a majority answers.</summary>
    public bool HasQuorum => FollowsRecords && Groups.All(static group => group.Flag("has_quorum"));

    /// <summary>The same for the system group alone, which holds the members and versions.</summary>
    public bool FollowsRecords => Groups.FirstOrDefault().Flag("has_quorum") && Members.Any(member => member.Text("id") == NodeId);

    /// <summary>A removed node's records end before its removal does, and for a moment it still hears its leaders.</summary>
    public bool IsLeaving => Members.Any(member => member.Text("raft_id") == RaftId && member.Text("standing") == "leaving");

    private string RaftId => (Status?["stats"]).Text("raft_id");

    /// <summary>Null for a node of a release that doesn't name it.</summary>
    private long? Epoch => (long?)Status?["cluster"]?["epoch"];

    public bool HasMember(NodeView other) => Members.Any(member => member.Text("raft_id") == other.RaftId);

    /// <summary>Whether this is the member, or an empty node in its place. A node that the member has replaced has its name too.</summary>
    public bool StandsFor(JsonNode member) => NodeId == member.Text("id") && (RaftId == member.Text("raft_id") || Guid.Length == 0);

    /// <summary>Nodes that have missed a forced recovery may still have a quorum among themselves.</summary>
    public bool IsSupersededAmong(IEnumerable<NodeView> views) => views.Any(other => other.Guid == Guid && other.Epoch > Epoch);

    public static async Task<NodeView> AskAsync(NodeClient client, TimeSpan timeout)
    {
        try
        {
            JsonObject status = await client.GetAsync("status", timeout);
            return status["stats"] is JsonObject ? new NodeView(client, status, null) : throw client.NoNode();
        }
        catch (ToolException failure)
        {
            return new NodeView(client, null, failure);
        }
    }

    /// <summary>The view that says most about the cluster: a leader's, if there is one.</summary>
    /// <exception cref="ToolException">No endpoint answered.</exception>
    public static NodeView Best(IReadOnlyList<NodeView> views) =>
        views.Where(view => view.Status is not null && !view.IsSupersededAmong(views))
            .MaxBy(static view => (
                view.HasQuorum,
                view.FollowsRecords,
                !view.IsLeaving,
                view.Status!["stats"].Text("role") == "leader",
                view.Groups.FirstOrDefault().Number("last_applied"), // of the cluster's records, which end at a node's removal
                view.Groups.Length))
        ?? throw new ToolException(
            views.Max(static view => view.Failure!.Code), string.Join(' ', views.Select(static view => view.Failure!.Message).Distinct()));
}
