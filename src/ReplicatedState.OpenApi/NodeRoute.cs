namespace ReplicatedState.OpenApi;

/// <summary>A route of a node, as the document describes it.</summary>
/// <param name="Method">The HTTP method in lower case.</param>
/// <param name="Path">The path behind the prefix.</param>
/// <param name="Summary">What it does.</param>
/// <param name="Body">The JSON schema of the request's body; null if it has none.</param>
/// <param name="Status">The status of a successful answer.</param>
internal sealed record NodeRoute(string Method, string Path, string Summary, string? Body = null, string Status = "200")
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

    /// <summary>All routes but those for commands and queries.</summary>
    public static IReadOnlyList<NodeRoute> All { get; } =
    [
        new("get", "/health", "Whether the node can take calls"),
        new("get", "/health/ready", "Whether the node can take calls"),
        new("get", "/health/live", "Whether the process is sound"),
        new("get", "/health/detailed", "Every check of the node"),
        new("get", "/status", "The node, its statistics and its groups"),
        new("get", "/metrics", "The metrics, for Prometheus") { ContentType = "text/plain" },
        new("get", "/cluster/nodes", "The members"),
        new("get", "/nodes", "The members"),
        new("get", "/cluster/nodes/{id}", "One member"),
        new("get", "/cluster/changes/{id}", "How a change ended whose caller didn't wait"),
        new("get", "/cluster/status", "The members in figures"),
        new("get", "/cluster/quorum", "The voters, and how many can be lost"),
        new("get", "/leader", "The leader"),
        new("post", "/cluster/nodes", "Adds a node", AdditionBody, "201"),
        new("post", "/nodes/add", "Adds a node", AdditionBody, "201"),
        new("delete", "/cluster/nodes/{id}", "Removes a node"),
        new("post", "/nodes/remove", "Removes a node", NodeBody),
        new("post", "/cluster/nodes/{id}/promote", "Makes a learner a voter"),
        new("post", "/cluster/nodes/{id}/readmit", "Readmits a node whose data was lost"),
        new("post", "/leader/transfer", "Transfers leadership to a node", TransferBody),
        new("post", "/leadership/transfer", "Transfers leadership to a node", TransferBody),
        new("post", "/leader/stepdown", "Transfers leadership to the closest voter"),
        new("post", "/leadership/stepdown", "Transfers leadership to the closest voter"),
        new("post", "/snapshot", "Writes a snapshot on the asked node"),
        new("post", "/cluster/nodes/{id}/drain", "Makes the asked node give up its leaderships, and not ready") { Query = ["timeout"] },
        new("post", "/cluster/nodes/{id}/undrain", "Ends the drain of the asked node"),
        new("get", "/upgrade", "The versions in effect, and those that the members have"),
        new("post", "/upgrade/version", "Puts a machine version into effect", VersionBody) { Query = ["group", "timeout"] },
        new("post", "/upgrade/level", "Puts a behaviour level into effect", LevelBody) { Query = ["timeout"] },
        new("post", "/compare", "Compares the states of all replicas") { Query = ["group", "timeout"] },
        new("post", "/backup", "A backup of all groups") { Query = ["allow_stale", "timeout"], ContentType = "application/octet-stream" },
        new("get", "/log", "Entries of the asked node's log") { Query = ["group", "from", "limit", "arguments"] },
    ];
}
