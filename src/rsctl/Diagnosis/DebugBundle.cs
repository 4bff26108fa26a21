using System.CommandLine;
using System.IO.Compression;
using System.Text.Json.Nodes;
using ReplicatedState.Cli.Connection;
using ReplicatedState.Cli.Output;
using ReplicatedState.Runtime.Recovery;

namespace ReplicatedState.Cli.Diagnosis;

/// <summary><c>rsctl debug bundle</c>: a ZIP file with what every member says about itself.</summary>
/// <remarks>It asks only routes of the role viewer, which show no configuration, no entries and no state.</remarks>
internal static class DebugBundle
{
    private static readonly (string File, string Route)[] Parts =
    [
        ("status.json", "status"),
        ("health.json", "health/detailed"),
        ("members.json", "cluster/nodes"),
        ("quorum.json", "cluster/quorum"),
        ("upgrade.json", "upgrade"),
        ("metrics.txt", "metrics"),
    ];

    private static readonly Argument<FileInfo> Target =
        new("file") { Description = "The ZIP file.", DefaultValueFactory = static _ => new FileInfo("rsctl-debug.zip") };

    public static Command Create() =>
        new Command("bundle", "Saves status, health, versions and metrics of all members.") { Target }.Runs(SaveAsync);

    private static async Task<int> SaveAsync(Invocation call)
    {
        string path = call.Get(Target).FullName;
        using var file = new PendingFile(path);
        Part[] parts = await Progress.WhileAsync("Asking the members", CollectAsync(call.Cluster));
        Part[] found = [.. parts.Where(static part => part.Error is null)];
        Part[] missing = [.. parts.Where(static part => part.Error is not null)];
        var manifest = new JsonObject
        {
            ["created_at"] = TimeProvider.System.GetUtcNow(),
            ["rsctl"] = typeof(DebugBundle).Assembly.GetName().Version?.ToString(3),
            ["parts"] = new JsonArray([.. found.Select(static part => (JsonNode)part.Name)]),
            ["missing"] =
                new JsonArray([.. missing.Select(static part => new JsonObject { ["part"] = part.Name, ["error"] = part.Error })]),
        };
        using (var zip = new ZipArchive(file.Stream, ZipArchiveMode.Create, leaveOpen: true))
        {
            foreach (Part part in found.Prepend(new Part("manifest.json", Printer.Indent(manifest), null)))
            {
                using var writer = new StreamWriter(zip.CreateEntry(part.Name).Open());
                await writer.WriteAsync(part.Content);
            }
        }

        file.Complete();
        foreach (Part part in missing)
            Printer.Tell($"Missing {part.Name}: {part.Error}");
        manifest["file"] = path;
        call.Printer.Print(manifest, $"Saved {path}: {found.Length} parts, {missing.Length} missing.");
        return ExitCode.Done;
    }

    private static async Task<Part[]> CollectAsync(ClusterConnection cluster)
    {
        NodeView[] views = await cluster.AskAllAsync(withMembers: true);
        IEnumerable<Part> silentMembers = NodeView.Best(views).Members
            .Where(member => !views.Any(view => view.StandsFor(member)))
            .Select(static member => member.Text("id"))
            .Select(static name => new Part(
                name, null, "This member answered neither at an endpoint nor at an advertised address (http_addr, advertise_http)."));
        IEnumerable<Part> silentEndpoints =
            views.Where(static view => view.Status is null).Select(static view => new Part(view.Client.Name, null, view.Failure!.Message));
        // Two endpoints may have one name, such as a node and its copy. Then both are of interest.
        IEnumerable<Task<Part>> fetched = views.Where(static view => view.Status is not null)
            .GroupBy(static view => Uri.EscapeDataString(view.NodeId).Replace("..", "__", StringComparison.Ordinal))
            .SelectMany(static named => named.Select((view, i) => (view.Client, Folder: i == 0 ? named.Key : $"{named.Key}~{i + 1}")))
            .SelectMany(node => Parts.Select(part => FetchAsync(node.Client, $"{node.Folder}/{part.File}", part.Route, cluster.Timeout)));
        return [.. await Task.WhenAll(fetched), .. silentEndpoints, .. silentMembers];
    }

    private static async Task<Part> FetchAsync(NodeClient node, string name, string route, TimeSpan timeout)
    {
        try
        {
            return new Part(name, await node.GetTextAsync(route, timeout), null);
        }
        catch (ToolException failure)
        {
            return new Part(name, null, failure.Message);
        }
    }

    private sealed record Part(string Name, string? Content, string? Error);
}
