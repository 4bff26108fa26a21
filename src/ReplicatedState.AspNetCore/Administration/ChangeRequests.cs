using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using ReplicatedState.AspNetCore.Calls;
using ReplicatedState.AspNetCore.Status;

namespace ReplicatedState.AspNetCore.Administration;

/// <summary>Answers requests that change the cluster.</summary>
internal sealed class ChangeRequests(ClusterChanges cluster, ClusterReader reader, OpenChanges changes)
{
    private static readonly TimeSpan UnattendedTimeout = TimeSpan.FromMinutes(10);

    public async Task AddAsync(HttpContext context)
    {
        AdministrationBody body = await AdministrationBody.ReadAsync(
            context, "node_id", "address", "port", "as_learner").ConfigureAwait(false);
        string name = body.Text("node_id");
        string address = body.Text("address");
        int port = body.Port("port");
        bool asLearner = body.Flag("as_learner");
        if (Uri.CheckHostName(address) == UriHostNameType.Unknown)
            throw new InvalidCommandException($"'address' is '{address}', and must be a host name or an IP address, without the port.");
        if (!context.Request.Flag("wait", otherwise: true))
        {
            TimeSpan unattended = context.Request.Timeout(UnattendedTimeout);
            ChangeReport begun = changes.Begin(
                name,
                "node is being added",
                async () => await cluster.AddAsync(
                    name, address, port, asLearner, unattended, CancellationToken.None).ConfigureAwait(false));
            context.Response.Headers.Location = $"{PrefixOf(context.Request)}/cluster/changes/{begun.ChangeId}";
            await WriteAsync(context, begun, StatusJson.Readable.ChangeReport, StatusCodes.Status202Accepted).ConfigureAwait(false);
            return;
        }

        NodeInfo added = await cluster.AddAsync(
            name, address, port, asLearner, TimeoutOf(context), context.RequestAborted).ConfigureAwait(false);
        await WriteAsync(
            context,
            new NodeChangeReport("node added successfully", name, added),
            StatusJson.Readable.NodeChangeReport,
            StatusCodes.Status201Created).ConfigureAwait(false);
    }

    public async Task RemoveAsync(HttpContext context)
    {
        await AdministrationBody.ReadAsync(context).ConfigureAwait(false);
        await RemoveAsync(context, context.Request.Id(), force: false).ConfigureAwait(false);
    }

    public async Task RemoveNamedAsync(HttpContext context)
    {
        AdministrationBody body = await AdministrationBody.ReadAsync(context, "node_id", "force").ConfigureAwait(false);
        await RemoveAsync(context, body.Text("node_id"), body.Flag("force")).ConfigureAwait(false);
    }

    public async Task PromoteAsync(HttpContext context)
    {
        await AdministrationBody.ReadAsync(context).ConfigureAwait(false);
        string name = context.Request.Id();
        await cluster.PromoteAsync(name, TimeoutOf(context), context.RequestAborted).ConfigureAwait(false);
        await WriteAsync(
            context,
            new NodeChangeReport("node promoted successfully", name, reader.Find(name)),
            StatusJson.Readable.NodeChangeReport).ConfigureAwait(false);
    }

    public async Task ReadmitAsync(HttpContext context)
    {
        await AdministrationBody.ReadAsync(context).ConfigureAwait(false);
        string name = context.Request.Id();
        await cluster.ReadmitAsync(name, TimeoutOf(context), context.RequestAborted).ConfigureAwait(false);
        await WriteAsync(
            context,
            new NodeChangeReport("node readmitted successfully", name, reader.Find(name)),
            StatusJson.Readable.NodeChangeReport).ConfigureAwait(false);
    }

    public async Task TransferAsync(HttpContext context)
    {
        AdministrationBody body = await AdministrationBody.ReadAsync(context, "target_node_id").ConfigureAwait(false);
        string target = body.Text("target_node_id");
        LeadershipInfo now = await cluster.TransferAsync(
            target, context.Request.Group(), TimeoutOf(context), context.RequestAborted).ConfigureAwait(false);
        await WriteAsync(
            context,
            new TransferReport("leadership transferred successfully", target, now.LeaderId, now.Term),
            StatusJson.Readable.TransferReport).ConfigureAwait(false);
    }

    public async Task StepDownAsync(HttpContext context)
    {
        await AdministrationBody.ReadAsync(context).ConfigureAwait(false);
        LeadershipInfo now = await cluster.TransferAsync(
            target: null, context.Request.Group(), TimeoutOf(context), context.RequestAborted).ConfigureAwait(false);
        await WriteAsync(
            context,
            new TransferReport("stepped down as leader", null, now.LeaderId, now.Term),
            StatusJson.Readable.TransferReport).ConfigureAwait(false);
    }

    public async Task SnapshotAsync(HttpContext context)
    {
        await AdministrationBody.ReadAsync(context).ConfigureAwait(false);
        SnapshotInfo taken = await cluster.TakeSnapshotAsync(
            context.Request.Group(), context.Request.Timeout(ClusterChanges.SnapshotTimeout), context.RequestAborted).ConfigureAwait(false);
        await WriteAsync(
            context,
            new SnapshotReport("snapshot created successfully", taken.Index, taken.Term, taken.Size, taken.Checksum),
            StatusJson.Readable.SnapshotReport).ConfigureAwait(false);
    }

    private async Task RemoveAsync(HttpContext context, string name, bool force)
    {
        force |= context.Request.Flag("force", otherwise: false);
        await cluster.RemoveAsync(name, force, TimeoutOf(context), context.RequestAborted).ConfigureAwait(false);
        await WriteAsync(
            context, new NodeRemovalReport("node removed successfully", name), StatusJson.Readable.NodeRemovalReport).ConfigureAwait(false);
    }

    /// <summary>The path before the routes, from the path of a request that adds a node.</summary>
    private static string PrefixOf(HttpRequest request)
    {
        string path = request.PathBase.Add(request.Path).ToUriComponent().TrimEnd('/');
        string route = path.EndsWith("/nodes/add", StringComparison.OrdinalIgnoreCase) ? "/nodes/add" : "/cluster/nodes";
        return path[..^route.Length];
    }

    private static TimeSpan TimeoutOf(HttpContext context) => context.Request.Timeout(ClusterChanges.DefaultTimeout);

    private static Task WriteAsync<T>(HttpContext context, T report, JsonTypeInfo<T> type, int status = StatusCodes.Status200OK)
    {
        context.Response.StatusCode = status;
        return JsonAnswer.WriteAsync(context, report, type);
    }
}
