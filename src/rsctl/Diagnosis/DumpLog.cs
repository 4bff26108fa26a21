using System.CommandLine;
using System.Text.Json;
using ReplicatedState.Cli.Backups;
using ReplicatedState.Cli.Connection;
using ReplicatedState.Cli.Output;
using ReplicatedState.Runtime.Administration;

namespace ReplicatedState.Cli.Diagnosis;

/// <summary><c>rsctl log dump</c>: prints entries of a running or a stopped node, page by page.</summary>
internal static class DumpLog
{
    private const int LastEntries = 100;
    private static readonly JsonSerializerOptions Json = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };
    private static readonly Option<string> Group = new("--group", "-g") { Description = "The machine if there are several, or 'system'." };
    private static readonly Option<ulong?> From = NumberOption.Create("--from", 0UL, "The first index. Default: the last entries.");
    private static readonly Option<int?> Limit = NumberOption.Create("--limit", 1, "How many entries. Default: 100; with --from, all.");
    private static readonly Option<bool> Arguments = new("--arguments") { Description = "Show the arguments of commands." };
    private static readonly Option<DirectoryInfo> Data = new("--data") { Description = "Read the data directory of a stopped node." };
    private static readonly Option<string> Backup = new("--backup") { Description = "Read a backup, or the newest one in a folder." };
    private static readonly Option<string> Store = LogStores.CreateOption();

    public static Command Create() =>
        new Command("dump", "Prints entries of a node's log.") { Group, From, Limit, Arguments, Data, Backup, Store }.Runs(DumpAsync);

    private static async Task<int> DumpAsync(Invocation call)
    {
        if (call.Get(Backup) is { } path)
        {
            using OpenedBackup backup = OpenedBackup.Choose(call, path);
            return await PrintAsync(call, BackupLog.PagesOf(backup.File, call.Get(Group), call.Get(Arguments)));
        }

        if (call.Get(Data) is { } data)
        {
            using var log = new StoppedLog(data.FullName, call.Get(Store)!, call.Get(Group), call.Get(Arguments), call.Keys);
            return await PrintAsync(call, (from, count) => Task.FromResult(log.Read(from, count)));
        }

        NodeClient node = (await call.Cluster.ChooseAsync()).Client;
        string route = NodeClient.With(NodeClient.With("log", "group", call.Get(Group)), "arguments", call.Get(Arguments));
        return await PrintAsync(call, async (from, count) =>
            (await node.GetAsync(NodeClient.With(NodeClient.With(route, "from", from), "limit", count), call.Cluster.Timeout))
                .Deserialize<LogPage>(Json)!);
    }

    private static async Task<int> PrintAsync(Invocation call, Func<ulong?, int, Task<LogPage>> read)
    {
        ulong? from = call.Get(From);
        int left = call.Get(Limit) ?? (from is null ? LastEntries : int.MaxValue);
        LogPage page = await read(from, left);
        ulong end = page.LastIndex; // the log of a busy node may grow faster than it is read
        Printer.Tell(end < page.FirstIndex
            ? $"The log of '{page.Group}' has no entries after its snapshot at {end}."
            : $"The log of '{page.Group}' has the entries {page.FirstIndex} to {end}, known to be committed up to {page.CommitIndex}.");
        if (!call.Printer.IsJson)
            Console.Out.WriteLine(Row("INDEX", "TERM", "TIME", "KIND", "BYTES", "CONTENT"));
        while (page.Entries is [.., var last])
        {
            foreach (LogPageEntry entry in page.Entries)
                call.Printer.Print(JsonSerializer.SerializeToNode(entry, Json)!, to => to.WriteLine(Row(entry)), inSeries: true);
            left -= page.Entries.Count;
            if (left == 0 || last.Index >= end || !StandardOutput.HasReader)
                break;
            call.Cancellation.ThrowIfCancellationRequested();
            page = await read(last.Index + 1, left);
            if (page.FirstIndex > last.Index + 1)
                throw new ToolException(ExitCode.Failed, $"The log was compacted up to {page.FirstIndex - 1} while it was read.");
        }

        return ExitCode.Done;
    }

    private static string Row(LogPageEntry entry) => Row(
        entry.Index,
        entry.Term,
        entry.Time == DateTimeOffset.UnixEpoch ? "-" : $"{entry.Time:yyyy-MM-ddTHH:mm:ss.fff}Z",
        entry.Kind,
        entry.Bytes,
        entry.Content);

    private static string Row(object index, object term, string time, string kind, object bytes, string content) =>
        Printer.Plain($"{index,-10}  {term,-7}  {time,-24}  {kind,-13}  {bytes,-7}  {content}").TrimEnd();
}
