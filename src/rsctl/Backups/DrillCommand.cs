using System.CommandLine;
using System.Text.Json.Nodes;
using ReplicatedState.Cli.Output;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Recovery;

namespace ReplicatedState.Cli.Backups;

/// <summary><c>rsctl backup drill</c>: shows that a backup can be restored, and how long that takes.</summary>
internal static class DrillCommand
{
    public static Command Create() =>
        new Command("drill", "Restores the newest backup into a temporary node, and compares the hash of its state.")
        { OpenedBackup.Argument, MachineBuild.Assemblies, MachineBuild.Classes }.Runs(RunAsync);

    private static async Task<int> RunAsync(Invocation call)
    {
        var build = new MachineBuild(call);
        long began = TimeProvider.System.GetTimestamp();
        using OpenedBackup opened = OpenedBackup.Choose(call, call.Get(OpenedBackup.Argument), new RestorePoint());
        BackupFile backup = opened.File;
        if (backup.Header.Logs.Count == 0)
            throw new ToolException(ExitCode.Failed, "The backup has no state hash to compare. Take one with 'rsctl backup create'.");
        MachineRegistration[] machines =
            [.. backup.Cluster.Groups.Values.Select(group => new MachineRegistration(group.Name, build.Find(group.Machine)))];
        await using var node = new DrillNode();
        using (BackupReport.ProgressOf("Restoring", opened.Stream, opened.Stream.Length))
            node.Restore(backup);
        double restored = Seconds();
        using (new Progress("Starting the node"))
            node.Start(backup, machines);

        var table = new Table("GROUP", "INDEX", "STATE HASH", "RESULT");
        var groups = new JsonArray();
        bool hasPassed = true;
        foreach (SavedRange group in backup.Summary.Groups)
        {
            using var progress = new Progress(
                () => $"Applying '{group.Name}': {node.StatusOf(group.Name)?.Applied ?? 0} of {group.LastIndex}");
            UInt128? hash = await node.HashAsync(group, call.Cancellation);
            bool isEqual = hash == backup.Groups.First(saved => saved.Name == group.Name).Log!.StateHash;
            table.Add(group.Name, group.LastIndex, $"{hash:x32}", isEqual ? "equal" : "differs");
            groups.Add(
                new JsonObject { ["name"] = group.Name, ["index"] = group.LastIndex, ["state_hash"] = $"{hash:x32}", ["equal"] = isEqual });
            hasPassed &= isEqual;
        }

        double all = Seconds();
        call.Printer.Print(
            new JsonObject { ["file"] = opened.Stream.Name, ["passed"] = hasPassed, ["seconds"] = all, ["groups"] = groups },
            to =>
            {
                table.Write(to);
                to.WriteLine($"It took {all:0.00} s: {restored:0.00} s to check and restore, {all - restored:0.00} s to start and apply.");
            });
        return hasPassed
            ? ExitCode.Done
            : throw new ToolException(ExitCode.Failed, "The drill failed: this build reaches another state. Try 'rsctl replay'.");

        double Seconds() => Math.Round(TimeProvider.System.GetElapsedTime(began).TotalSeconds, 2);
    }
}
