using Microsoft.AspNetCore.Http;
using ReplicatedState.AspNetCore.Calls;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.AspNetCore.Administration;

/// <summary>Answers requests that show and activate machine versions and the behaviour level.</summary>
internal sealed class UpgradeRequests(ReplicatedNode node, ClusterChanges changes, ClusterReader cluster)
{
    public Task StatusAsync(HttpContext context) =>
        JsonAnswer.WriteAsync(context, Describe(), StatusJson.Readable.UpgradeReport);

    public async Task VersionAsync(HttpContext context)
    {
        AdministrationBody body = await AdministrationBody.ReadAsync(context, "version").ConfigureAwait(false);
        int version = body.Number("version", min: 2) ?? throw new InvalidCommandException("The body has no 'version'.");
        string? group = context.Request.Group();
        await AdminFor(context).ActivateVersionAsync(version, group, context.RequestAborted).ConfigureAwait(false);
        await AnswerAsync(
            context,
            () => cluster.Find(node.Status, group)?.MachineVersion >= version,
            $"Version {version} of '{group ?? cluster.MainGroup}' is in effect.").ConfigureAwait(false);
    }

    public async Task LevelAsync(HttpContext context)
    {
        AdministrationBody body = await AdministrationBody.ReadAsync(context, "level").ConfigureAwait(false);
        int? level = body.Number("level", min: 2);
        string message = await AdminFor(context).ActivateBehaviorLevelAsync(level, context.RequestAborted).ConfigureAwait(false);
        await AnswerAsync(context, () => Describe().BehaviorLevel is var now && now.InEffect >= (level ?? now.Available), message)
            .ConfigureAwait(false);
    }

    private UpgradeReport Describe()
    {
        NodeStatus status = node.Status;
        MemberStatus[] members = [.. status.Members.Where(static member => member.Standing != MemberStanding.Leaving)];
        if (members.Length == 0 || status.Groups is not [var system, ..])
            throw new NoLeaderException(status.WaitReason ?? "The node hasn't read the cluster's records yet.");
        return new UpgradeReport(
            ReportOf(system.BehaviorLevel, static member => member.BehaviorLevel),
            status.Groups.Where(static group => group.Group != GroupId.System).ToDictionary(
                static group => group.Name,
                group => ReportOf(
                    group.MachineVersion,
                    member => member.Machines.Where(had => had.Name == group.Machine).Select(static had => had.Version).FirstOrDefault())));

        VersionReport ReportOf(int inEffect, Func<MemberStatus, int> newest) =>
            new(inEffect, members.Min(newest), members.ToDictionary(static member => member.Name, newest));
    }

    private ClusterAdmin AdminFor(HttpContext context) => changes.Within(context.Request.Timeout(ClusterChanges.DefaultTimeout));

    private static async Task AnswerAsync(HttpContext context, Func<bool> isKnownHere, string message)
    {
        await ClusterChanges.LearnAsync(isKnownHere, context.RequestAborted).ConfigureAwait(false);
        await JsonAnswer.WriteAsync(context, new ActivationReport(message), StatusJson.Readable.ActivationReport).ConfigureAwait(false);
    }
}
