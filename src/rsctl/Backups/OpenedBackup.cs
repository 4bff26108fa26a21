using System.CommandLine;
using ReplicatedState.Cli.Output;
using ReplicatedState.Runtime.Recovery;

namespace ReplicatedState.Cli.Backups;

/// <summary>The backup that a command works on, checked: the named file, or one from the named folder.</summary>
internal sealed record OpenedBackup(FileStream Stream, BackupFile File) : IDisposable
{
    public static Argument<string> Argument { get; } = new("path") { Description = "A backup, or a folder of them." };

    private OpenedBackup? Earlier { get; init; }

    /// <summary>From a folder, takes what a point to restore needs; without one, the newest backup.</summary>
    public static OpenedBackup Choose(Invocation call, string path, RestorePoint? point = null)
    {
        path = Path.GetFullPath(path);
        if (!Directory.Exists(path))
            return Open(call, path, null);
        IReadOnlyList<ListedBackup> all = ListFolder(path);
        if (all.Count == 0)
            throw NoneIn(path);
        // It may be the newest one, and an older one must not take its place unnoticed.
        if (all[0].Problem is { } problem)
            throw new ToolException(ExitCode.Failed, $"{problem} Move it out of {path}, or name a file.");
        if (point is null && all.LastOrDefault(other => IsAhead(other.Summary!, all[^1].Summary!)) is { } ahead)
            Printer.Tell($"{ahead.Name} has entries that the newer {all[^1].Name} lacks. Name it to use it.");
        OpenedBackup? opened = null;
        foreach (ListedBackup chosen in point?.Choose(all, HasKey) ?? [all[^1]])
        {
            Printer.Tell($"Using {chosen.Name}.");
            opened = Open(call, Path.Combine(path, chosen.Name), opened);
        }

        return opened!;

        static bool IsAhead(BackupSummary one, BackupSummary other) => one.Cluster == other.Cluster && one.IsAheadOf(other);

        bool HasKey(ListedBackup backup) => backup.Summary!.KeyId is not { } id || call.Keys.Any(key => key.ToString() == id);
    }

    public static IReadOnlyList<ListedBackup> ListFolder(string folder) => Directory.Exists(folder)
        ? new BackupCatalog(new FolderBackupTarget(folder)).ListAsync(default).GetAwaiter().GetResult()
        : throw new ToolException(ExitCode.Failed, $"There is no folder {Path.GetFullPath(folder)}.");

    public static ToolException NoneIn(string folder) => new(ExitCode.Failed, $"{folder} has no backup (*{BackupSummary.Extension}).");

    public void Dispose()
    {
        Stream.Dispose();
        Earlier?.Dispose();
    }

    private static OpenedBackup Open(Invocation call, string path, OpenedBackup? earlier)
    {
        FileStream stream = BackupReport.Open(path);
        try
        {
            BackupFile file = BackupReport.Check(call, stream, path);
            return new OpenedBackup(stream, earlier is null ? file : file.After(earlier.File)) { Earlier = earlier };
        }
        catch
        {
            stream.Dispose();
            earlier?.Dispose();
            throw;
        }
    }
}
