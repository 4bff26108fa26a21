using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>The snapshots of all groups of a node, to be written as one file. Used by one thread at a time.</summary>
/// <remarks>The snapshots stay readable, and take their space on the disk, until this is disposed.</remarks>
public sealed class Backup : IDisposable
{
    private readonly byte[] _header;
    private readonly IReadOnlyList<IStorageFile> _files;

    internal Backup(BackupHeader header, IReadOnlyList<IStorageFile> files)
    {
        _header = header.Encode();
        _files = files;
        Length = _header.Length + header.Lengths.Sum();
    }

    /// <summary>The size of the file in bytes.</summary>
    public long Length { get; }

    /// <summary>Writes the file, with 256 KiB in memory at a time. <c>rsctl snapshot verify</c> checks the result.</summary>
    /// <exception cref="StorageFailedException">A snapshot can't be read.</exception>
    public async Task WriteToAsync(Stream destination, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        await destination.WriteAsync(_header, cancellationToken).ConfigureAwait(false);
        byte[] buffer = new byte[SnapshotFileFormat.ChunkBytesMax];
        foreach (IStorageFile file in _files)
        {
            for (long offset = 0; file.Read(offset, buffer) is var read and > 0; offset += read)
                await destination.WriteAsync(buffer.AsMemory(0, read), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Closes the snapshots.</summary>
    public void Dispose()
    {
        foreach (IStorageFile file in _files)
            file.Dispose();
    }
}
