using System.CommandLine;
using ReplicatedState.CrashSweep;
using ReplicatedState.CrashSweep.Postgres;

Option<string> store = new Option<string>("--store") { Description = "The log store.", Required = true }
    .AcceptOnlyFromAmong("zonetree", "journal", "postgres", "memory");
var points = new Option<int>("--points") { Description = "How many faults to try.", DefaultValueFactory = _ => 1000 };
var seed = new Option<ulong>("--seed") { Description = "The first seed.", DefaultValueFactory = _ => 1 };
var command = new RootCommand("Puts a fault at every operation of a workload, and checks what the log store holds afterwards.")
{
    store, points, seed,
};
command.SetAction(call =>
{
    if (call.GetValue(points) < 1)
    {
        Console.Error.WriteLine("--points must be at least 1.");
        return 2;
    }

    string name = call.GetRequiredValue(store);
    if (name == "postgres" && !PostgresServer.IsInstalled)
    {
        Console.Error.WriteLine(PostgresServer.Missing);
        return 77;
    }

    using PostgresServer? server = name == "postgres" ? new PostgresServer() : null;
    Func<ulong, IEnumerable<Point>> sweep = name switch
    {
        "zonetree" => new DiskSweep(DiskSweep.OpenZoneTree).Run,
        "journal" => new DiskSweep(DiskSweep.OpenJournal).Run,
        "postgres" => new PostgresSweep(server!).Run,
        _ => MemorySweep.Run,
    };
    return new Tally(name, Console.Out).Run(sweep, call.GetValue(seed), call.GetValue(points));
});
return command.Parse(args).Invoke();
