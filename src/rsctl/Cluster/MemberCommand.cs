using System.CommandLine;
using System.Text.Json.Nodes;
using ReplicatedState.Cli.Connection;
using ReplicatedState.Cli.Output;

namespace ReplicatedState.Cli.Cluster;

/// <summary><c>rsctl member</c>: shows and changes the members.</summary>
internal static class MemberCommand
{
    private static readonly Argument<string> Name = new("node") { Description = "Its node_id." };
    private static readonly Argument<string> Address = new("address") { Description = "Its address for peers, host:port." };
    private static readonly Option<bool> Learner = new("--learner") { Description = "Keep it a learner until it is promoted." };
    private static readonly Option<bool> Force = new("--force")
    {
        Description = "Also if too few of the other voters can be reached, or none has a usable state.",
    };

    public static Command Create() => new("member", "Shows and changes the members.")
    {
        new Command("list", "Lists the members.").Runs(ListAsync),
        new Command("add", "Adds a node that runs with an empty data directory.") { Name, Address, Learner }.Runs(AddAsync),
        new Command("remove", "Removes a member.") { Name, Force }.Runs(RemoveAsync),
        new Command("promote", "Makes a learner a voter.") { Name }
            .Runs(static call => ChangeAsync(call, "Promoting", NodeClient.RouteOf(call.Get(Name), "/promote"), "is a voter")),
        new Command("replace", "Readmits a member that runs with an empty data directory, because its data was lost.") { Name }
            .Runs(static call => ChangeAsync(call, "Replacing", NodeClient.RouteOf(call.Get(Name), "/readmit"), "is a member again")),
    };

    private static async Task<int> ListAsync(Invocation call)
    {
        NodeView node = await call.Cluster.ChooseAsync();
        if (node.Members.Length == 0)
            throw new ToolException(ExitCode.Unavailable, $"'{node.NodeId}' knows no members. {node.Status!["stats"].Text("wait_reason")}");
        var table = new Table("NODE", "RAFT-ID", "ROLE", "STATUS", "ADDRESS", "HTTP", "LABELS");
        foreach (JsonNode member in node.Members)
            table.Add(
                member["id"], member["raft_id"], member["role"], member["status"], member["address"], member["http_address"],
                string.Join(',', (member["labels"] as JsonObject ?? []).Select(static label => $"{label.Key}={label.Value}")));
        call.Printer.Print(new JsonObject { ["nodes"] = node.Status!["cluster"]!["nodes"]!.DeepClone() }, table.Write);
        return ExitCode.Done;
    }

    private static Task<int> AddAsync(Invocation call)
    {
        string address = call.Get(Address);
        if (!Uri.TryCreate($"node://{address.Split("://")[^1]}", UriKind.Absolute, out Uri? peer) || peer.Port <= 0)
            throw new ToolException(ExitCode.Usage, $"'{address}' is no address: write host:port, as in the node's peers.");
        var body = new JsonObject
        {
            ["node_id"] = call.Get(Name),
            ["address"] = peer.DnsSafeHost,
            ["port"] = peer.Port,
            ["as_learner"] = call.Get(Learner),
        };
        return ChangeAsync(call, "Adding", "cluster/nodes", "is a member", body);
    }

    private static Task<int> RemoveAsync(Invocation call) => ChangeAsync(
        call, "Removing", "nodes/remove", "is removed", new JsonObject { ["node_id"] = call.Get(Name), ["force"] = call.Get(Force) });

    private static async Task<int> ChangeAsync(Invocation call, string work, string route, string result, JsonObject? body = null)
    {
        string name = call.Get(Name);
        // The node in question may not see the end of its own change.
        NodeView node = await call.Cluster.ChooseAsync(avoided: name);
        JsonObject answer = await Progress.WhileAsync($"{work} '{name}'", node.Client.ChangeAsync(route, call.Cluster.Timeout, body));
        call.Printer.Print(answer, $"'{name}' {result}.");
        return ExitCode.Done;
    }
}
