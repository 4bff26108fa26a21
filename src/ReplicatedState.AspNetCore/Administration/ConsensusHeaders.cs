using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.AspNetCore.Administration;

/// <summary>Adds headers to responses that say which node answered, and who leads.</summary>
internal static class ConsensusHeaders
{
    /// <summary>Adds the headers to the responses of routes.</summary>
    public static void AddTo(IEndpointConventionBuilder routes) => routes.Add(static endpoint =>
    {
        if (endpoint.RequestDelegate is not { } next)
            return;
        endpoint.RequestDelegate = context =>
        {
            context.Response.OnStarting(
                static state =>
                {
                    Write((HttpContext)state);
                    return Task.CompletedTask;
                },
                context);
            return next(context);
        };
    });

    private static void Write(HttpContext context)
    {
        ReplicatedNode node = context.RequestServices.GetRequiredService<ReplicatedNode>();
        IQueryCollection query = context.Request.Query;
        string? named = query.ContainsKey("group") ? query["group"] : query["machine"];
        NodeStatus status = node.StatusOf(named) ?? node.StatusOf(null) ?? node.StatusOf(SystemMachine.MachineName) ?? node.Status;
        GroupStatus? group = GroupSelection.Main(status.Groups);
        LeadershipInfo leadership = ClusterReader.LeadershipOf(status, group);
        IHeaderDictionary headers = context.Response.Headers;
        headers["X-Consensus-Node-ID"] = Encode(context.RequestServices.GetRequiredService<NodeConfiguration>().NodeName);
        headers["X-Consensus-Cluster-ID"] = Encode(status.ClusterLabel);
        headers["X-Consensus-Term"] = Number(leadership.Term);
        headers["X-Consensus-Role"] = leadership.CurrentRole;
        headers["X-Consensus-Leader"] = leadership.IsLeader ? "true" : "false";
        if (leadership.LeaderId is { } leader)
            headers["X-Consensus-Leader-ID"] = Encode(leader);
        headers["X-Commit-Index"] = Number(group?.Commit ?? 0);
        headers["X-Last-Applied"] = Number(group?.Applied ?? 0);
    }

    private static string Number(ulong value) => value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Headers are ASCII, so other text is percent-encoded.</summary>
    private static string Encode(string text) =>
        text.All(static letter => letter is >= ' ' and <= '~') ? text : Uri.EscapeDataString(text);
}
