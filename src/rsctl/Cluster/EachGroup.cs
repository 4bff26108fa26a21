using System.CommandLine;
using System.Text.Json.Nodes;
using ReplicatedState.Cli.Connection;
using ReplicatedState.Cli.Output;

namespace ReplicatedState.Cli.Cluster;

/// <summary>Requests the same of the group that <c>--group</c> names, or of all groups, one after the other.</summary>
/// <param name="Work">What is shown while it takes long.</param>
/// <param name="Route">The route.</param>
/// <param name="Columns">The members of the answers that the table shows.</param>
internal sealed record EachGroup(string Work, string Route, params string[] Columns)
{
    public static Option<string> Option { get; } =
        new("--group", "-g") { Description = "A machine instance, or 'system'. Default: all groups." };

    public async Task<int> RunAsync(Invocation call, NodeView node, TimeSpan timeout, JsonObject? body = null)
    {
        string[] groups = call.Get(Option) is { } named ? [named] : [.. node.Groups.Select(static group => group.Text("name"))];
        if (groups.Length == 0)
            throw new ToolException(ExitCode.Unavailable, $"'{node.NodeId}' runs no group. {node.Status!["stats"].Text("wait_reason")}");
        var done = new JsonArray();
        var table = new Table(["GROUP", .. Columns.Select(static column => column.Split('_')[0].ToUpperInvariant())]);
        try
        {
            foreach (string group in groups)
            {
                JsonObject answer = await Progress.WhileAsync(
                    $"{Work} of '{group}'", node.Client.ChangeAsync(NodeClient.With(Route, "group", group), timeout, body));
                answer["group"] = group;
                answer["node_id"] = node.NodeId;
                done.Add(answer);
                table.Add([group, .. Columns.Select(column => answer[column])]);
            }
        }
        catch (ToolException failure) when (groups.Length > 1)
        {
            throw new ToolException(failure.Code, $"Group '{groups[done.Count]}': {failure.Message}");
        }
        finally
        {
            // After a failure too, the operator needs to know which groups are done.
            if (done.Count > 0)
                call.Printer.Print(new JsonObject { ["groups"] = done }, table.Write);
        }

        return ExitCode.Done;
    }
}
