using System.Text.Json.Nodes;
using ReplicatedState.Cli.Output;

namespace ReplicatedState.Cli.Connection;

/// <summary>Chooses among the endpoints of a cluster.</summary>
/// <remarks>The choice is made by reading statuses, so that a change is sent to one node only, and never twice.</remarks>
internal sealed class ClusterConnection(Uri[] endpoints, Credentials credentials, TimeSpan? timeout, CancellationToken cancellation)
    : IDisposable
{
    private static readonly TimeSpan StatusTimeoutMax = TimeSpan.FromSeconds(10);
    private readonly Dictionary<Uri, NodeClient> _clients = [];

    public TimeSpan Timeout => timeout ?? TimeSpan.FromSeconds(30);

    public TimeSpan SnapshotTimeout => timeout ?? TimeSpan.FromMinutes(5);

    /// <summary>A long timeout for a change must not make the tool wait as long for a node that hangs.</summary>
    public TimeSpan StatusTimeout => Timeout < StatusTimeoutMax ? Timeout : StatusTimeoutMax;

    /// <summary>The first endpoint that has a quorum; if none has, one that answers.</summary>
    /// <param name="avoided">A node that is chosen only if no other one has a quorum.</param>
    public async Task<NodeView> ChooseAsync(string? avoided = null)
    {
        var views = new List<NodeView>();
        foreach (Uri endpoint in endpoints)
        {
            NodeView view = await AskAsync(endpoint);
            if (view is { HasQuorum: true, IsLeaving: false } && view.NodeId != avoided)
                return view;
            views.Add(view);
        }

        NodeView best = NodeView.Best(views);
        if (!best.FollowsRecords)
            Printer.Tell($"No endpoint has a quorum, so what '{best.NodeId}' knows may be out of date.");
        return best;
    }

    /// <summary>Asks all endpoints at once, and optionally the other members at the addresses that they advertise.</summary>
    public async Task<NodeView[]> AskAllAsync(bool withMembers)
    {
        NodeView[] views = await Task.WhenAll(endpoints.Select(AskAsync));
        if (!withMembers || views.All(static view => view.Status is null))
            return views;
        NodeView best = NodeView.Best(views);
        IEnumerable<Uri> others = best.Members
            .Where(member => !views.Any(view => view.StandsFor(member)))
            .Select(member => UrlOf(member, best.Client.Url))
            .OfType<Uri>()
            .Except(endpoints);

        // The address of a member that is down may have been given to a node of another cluster.
        return [.. views, .. (await Task.WhenAll(others.Select(AskAsync))).Select(view => view.Guid.Length == 0 || view.Guid == best.Guid
            ? view
            : new NodeView(view.Client, null, new(ExitCode.Unavailable, $"{view.Client.Name} belongs to another cluster, {view.Guid}.")))];
    }

    /// <summary>One certain member: among the endpoints, or at the address that it advertises.</summary>
    public async Task<NodeView> FindAsync(string name)
    {
        NodeView[] views = await AskAllAsync(withMembers: false);
        NodeView best = NodeView.Best(views);
        JsonNode? member = best.Members.Where(named => named.Text("id") == name).MinBy(static named => named.Text("standing") == "leaving");
        if (views.FirstOrDefault(view => member is null ? view.NodeId == name : view.StandsFor(member)) is { } given)
            return given;
        if (member is null)
            throw new ToolException(ExitCode.Failed, $"The cluster has no member '{name}'.");
        NodeView? found = UrlOf(member, best.Client.Url) is { } url ? await AskAsync(url) : null;
        // Another cluster with the same names may answer there, for example at the other end of a tunnel.
        return found?.NodeId == name && found.Status!["stats"].Text("raft_id") == member.Text("raft_id")
            ? found
            : throw new ToolException(
                found?.Failure?.Code ?? ExitCode.Unavailable,
                $"'{name}' isn't reached at an address that it advertises: name its own --endpoint. {found?.Failure?.Message}".TrimEnd());
    }

    /// <summary>Whether the operator has named a node, which otherwise was found at its advertised address.</summary>
    public bool IsEndpoint(NodeView view) => endpoints.Contains(view.Client.Url);

    /// <summary>Whether a member has answered, or was at least tried at the address that it advertises.</summary>
    public static bool HasAsked(JsonNode member, NodeView[] views) =>
        views.Any(view => view.StandsFor(member))
        || (UrlOf(member, NodeView.Best(views).Client.Url) is { } url && views.Any(view => view.Client.Url == url && view.Status is null));

    /// <summary>Closes all connections. Until then, a name keeps leading to the node whose status was read.</summary>
    public void Disconnect()
    {
        foreach (NodeClient client in _clients.Values)
            client.Dispose();
        _clients.Clear();
    }

    public void Dispose() => Disconnect();

    /// <summary>Null if the address is of no use from here, or if the key would lose its encryption there.</summary>
    private static Uri? UrlOf(JsonNode member, Uri asked) =>
        Uri.TryCreate(member.Text("http_address"), UriKind.Absolute, out Uri? url)
        && (url.Scheme == asked.Scheme || url.Scheme == Uri.UriSchemeHttps)
        && (asked.IsLoopback || !url.IsLoopback)
            ? new Uri(url, asked.AbsolutePath)
            : null;

    private Task<NodeView> AskAsync(Uri url)
    {
        if (!_clients.TryGetValue(url, out NodeClient? client))
            _clients[url] = client = new NodeClient(url, credentials, cancellation);
        return NodeView.AskAsync(client, StatusTimeout);
    }
}
