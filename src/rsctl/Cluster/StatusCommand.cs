using System.CommandLine;
using System.Text.Json.Nodes;
using ReplicatedState.Cli.Connection;
using ReplicatedState.Cli.Output;

namespace ReplicatedState.Cli.Cluster;

/// <summary><c>rsctl status</c>: the cluster as the best informed endpoint knows it, and each endpoint's own state.</summary>
internal static class StatusCommand
{
    private static readonly Option<bool> Watch = new("--watch", "-w") { Description = "Repeat until Ctrl+C." };
    private static readonly Option<bool> All = new("--cluster") { Description = "Also ask the members that aren't among the endpoints." };

    private static readonly Option<string> Interval =
        new("--interval") { Description = "The pause of --watch.", DefaultValueFactory = static _ => "2s" };

    public static Command Create() => new Command("status", "Shows members, groups and what needs attention.") { All, Watch, Interval }
        .Runs(static call => call.Get(Watch) ? WatchAsync(call) : ShowAsync(call));

    private static async Task<int> ShowAsync(Invocation call)
    {
        (JsonObject status, bool hasQuorum) = await ReadAsync(call.Cluster, call.Get(All));
        call.Printer.Print(status, to => StatusTables.Write(status, to));
        return hasQuorum ? ExitCode.Done : throw new ToolException(ExitCode.Unavailable, "No endpoint has a quorum in all groups.");
    }

    private static async Task<int> WatchAsync(Invocation call)
    {
        TimeSpan interval = GlobalOptions.DurationOf(Interval, call.Get(Interval)!);
        try
        {
            while (StandardOutput.HasReader)
            {
                JsonObject status;
                try
                {
                    (status, _) = await ReadAsync(call.Cluster, call.Get(All));
                }
                catch (ToolException outage) when (outage.Code == ExitCode.Unavailable)
                {
                    status = new JsonObject { ["error"] = outage.Message };
                }

                status["time"] = $"{TimeProvider.System.GetUtcNow():s}Z";
                call.Printer.Print(status, to => WriteFrame(status, to), inSeries: true);
                call.Cluster.Disconnect(); // a name may have left its address by the next frame
                await Task.Delay(interval, TimeProvider.System, call.Cancellation);
            }
        }
        catch (OperationCanceledException) when (call.Cancellation.IsCancellationRequested)
        {
            // That is how a watch ends.
        }

        return ExitCode.Done;
    }

    private static void WriteFrame(JsonObject status, TextWriter to)
    {
        to.WriteLine($"{(Console.IsOutputRedirected ? "" : "\e[H\e[J")}{status["time"]}");
        if (status.ContainsKey("error"))
            to.WriteLine(Printer.Plain(status.Text("error")));
        else
            StatusTables.Write(status, to);
        to.WriteLine();
    }

    private static async Task<(JsonObject Status, bool HasQuorum)> ReadAsync(ClusterConnection cluster, bool withMembers)
    {
        NodeView[] views = await cluster.AskAllAsync(withMembers);
        NodeView best = NodeView.Best(views);
        JsonObject[] endpoints = await Task.WhenAll(views.Select(view => DescribeAsync(view, cluster.StatusTimeout)));
        best.Status!["endpoints"] = new JsonArray(endpoints);
        foreach (JsonNode member in best.Members.Where(member => withMembers && !ClusterConnection.HasAsked(member, views)))
            member["trouble"] ??= "It wasn't asked, because it advertises no HTTP address that works from here. Name its --endpoint.";
        return (best.Status, best.HasQuorum);
    }

    private static async Task<JsonObject> DescribeAsync(NodeView view, TimeSpan timeout)
    {
        var endpoint = new JsonObject { ["endpoint"] = view.Client.Name, ["ready"] = false, ["error"] = view.Failure?.Message };
        if (view.Status is null)
            return endpoint;
        endpoint["cluster_guid"] = view.Status["cluster"]?["guid"]?.DeepClone();
        endpoint["stats"] = view.Status["stats"]!.DeepClone();
        endpoint["disconnected"] = new JsonArray([.. view.Members
            .Where(static member => member.Text("status") != "active")
            .Select(static member => new JsonObject { ["id"] = member.Text("id"), ["trouble"] = member["trouble"]?.DeepClone() })]);
        try
        {
            JsonObject health = await view.Client.GetAsync("health/ready", timeout);
            endpoint["ready"] = health.Flag("healthy");
            endpoint["error"] = health["error"]?.DeepClone();
            endpoint["warning"] = health["warning"]?.DeepClone();
        }
        catch (ToolException failure)
        {
            endpoint["error"] = failure.Message;
        }

        return endpoint;
    }
}
