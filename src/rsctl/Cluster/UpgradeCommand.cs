using System.CommandLine;
using System.Text.Json.Nodes;
using ReplicatedState.Cli.Connection;
using ReplicatedState.Cli.Output;

namespace ReplicatedState.Cli.Cluster;

/// <summary><c>rsctl upgrade</c>: machine versions and the behaviour level.</summary>
internal static class UpgradeCommand
{
    private static readonly Option<int?> Version = NumberOption.Create("--machine-version", 1, "Only this version of a machine.");
    private static readonly Option<int?> Level = NumberOption.Create("--level", 1, "Only this behaviour level.");
    private static readonly Option<string> Group = new("--group", "-g") { Description = "Only this machine instance." };
    private static readonly Option<bool> Yes = new("--yes") { Description = "Confirm it. No node can go back to an older binary then." };

    public static Command Create() => new("upgrade", "Shows and activates machine versions and the behaviour level.")
    {
        new Command("status", "Shows what is in effect, and what each member's binary has.").Runs(ShowAsync),
        new Command("activate", "Puts the newest versions and level that all members have into effect.") { Version, Group, Level, Yes }
            .Runs(ActivateAsync),
    };

    private static async Task<int> ShowAsync(Invocation call)
    {
        JsonObject report = await (await call.Cluster.ChooseAsync()).Client.GetAsync("upgrade", call.Cluster.Timeout);
        var table = new Table("KIND", "GROUP", "IN-EFFECT", "AVAILABLE", "MEMBERS");
        foreach ((string? group, JsonNode versions) in Rows(report))
            table.Add(group is null ? "level" : "version", group, versions["in_effect"], versions["available"], MembersOf(versions));
        call.Printer.Print(report, table.Write);
        return ExitCode.Done;
    }

    private static async Task<int> ActivateAsync(Invocation call)
    {
        NodeView chosen = await call.Cluster.ChooseAsync();
        NodeClient node = chosen.Client;
        JsonObject report = await node.GetAsync("upgrade", call.Cluster.Timeout);
        Step[] steps = [.. Plan(report, call.Get(Group), call.Get(Version), call.Get(Level))];

        // The cluster would refuse it only after the steps before it, which can't be undone.
        if (steps.Skip(1).FirstOrDefault(step => step.Number > step.Reachable) is { } lacking)
            throw new ToolException(ExitCode.Failed, $"Nothing was changed: not all members have {lacking}.");
        if (steps.Length == 0 && !chosen.FollowsRecords)
            throw new ToolException(ExitCode.Unavailable, "Nothing was changed. Without a quorum, it is unknown what the members have.");
        if (steps.Length > 0 && !call.Get(Yes))
            throw new ToolException(
                ExitCode.NotConfirmed,
                $"Nothing was changed. Activating {string.Join<Step>(" and ", steps)} can't be undone: run the command again with --yes.");
        bool isAll = (call.Get(Group), call.Get(Version), call.Get(Level)) is (null, null, null);
        if (call.Get(Yes) && isAll && steps is not [{ Group: null }, ..])
            await JoinLevelAsync(call, chosen, report["behavior_level"]!.Number("in_effect"));
        var activated = new JsonArray();
        foreach (Step step in steps)
        {
            var body = new JsonObject { [step.Kind] = step.Number };
            JsonObject answer = await Progress.WhileAsync(
                $"Activating {step}",
                node.ChangeAsync(NodeClient.With($"upgrade/{step.Kind}", "group", step.Group), call.Cluster.Timeout, body));
            answer["group"] = step.Group;
            answer[step.Kind] = step.Number;
            activated.Add(answer);
            // At once, because the next step may fail.
            (call.Printer.IsJson ? Console.Error : Console.Out).WriteLine(Printer.Plain(answer.Text("message")));
        }

        if (call.Printer.IsJson || steps.Length == 0)
            call.Printer.Print(new JsonObject { ["activated"] = activated }, "There is nothing to activate.");
        return ExitCode.Done;
    }

    /// <summary>The level in effect is that of the system group. Waits for the groups that have yet to follow it.</summary>
    private static async Task JoinLevelAsync(Invocation call, NodeView chosen, long level)
    {
        if (level > 1 && chosen.Groups.Skip(1).Any(group => group.Number("behavior_level") < level))
            await Progress.WhileAsync(
                $"Activating behaviour level {level}",
                chosen.Client.ChangeAsync("upgrade/level", call.Cluster.Timeout, new JsonObject { ["level"] = level }));
    }

    private static IEnumerable<Step> Plan(JsonObject report, string? named, int? version, int? level)
    {
        JsonObject machines = report["machines"]!.AsObject();
        if (named is not null && !machines.ContainsKey(named))
            throw new ToolException(ExitCode.Failed, $"The cluster has no machine '{named}'.");
        if (named is null && version is not null && machines.Count != 1)
            throw new ToolException(ExitCode.Usage, $"The cluster has {machines.Count} machines, so --machine-version needs --group.");
        bool isAll = (named, version, level) is (null, null, null);
        foreach ((string? group, JsonNode versions) in Rows(report))
        {
            int? wanted = group is null ? level : version;
            if (!isAll && (group is null || named is null ? wanted is null : group != named))
                continue;
            long inEffect = versions.Number("in_effect");
            long reachable = Math.Max(inEffect, versions.Number("available"));
            var step = new Step(group, wanted ?? reachable) { Reachable = reachable };
            if (step.Number < inEffect)
                throw new ToolException(ExitCode.Failed, $"There is no way back to {step}: {inEffect} is in effect.");
            // A number that was named is always sent, so that the command joins an activation which some groups have yet to follow.
            if (step.Number > inEffect || wanted > 1)
                yield return step;
            // A script must not take a rollout that isn't finished for a success.
            else if (wanted is null && versions["members"]!.AsObject().Max(static member => (long)member.Value!) is var newest
                && newest > inEffect)
                throw new ToolException(
                    ExitCode.Failed, $"Nothing was changed: not all members have {new Step(group, newest)} ({MembersOf(versions)}).");
        }
    }

    /// <summary>The level has no group. It comes first, so that migrations run under the newest rules.</summary>
    private static IEnumerable<(string? Group, JsonNode Versions)> Rows(JsonObject report) =>
        report["machines"]!.AsObject().Select(static row => ((string?)row.Key, row.Value!)).Prepend((null, report["behavior_level"]!));

    private static string MembersOf(JsonNode versions) =>
        string.Join(' ', versions["members"]!.AsObject().Select(static member => $"{member.Key}={member.Value}"));

    private sealed record Step(string? Group, long Number)
    {
        /// <summary>The highest number that all members have.</summary>
        public long Reachable { get; init; }

        public string Kind => Group is null ? "level" : "version";

        public override string ToString() => Group is null ? $"behaviour level {Number}" : $"version {Number} of '{Group}'";
    }
}
