using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>Keeps backups in a folder, which is created if it is missing. Only their owner can read the files.</summary>
/// <remarks>On Windows, the files inherit the permissions of the folder.</remarks>
public sealed class FolderBackupTarget(string folder) : IBackupTarget
{
    /// <summary>A younger unfinished file may be one that another node is writing.</summary>
    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromDays(1);

    private readonly IDisk _disk = LocalDisk.ForThisSystem();
    private readonly string _folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken) => Task.FromResult(_disk.ListFiles(_folder));

    /// <inheritdoc/>
    public async Task WriteAsync(string name, Func<Stream, Task> write, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(write);
        using PendingFile file = Begin(name);
        await write(file.Stream).ConfigureAwait(false);
        file.Complete();
    }

    /// <inheritdoc/>
    public Task<Stream> OpenReadAsync(string name, CancellationToken cancellationToken) => Task.FromResult<Stream>(
        new FileStream(Path.Combine(_folder, name), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));

    /// <inheritdoc/>
    public Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        new FileInfo(Path.Combine(_folder, name)).Delete();
        return Task.CompletedTask;
    }

    /// <summary>Begins a file, and removes what crashed writers have left.</summary>
    internal PendingFile Begin(string name)
    {
        _disk.CreateDirectory(_folder);
        foreach (FileInfo part in new DirectoryInfo(_folder).GetFiles($"*{BackupSummary.Extension}.*.part"))
        {
            try
            {
                if (TimeProvider.System.GetUtcNow() - part.LastWriteTimeUtc > AbandonedAfter)
                    part.Delete();
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // Another user's leftover must not prevent new backups.
            }
        }

        return new PendingFile(Path.Combine(_folder, name));
    }
}
