using ReplicatedState.Runtime.Recovery;

namespace ReplicatedState.AspNetCore.Tests.Observability;

/// <summary>A folder of backups that hangs, damages a file, or refuses to delete one.</summary>
internal sealed class TroubledFolder(string path) : IBackupTarget
{
    private readonly FolderBackupTarget _folder = new(path);

    /// <summary>Writes wait for this, and ignore their token meanwhile.</summary>
    public TaskCompletionSource? Mount { get; init; }

    public TaskCompletionSource IsWriting { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string? Immutable { get; set; }

    /// <summary>Whether the first file is damaged behind its summary, and can't be deleted.</summary>
    public bool SpoilsFirst { get; init; }

    public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken) => _folder.ListAsync(cancellationToken);

    public async Task WriteAsync(string name, Func<Stream, Task> write, CancellationToken cancellationToken)
    {
        IsWriting.TrySetResult();
        await (Mount?.Task ?? Task.CompletedTask);
        await _folder.WriteAsync(name, write, cancellationToken);
        if (!SpoilsFirst || Immutable is not null)
            return;
        Immutable = name;
        byte[] content = await File.ReadAllBytesAsync(Path.Combine(path, name), cancellationToken);
        content[^100] ^= 1;
        await File.WriteAllBytesAsync(Path.Combine(path, name), content, cancellationToken);
    }

    public Task<Stream> OpenReadAsync(string name, CancellationToken cancellationToken) =>
        _folder.OpenReadAsync(name, cancellationToken);

    public Task DeleteAsync(string name, CancellationToken cancellationToken) =>
        name == Immutable ? throw new UnauthorizedAccessException("It is on hold.") : _folder.DeleteAsync(name, cancellationToken);
}
