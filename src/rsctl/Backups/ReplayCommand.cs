using System.CommandLine;
using System.Text.Json.Nodes;
using ReplicatedState.Cli.Output;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Testing.Replay;

namespace ReplicatedState.Cli.Backups;

/// <summary><c>rsctl replay</c>: tries a new build on the log in a backup.</summary>
internal static class ReplayCommand
{
    private static readonly Option<string> Group = new("--group", "-g") { Description = "The machine. Default: all." };
    private static readonly Option<string> Backup = new("--backup")
    { Description = "A backup, or a folder for the newest one.", HelpName = "path", Required = true };

    public static Command Create() =>
        new Command("replay", "Applies the log in a backup with another build, and names the first command that answers differently.")
        { Backup, MachineBuild.Assemblies, MachineBuild.Classes, Group }.Runs(Run);

    private static int Run(Invocation call)
    {
        var build = new MachineBuild(call);
        using OpenedBackup backup = OpenedBackup.Choose(call, call.Get(Backup)!);
        SavedGroup[] groups = [.. backup.File.Groups.Skip(1).Where(group => call.Get(Group) is not { } name || group.Name == name)];
        if (groups.Length == 0)
            throw new ToolException(ExitCode.Failed, $"--group must be one of: {string.Join(", ", backup.File.Cluster.Groups.Keys)}.");
        long?[] commands = [.. groups.Select(group => Replay(call, backup.File, group, build.Find(group.Snapshot.Header.MachineName)))];
        return commands.Contains(null) ? ExitCode.Failed : commands.Sum() > 0 ? ExitCode.Done : throw LogReplay.NothingReplayed();
    }

    /// <summary>Returns the number of commands; null if this build differs.</summary>
    private static long? Replay(Invocation call, BackupFile backup, SavedGroup group, StateMachineDefinition machine)
    {
        var replay = new LogReplay(backup.Cluster.Groups[group.Name], group, machine);
        ulong last = backup.Summary.Groups.First(range => range.Name == group.Name).LastIndex;
        string? difference;
        using (new Progress(() => $"Replaying '{group.Name}': entry {replay.Index} of {last}"))
            difference = replay.Run();
        string text = difference is not null ? $"{difference}\n{replay.Thrown}".TrimEnd()
            : replay.Commands == 0 ? $"'{group.Name}': the state is the same, but the backup has no command after its snapshot."
            : $"'{group.Name}': all answers and the state are the same up to entry {last}. Commands replayed: {replay.Commands}.";
        call.Printer.Print(
            new JsonObject
            {
                ["group"] = group.Name,
                ["commands"] = replay.Commands,
                ["index"] = replay.Index,
                ["difference"] = difference,
                ["exception"] = replay.Thrown?.ToString(),
            },
            to => Array.ForEach(text.Split('\n'), line => to.WriteLine(Printer.Plain(line))),
            inSeries: true);
        return difference is null ? replay.Commands : null;
    }
}
