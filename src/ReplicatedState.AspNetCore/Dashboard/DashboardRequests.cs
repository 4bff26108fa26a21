using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using ReplicatedState.AspNetCore.Administration;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.AspNetCore.Service;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.AspNetCore.Dashboard;

/// <summary>Sends an open dashboard one frame a second. Nothing runs while no dashboard is open.</summary>
internal sealed class DashboardRequests(
    ReplicatedNode node,
    IEnumerable<MachineRegistration> machines,
    ClusterReader cluster,
    OwnFigures own,
    MemberFigures members,
    ClusterEvents events,
    EventHistory history,
    AccessControl access,
    ServerSentEvents streams,
    IHostApplicationLifetime lifetime)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    public async Task StreamAsync(HttpContext context)
    {
        string group = context.Request.Group() ?? machines.FirstOrDefault()?.Name ?? cluster.MainGroup;
        _ = cluster.Find(node.Status, group); // refuses an unknown group while a status code can be sent
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, lifetime.ApplicationStopping);
        try
        {
            await streams.SendAsync(context, FramesAsync(context, group, end.Token)).ConfigureAwait(false);
        }
        catch (ConsensusException) when (context.Response.HasStarted)
        {
            // The node has failed, or the group was retired. The page learns which when it connects again.
            context.Abort();
        }
    }

    private async IAsyncEnumerable<string> FramesAsync(HttpContext context, string group, [EnumeratorCancellation] CancellationToken end)
    {
        string path = context.Request.Path.ToUriComponent().TrimEnd('/')[..^"stream".Length];
        var log = new LogEnds(new ClusterAdmin(node));
        while (!end.IsCancellationRequested)
        {
            Task pause = Task.Delay(Interval, TimeProvider.System, end);
            Task<NodeFigures?[]> others = members.ReadAsync();
            NodeFigures self = own.Read();
            await ((Task)others).WaitAsync(end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            LogLine[] lines = await log.ReadAsync(self.Replicas.FirstOrDefault(found => found.Group == group), end).ConfigureAwait(false);
            if (end.IsCancellationRequested)
                yield break;
            events.CheckConnections(() => node.Status);
            NodeFigures[] figures = [self, .. (await others.ConfigureAwait(false)).OfType<NodeFigures>()];
            ClusterInfo described = cluster.Describe(group);
            NodeFigures? leader = described.HasQuorum ? Array.Find(figures, member => member.Id == described.Leader) : null;
            var frame = new DashboardFrame(
                self.Id,
                path,
                group,
                context.Features.Get<Caller>()?.Name,
                access.WhyNoChange(context, AccessRole.Operator),
                described,
                [.. node.Status.Members.Where(static m => m.Standing == MemberStanding.Leaving).Select(static m => m.Name)],
                leader?.Replicas.FirstOrDefault(found => found.Group == group)?.Quorum ?? cluster.Quorum(group),
                figures,
                cluster.Find(node.Status, group) is { } replica
                    ? new MachineFigures(replica.MachineVersion, replica.Sessions, replica.Timers, replica.IdempotencyKeys)
                    : null,
                node.RunningParts.Data.CountCommands(group),
                lines,
                [.. history.LatestOf(group).Select(EventReport.Of)]);
            yield return $"data: {JsonSerializer.Serialize(frame, DashboardJson.Default.DashboardFrame)}";
            await pause.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
