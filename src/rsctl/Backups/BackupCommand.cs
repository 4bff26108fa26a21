using System.CommandLine;
using System.Text.Json.Nodes;
using ReplicatedState.Cli.Output;
using ReplicatedState.Runtime.Recovery;

namespace ReplicatedState.Cli.Backups;

/// <summary><c>rsctl backup</c>, and its commands for a folder of backups.</summary>
internal static class BackupCommand
{
    private static readonly Argument<string> Folder = new("folder") { Description = "The folder of the backups." };
    private static readonly Option<string> Age = new("--older-than") { Description = "The age from which on to delete, such as 7d." };
    private static readonly Option<int?> Keep = NumberOption.Create("--keep", 1, "How many intact backups always stay. Default: 1.");
    private static readonly Option<bool> Yes = new("--yes") { Description = "Delete the files. Otherwise they are only listed." };

    public static Command Create() => new("backup", "Creates, checks and restores backups.")
    {
        SaveBackup.WithLog(),
        new Command("list", "Lists the backups in a folder, and what they can restore.") { Folder }.Runs(List),
        new Command("verify", "Checks every byte of a backup, or of all in a folder.") { OpenedBackup.Argument }.Runs(Verify),
        RestoreBackup.Create(),
        new Command("prune", "Deletes the old backups of each cluster in a folder.") { Folder, Age, Keep, Yes }.Runs(PruneAsync),
        DrillCommand.Create(),
    };

    private static int List(Invocation call)
    {
        IReadOnlyList<ListedBackup> backups = OpenedBackup.ListFolder(call.Get(Folder));
        Print(call, backups);
        return backups.All(static backup => backup.Problem is null) ? ExitCode.Done : ExitCode.Failed;
    }

    private static int Verify(Invocation call)
    {
        string path = Path.GetFullPath(call.Get(OpenedBackup.Argument));
        string[] files = Directory.Exists(path) ? [.. OpenedBackup.ListFolder(path).Select(each => Path.Combine(path, each.Name))] : [path];
        int code = files.Length > 0 ? ExitCode.Done : throw OpenedBackup.NoneIn(path);
        foreach (string file in files)
        {
            try
            {
                using FileStream stream = BackupReport.Open(file);
                call.Printer.Print(BackupReport.Describe(call, stream, file), to => to.WriteLine($"{file} is intact."), inSeries: true);
            }
            catch (Exception failure) when (failure is ConsensusException or IOException or UnauthorizedAccessException)
            {
                Printer.Tell(failure.Message);
                code = ExitCode.Failed;
            }
        }

        return code;
    }

    private static async Task<int> PruneAsync(Invocation call)
    {
        if (call.Get(Age) is null && call.Get(Keep) is null)
            throw new ToolException(ExitCode.Usage, "Say what to delete: --older-than 7d, --keep 10, or both.");
        long beforeMs = call.Get(Age) is { } age
            ? (TimeProvider.System.GetUtcNow() - GlobalOptions.DurationOf(Age, age, isAge: true)).ToUnixTimeMilliseconds()
            : long.MaxValue;
        var target = new FolderBackupTarget(call.Get(Folder));
        IReadOnlyList<ListedBackup> all, expired;
        using (new Progress("Checking the backups that stay"))
        {
            all = OpenedBackup.ListFolder(call.Get(Folder));
            expired = await new BackupCatalog(target).FindExpiredAsync(all, beforeMs, call.Get(Keep) ?? 1, call.Cancellation);
        }

        // A file that can't be read never expires, so the folder would fill unnoticed.
        ListedBackup[] unreadable = [.. all.Where(static backup => backup.Problem is not null)];
        Print(call, [.. unreadable, .. expired]);
        if (expired.Count > 0 && !call.Get(Yes))
            throw new ToolException(ExitCode.NotConfirmed, "Nothing was deleted. To delete these, run the command again with --yes.");
        int deleted = 0;
        foreach (ListedBackup backup in expired)
        {
            try
            {
                await target.DeleteAsync(backup.Name, call.Cancellation);
                deleted++;
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // One file that is on hold must not keep all later ones.
                Printer.Tell($"{backup.Name} can't be deleted: {failure.Message}");
            }
        }

        Printer.Tell($"Backups deleted: {deleted}.");
        return deleted == expired.Count && unreadable.Length == 0 ? ExitCode.Done : ExitCode.Failed;
    }

    private static void Print(Invocation call, IReadOnlyList<ListedBackup> backups)
    {
        var table = new Table("FILE", "NODE", "SIZE", "KEY", "FROM", "UNTIL", "INDEXES");
        var all = new JsonArray();
        var previous = new Dictionary<Guid, BackupSummary>();
        foreach ((string name, long size, BackupSummary? own, string? problem) in backups)
        {
            if (own is null)
            {
                Printer.Tell(problem!);
                continue;
            }

            BackupSummary summary = own.After(previous.GetValueOrDefault(own.Cluster, own));
            previous[own.Cluster] = own;
            JsonObject json = BackupReport.ToJson(summary, Path.GetFullPath(Path.Combine(call.Get(Folder), name)), size);
            all.Add(json);
            string indexes = string.Join(", ", summary.Groups.Select(static group => $"{group.Name} {group.FirstIndex}-{group.LastIndex}"));
            string from = summary.HasMoments ? json["restores_from"]?.ToString() ?? "beginning" : "whole-only";
            table.Add(name, summary.Node, size, summary.KeyId ?? "none", from, json["restores_until"], indexes);
        }

        call.Printer.Print(all, table.Write);
    }
}
