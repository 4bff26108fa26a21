using System.CommandLine;
using ReplicatedState.Benchmarks.Storage;
using ReplicatedState.CrashSweep.Postgres;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.PostgreSql;
using ReplicatedState.Storage.ZoneTree;

const int Turns = 10;
string[] known = ["zonetree", "journal", "postgres", "raw"];
var stores = new Option<string>("--stores")
{
    Description = $"Some of {string.Join(',', known)}.",
    DefaultValueFactory = _ => "zonetree,journal,raw",
};
var seconds = new Option<double>("--seconds") { Description = "For each store and batch size.", DefaultValueFactory = _ => 3 };
var bytes = new Option<int>("--bytes") { Description = "The size of a payload.", DefaultValueFactory = _ => 128 };
var logs = new Option<int>("--logs") { Description = "The logs that each get a batch before a sync.", DefaultValueFactory = _ => 1 };
var log = new Command("log", "Compares durable appends with raw append + fdatasync, on the disk of TMPDIR.")
{
    stores, seconds, bytes, logs,
};
log.SetAction(call =>
{
    string[] names = [.. call.GetRequiredValue(stores).Split(',', StringSplitOptions.TrimEntries).Union(["raw"])];
    string? flaw = names.Except(known).Any() ? $"--stores takes {string.Join(',', known)}."
        : call.GetValue(seconds) is not (> 0 and <= 3600) ? "--seconds must be above 0, and at most 3600."
        : call.GetValue(bytes) is < 1 or > 1 << 20 ? "--bytes must be 1 to 1048576."
        : call.GetValue(logs) is < 1 or > 10_000 ? "--logs must be 1 to 10000."
        : names.Contains("postgres") && !PostgresServer.IsInstalled ? PostgresServer.Missing
        : null;
    if (flaw is not null)
    {
        Console.Error.WriteLine(flaw);
        return 2;
    }

    using PostgresServer? server = names.Contains("postgres") ? new PostgresServer() : null;
    Console.WriteLine($"Payloads of {call.GetValue(bytes)} bytes in {Path.GetTempPath()}. A ratio above 1 is faster than raw.");
    Console.WriteLine("store     batch   entries/s  ratio to raw   p50 ms   p99 ms");
    foreach (int batch in (int[])[1, 16, 256])
    {
        List<Appender> appenders = [.. names.Select(name => Open(name, batch, call.GetValue(bytes), call.GetValue(logs), server))];
        // The stores take turns, so that a change of the disk's speed hits all of them. The first turns warm up.
        for (int turn = -3; turn < Turns; turn++)
        {
            appenders.ForEach(appender => appender.RunFor(TimeSpan.FromSeconds(call.GetValue(seconds) / Turns)));
            if (turn < 0)
                appenders.ForEach(appender => appender.BatchMs.Clear());
        }

        double raw = appenders[Array.IndexOf(names, "raw")].EntriesPerSecond;
        foreach ((string name, Appender appender) in names.Zip(appenders))
        {
            Console.WriteLine($"{name,-9} {batch,5} {appender.EntriesPerSecond,11:0} {appender.EntriesPerSecond / raw,13:0.00} "
                + $"{appender.PercentileMs(50),8:0.000} {appender.PercentileMs(99),8:0.000}");
            appender.Dispose();
        }
    }

    return 0;
});
return new RootCommand("Measures the log stores.") { log, new SteadyCommand(), new SnapshotCommand() }.Parse(args).Invoke();

static Appender Open(string name, int batch, int payloadBytes, int logs, PostgresServer? server)
{
    var directory = DataDirectory.Open(LocalDisk.ForThisSystem(), Directory.CreateTempSubdirectory("log-benchmark-").FullName);
    ILogStore? store = name switch
    {
        "zonetree" => ZoneTreeLogStore.Open(directory.Disk, directory.LogPath),
        "journal" => JournalLogStore.Open(directory.Disk, directory.LogPath, new() { RecordsNewestSegment = true }),
        "postgres" => PostgresLogStore.Open(directory, new() { ConnectionString = server!.ConnectionString, Schema = $"batch_{batch}" }),
        _ => null,
    };
    return new Appender(directory, store, batch, payloadBytes, logs);
}
