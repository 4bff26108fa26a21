using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using ReplicatedState.AspNetCore.Calls;
using ReplicatedState.AspNetCore.Status;

namespace ReplicatedState.AspNetCore.Administration;

/// <summary>Answers requests that show the cluster.</summary>
internal sealed class ReadRequests(ClusterReader cluster, HealthReporter health, OpenChanges changes)
{
    public Task HealthAsync(HttpContext context)
    {
        ConsensusHealth report = health.Report();
        context.Response.StatusCode = report.Healthy ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        return WriteAsync(context, report, StatusJson.Readable.ConsensusHealth);
    }

    public Task NodesAsync(HttpContext context)
    {
        ClusterInfo found = cluster.Describe(context.Request.Group());
        return WriteAsync(
            context,
            new NodeListReport(found.Nodes, found.TotalNodes, found.TotalNodes, found.ActiveNodes, found.HasQuorum),
            StatusJson.Readable.NodeListReport);
    }

    public Task NodeAsync(HttpContext context)
    {
        string name = context.Request.Id();
        NodeInfo found = cluster.Describe(context.Request.Group()).Nodes.FirstOrDefault(member => member.Id == name)
            ?? throw new AdministrationRefusedException(
                AdministrationRefusal.UnknownMember, $"node not found: the cluster has no member '{name}'.");
        return WriteAsync(context, found, StatusJson.Readable.NodeInfo);
    }

    public Task ChangeAsync(HttpContext context)
    {
        string id = context.Request.Id();
        ChangeReport found = changes.Find(id) ?? throw new AdministrationRefusedException(
            AdministrationRefusal.UnknownMember, $"This node has no change '{id}'. Only the node that was asked for it remembers it.");
        return WriteAsync(context, found, StatusJson.Readable.ChangeReport);
    }

    public Task StatusAsync(HttpContext context) =>
        WriteAsync(context, cluster.Summary(context.Request.Group()), StatusJson.Readable.ClusterStatusReport);

    public Task QuorumAsync(HttpContext context) =>
        WriteAsync(context, cluster.Quorum(context.Request.Group()), StatusJson.Readable.QuorumReport);

    public Task LeaderAsync(HttpContext context) =>
        WriteAsync(context, cluster.Leadership(context.Request.Group()), StatusJson.Readable.LeadershipInfo);

    private static Task WriteAsync<T>(HttpContext context, T report, JsonTypeInfo<T> type) =>
        JsonAnswer.WriteAsync(context, report, type);
}
