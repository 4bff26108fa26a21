namespace ReplicatedState.Runtime.Recovery;

/// <summary>
/// Where scheduled backups are kept. Register one as a service to use it instead of <c>backup.folder</c>. Several nodes may use the same
/// place at the same time.
/// </summary>
public interface IBackupTarget
{
    /// <summary>The names of all files, in any order.</summary>
    Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken);

    /// <summary>Stores what <paramref name="write"/> writes. The name is listed only when the file is complete and durable.</summary>
    Task WriteAsync(string name, Func<Stream, Task> write, CancellationToken cancellationToken);

    /// <summary>Opens a file as a stream that can seek. The caller disposes it.</summary>
    /// <exception cref="IOException">There is no such file, or it can't be read.</exception>
    Task<Stream> OpenReadAsync(string name, CancellationToken cancellationToken);

    /// <summary>Deletes a file, if it exists.</summary>
    Task DeleteAsync(string name, CancellationToken cancellationToken);
}
