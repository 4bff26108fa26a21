using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Calls;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.AspNetCore.Administration;

/// <summary>Answers requests that drain this node, or end that.</summary>
internal sealed partial class DrainRequests(ReplicatedNode node, NodeConfiguration configuration, ILogger<DrainRequests> logger)
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(20);

    private string Name => configuration.NodeName;

    /// <summary>Answers when other nodes lead all groups.</summary>
    public async Task DrainAsync(HttpContext context)
    {
        await RequireOwnAsync(context).ConfigureAwait(false);
        TimeSpan timeout = context.Request.Timeout(ClusterChanges.DefaultTimeout);
        if (!node.Status.Members.Any(static member => member is { IsSelf: false, IsConnected: true, Standing: MemberStanding.Voter }))
            throw new AdministrationRefusedException(
                AdministrationRefusal.NoEligibleVoter, $"'{Name}' can't be drained: it reaches no other voter that could take over.");
        new ClusterAdmin(node).SetDrained(true);
        LogDrained(logger, Name);
        long start = TimeProvider.System.GetTimestamp();
        while (node.Status.Groups.FirstOrDefault(static group => group.Role == RaftRole.Leader || group.Leader.IsNone) is { } left)
        {
            if (!node.Status.IsDrained)
                throw new AdministrationRefusedException(AdministrationRefusal.Rejected, $"Another request ended the drain of '{Name}'.");
            if (TimeProvider.System.GetElapsedTime(start) > timeout)
                throw new CommandOutcomeUnknownException(
                    $"'{Name}' is drained, and no other voter has taken over the group '{left.Name}' yet: "
                    + "they are down, drained or behind. The node keeps trying.");
            await Task.Delay(LookInterval, TimeProvider.System, context.RequestAborted).ConfigureAwait(false);
        }

        await WriteAsync(context, new DrainReport("node drained successfully", Name, Drained: true)).ConfigureAwait(false);
    }

    public async Task EndAsync(HttpContext context)
    {
        await RequireOwnAsync(context).ConfigureAwait(false);
        new ClusterAdmin(node).SetDrained(false);
        LogUndrained(logger, Name);
        await WriteAsync(context, new DrainReport("node undrained successfully", Name, Drained: false)).ConfigureAwait(false);
    }

    /// <summary>The request names its node, so that one which a load balancer passes on never drains another.</summary>
    private async Task RequireOwnAsync(HttpContext context)
    {
        await AdministrationBody.ReadAsync(context).ConfigureAwait(false);
        if (context.Request.Id() != Name)
            throw new AdministrationRefusedException(
                AdministrationRefusal.Rejected, $"This is '{Name}': send the request to '{context.Request.Id()}' itself.");
    }

    private static Task WriteAsync(HttpContext context, DrainReport report) =>
        JsonAnswer.WriteAsync(context, report, StatusJson.Readable.DrainReport);

    [LoggerMessage(
        140, LogLevel.Information, "Node {Name} is drained: it gives up leadership, and isn't ready until it is undrained or restarted")]
    private static partial void LogDrained(ILogger logger, string name);

    [LoggerMessage(141, LogLevel.Information, "Node {Name} isn't drained any more")]
    private static partial void LogUndrained(ILogger logger, string name);
}
