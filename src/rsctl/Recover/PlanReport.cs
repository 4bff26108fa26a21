using System.Globalization;
using System.Text.Json.Nodes;
using ReplicatedState.Runtime.Recovery;

namespace ReplicatedState.Cli.Recover;

/// <summary>
/// Prints the plan of a recovery for the operator: what is kept, what is uncertain, and what can't be determined from this node.
/// </summary>
internal static class PlanReport
{
    public static JsonObject ToJson(RecoveryPlan plan) => new()
    {
        ["node_id"] = plan.Node,
        ["cluster"] = plan.Cluster,
        ["epoch"] = plan.Epoch,
        ["new_epoch"] = plan.NewEpoch,
        ["unfinished"] = plan.IsUnfinished,
        ["removed"] = new JsonArray([.. plan.Left.Select(static name => (JsonNode)name)]),
        ["groups"] = new JsonArray([.. plan.Groups.Select(static group => new JsonObject
        {
            ["name"] = group.Name,
            ["last_log_term"] = group.Last.Term,
            ["last_log_index"] = group.Last.Index,
            ["snapshot_index"] = group.Snapshot,
            ["commit_index"] = group.Commit,
            ["empty"] = group.IsEmpty,
            ["damage"] = group.Damage,
        })]),
    };

    public static void Write(RecoveryPlan plan, TextWriter to)
    {
        to.WriteLine($"Node '{plan.Node}' ({plan.RaftId}) of the cluster {plan.Cluster}, epoch {plan.Epoch}");
        to.WriteLine(
            "becomes the only member of epoch "
            + $"{plan.NewEpoch}.{(plan.IsUnfinished ? " An earlier run didn't finish this recovery; this run completes it." : "")}");
        to.WriteLine(
            plan.Left.Count == 0
                ? "It is the only member already."
                : $"Removed from the cluster, and refused from then on: {string.Join(", ", plan.Left)}");
        to.WriteLine();
        int width = Math.Max("group".Length, plan.Groups.Max(static group => group.Name.Length));
        to.WriteLine($"{"".PadRight(width)}  {"last entry",18}");
        to.WriteLine($"{"group".PadRight(width)}  {"term",6}  {"index",10}  {"snapshot",10}  {"committed",10}  configuration in the log");
        foreach (GroupRecovery group in plan.Groups)
        {
            to.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{group.Name.PadRight(width)}  {group.Last.Term,6}  {group.Last.Index,10}  {group.Snapshot,10}  {group.Commit,10}  "
                + $"{group.Configuration}"));
        }

        to.WriteLine();
        foreach (GroupRecovery group in plan.Groups.Where(static group => group.IsEmpty))
            to.WriteLine($"Nothing of the group '{group.Name}' is stored here, so it would start empty (--accept-empty-groups).");
        foreach (GroupRecovery group in plan.Groups.Where(static group => group.Damage is not null))
            to.WriteLine($"WARNING: the group '{group.Name}' would have no state, so recover another node if you can. {group.Damage}");
        to.WriteLine(
            "'committed' is the last commit index that the node knew; more entries may be committed. "
            + "The node keeps all of its entries, and commits them when it starts.");
        to.WriteLine(
            "Entries that the other members acknowledged and this node never received are lost; "
            + "their number can't be determined from this node. If several nodes survived, compare them: "
            + "the one whose last entry has the highest term, and among equal terms the highest index, has the most complete log.");
    }
}
