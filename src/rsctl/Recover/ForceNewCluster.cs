using System.CommandLine;
using ReplicatedState.Cli.Output;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Cli.Recover;

/// <summary><c>rsctl recover force-new-cluster</c>: turns one surviving node into a cluster of its own.</summary>
internal static class ForceNewCluster
{
    public static Command Create()
    {
        var data =
            new Option<DirectoryInfo>("--data") { Description = "The surviving node's data directory (storage.path).", Required = true };
        Option<string> store = LogStores.CreateOption();
        var dryRun = new Option<bool>("--dry-run") { Description = "Show what would be kept, and change nothing." };
        var yes = new Option<bool>("--yes") { Description = "Confirm the recovery. The other members must be lost permanently." };
        var acceptEmpty =
            new Option<bool>("--accept-empty-groups") { Description = "Start groups empty if nothing of them is stored on this node." };
        var acceptLost =
            new Option<bool>("--accept-lost-commits") { Description = "Use a PostgreSQL schema that lacks the node's last commits." };
        var command = new Command(
            "force-new-cluster",
            "Makes the node of a data directory the only member of its cluster, in a new epoch. "
            + "Use it only if a majority of the members is lost permanently.")
        {
            data, store, dryRun, yes, acceptEmpty, acceptLost,
        };
        return command.Runs(call => Run(
            call,
            call.Get(data)!.FullName,
            directory => LogStores.OpenExisting(directory, call.Get(store)!, call.Get(acceptLost)),
            call.Get(dryRun),
            call.Get(yes),
            call.Get(acceptEmpty)));
    }

    private static int Run(
        Invocation call, string path, Func<DataDirectory, ILogStore> openStore, bool dryRun, bool confirmed, bool acceptEmpty)
    {
        Printer printer = call.Printer;
        bool begun = false;
        try
        {
            using ForcedRecovery recovery = ForcedRecovery.Open(LocalDisk.ForThisSystem(), path, openStore, call.Keys);
            printer.Print(PlanReport.ToJson(recovery.Plan), to => PlanReport.Write(recovery.Plan, to));
            bool isPossible = recovery.Plan.IsUnfinished || acceptEmpty || !recovery.Plan.Groups.Any(static group => group.IsEmpty);
            if (dryRun && !isPossible)
                Console.Error.WriteLine("A group would start empty, so the recovery needs --accept-empty-groups.");
            if (dryRun)
                return isPossible ? ExitCode.Done : ExitCode.Failed;
            if (!confirmed)
            {
                Console.Error.WriteLine(
                    "Nothing was changed. If the other members are lost permanently, run the command again with --yes.");
                return ExitCode.NotConfirmed;
            }

            begun = isPossible;
            recovery.Carry(acceptEmpty);
            (printer.IsJson ? Console.Error : Console.Out).WriteLine(
                $"Done. Start '{recovery.Plan.Node}'; then empty the other members' data directories and add them as new nodes.");
            return ExitCode.Done;
        }
        catch (StorageFailedException inUse) when (inUse.IsInUse)
        {
            Console.Error.WriteLine(inUse.Message);
            return ExitCode.InUse;
        }
        catch (Exception failure)
            when (failure is StorageFailedException or InvalidSnapshotException or LogReadException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine(failure.Message);
            if (begun)
                Console.Error.WriteLine(
                    "The recovery may be incomplete. The node then refuses to start: remove the cause, and run this command again.");
            return ExitCode.Failed;
        }
    }
}
