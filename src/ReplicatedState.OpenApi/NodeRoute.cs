using ReplicatedState.AspNetCore;
using ReplicatedState.AspNetCore.Administration;
using ReplicatedState.AspNetCore.Health;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Runtime.Administration;

namespace ReplicatedState.OpenApi;

/// <summary>A route of a node, as the document describes it.</summary>
/// <param name="Method">The HTTP method in lower case.</param>
/// <param name="Path">The path behind the prefix.</param>
/// <param name="Result">The type of a successful answer in JSON; null if it has none, or one for each call.</param>
/// <param name="Summary">What it does.</param>
/// <param name="Body">The JSON schema of the request's body; null if it has none.</param>
/// <param name="Status">The status of a successful answer.</param>
internal sealed record NodeRoute(string Method, string Path, Type? Result, string Summary, string? Body = null, string Status = "200")
{
    private const string NodeBody = """{"type":"object","required":["node_id"],"properties":{"node_id":{"type":"string"}}}""";

    private const string AdditionBody = """
        {"type":"object","required":["node_id","address","port"],"properties":{
        "node_id":{"type":"string"},"address":{"type":"string"},"port":{"type":"integer"},"as_learner":{"type":"boolean"}}}
        """;

    private const string TransferBody =
        """{"type":"object","required":["target_node_id"],"properties":{"target_node_id":{"type":"string"}}}""";

    private const string VersionBody = """{"type":"object","required":["version"],"properties":{"version":{"type":"integer"}}}""";

    private const string LevelBody = """{"type":"object","properties":{"level":{"type":"integer"}}}""";

    /// <summary>The names of its optional parameters in the URL.</summary>
    public IReadOnlyList<string> Query { get; init; } = [];

    /// <summary>The content type of an answer that isn't JSON.</summary>
    public string? ContentType { get; init; }

    /// <summary>A further answer that isn't a refusal, and so has a body of its own.</summary>
    public (string Status, string Description, Type Result)? Other =>
        Result == typeof(HealthReport) || Result == typeof(ConsensusHealth) ? ("503", "The check has failed", Result)
        : Query.Contains("wait") ? ("202", "Begun, with wait=false", typeof(ChangeReport))
        : null;

    /// <summary>All routes but those for commands and queries.</summary>
    public static IReadOnlyList<NodeRoute> All { get; } =
    [
        new("get", "/health", typeof(HealthReport), "Whether the node can take calls"),
        new("get", "/health/ready", typeof(HealthReport), "Whether the node can take calls"),
        new("get", "/health/live", typeof(HealthReport), "Whether the process is sound"),
        new("get", "/health/detailed", typeof(ConsensusHealth), "Every check of the node"),
        new("get", "/status", typeof(StatusReport), "The node, its statistics and its groups") { Query = ["state_hash"] },
        new("get", "/metrics", null, "The metrics, for Prometheus") { ContentType = "text/plain" },
        new("get", "/events", null, "The events that the node sees, as server-sent events") { ContentType = "text/event-stream" },
        new("get", "/cluster/nodes", typeof(NodeListReport), "The members") { Query = ["group"] },
        new("get", "/nodes", typeof(NodeListReport), "The members") { Query = ["group"] },
        new("get", "/cluster/nodes/{id}", typeof(NodeInfo), "One member"),
        new("get", "/cluster/changes/{id}", typeof(ChangeReport), "How a change ended whose caller didn't wait"),
        new("get", "/cluster/status", typeof(ClusterStatusReport), "The members in figures") { Query = ["group"] },
        new("get", "/cluster/quorum", typeof(QuorumReport), "The voters, and how many can be lost") { Query = ["group"] },
        new("get", "/leader", typeof(LeadershipInfo), "The leader") { Query = ["group"] },
        new("post", "/cluster/nodes", typeof(NodeChangeReport), "Adds a node", AdditionBody, "201") { Query = ["wait", "timeout"] },
        new("post", "/nodes/add", typeof(NodeChangeReport), "Adds a node", AdditionBody, "201") { Query = ["wait", "timeout"] },
        new("delete", "/cluster/nodes/{id}", typeof(NodeRemovalReport), "Removes a node") { Query = ["force", "timeout"] },
        new("post", "/nodes/remove", typeof(NodeRemovalReport), "Removes a node", NodeBody) { Query = ["force", "timeout"] },
        new("post", "/cluster/nodes/{id}/promote", typeof(NodeChangeReport), "Makes a learner a voter") { Query = ["timeout"] },
        new("post", "/cluster/nodes/{id}/readmit", typeof(NodeChangeReport), "Readmits a node whose data was lost") { Query = ["timeout"] },
        new("post", "/leader/transfer", typeof(TransferReport), "Transfers leadership to a node", TransferBody)
        {
            Query = ["group", "timeout"],
        },
        new("post", "/leadership/transfer", typeof(TransferReport), "Transfers leadership to a node", TransferBody)
        {
            Query = ["group", "timeout"],
        },
        new("post", "/leader/stepdown", typeof(TransferReport), "Transfers leadership to the closest voter")
        {
            Query = ["group", "timeout"],
        },
        new("post", "/leadership/stepdown", typeof(TransferReport), "Transfers leadership to the closest voter")
        {
            Query = ["group", "timeout"],
        },
        new("post", "/snapshot", typeof(SnapshotReport), "Writes a snapshot on the asked node") { Query = ["group", "timeout"] },
        new("post", "/cluster/nodes/{id}/drain", typeof(DrainReport), "Makes the asked node give up its leaderships, and not ready")
        {
            Query = ["timeout"],
        },
        new("post", "/cluster/nodes/{id}/undrain", typeof(DrainReport), "Ends the drain of the asked node"),
        new("get", "/upgrade", typeof(UpgradeReport), "The versions in effect, and those that the members have"),
        new("post", "/upgrade/version", typeof(ActivationReport), "Puts a machine version into effect", VersionBody)
        {
            Query = ["group", "timeout"],
        },
        new("post", "/upgrade/level", typeof(ActivationReport), "Puts a behaviour level into effect", LevelBody) { Query = ["timeout"] },
        new("post", "/compare", typeof(ComparisonReport), "Compares the states of all replicas") { Query = ["group", "timeout"] },
        new("post", "/backup", null, "A backup of all groups")
        {
            Query = ["log", "allow_stale", "timeout"],
            ContentType = "application/octet-stream",
        },
        new("get", "/log", typeof(LogPage), "Entries of the asked node's log") { Query = ["group", "from", "limit", "arguments"] },
    ];
}
