using System.CommandLine;
using ReplicatedState.Cli;
using ReplicatedState.Cli.Backups;
using ReplicatedState.Cli.Cluster;
using ReplicatedState.Cli.Diagnosis;
using ReplicatedState.Cli.Output;
using ReplicatedState.Cli.Recover;
using ReplicatedState.Cli.Snapshots;

Console.SetError(new TolerantWriter(Console.Error));
var root = new RootCommand("Administers a cluster of ReplicatedState nodes.")
{
    StatusCommand.Create(),
    MemberCommand.Create(),
    LeaderCommand.Create(),
    NodeCommand.Create(),
    SnapshotCommand.Create(),
    BackupCommand.Create(),
    ReplayCommand.Create(),
    UpgradeCommand.Create(),
    new Command("check", "Checks a disk, or the states of the replicas.") { CheckDisk.Create(), CheckState.Create() },
    new Command("log", "Reads the replicated log.") { DumpLog.Create() },
    new Command("debug", "Collects what a report of a problem needs.") { DebugBundle.Create() },
    RecoverCommand.Create(),
};
GlobalOptions.AddTo(root);
// A key or a name may begin with @, which would otherwise name a file of arguments.
ParseResult parsed = root.Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });
if (parsed.Errors.Count > 0)
{
    foreach (System.CommandLine.Parsing.ParseError error in parsed.Errors)
        Console.Error.WriteLine(error.Message);
    Console.Error.WriteLine("Try --help.");
    return ExitCode.Usage;
}

return await parsed.InvokeAsync();
