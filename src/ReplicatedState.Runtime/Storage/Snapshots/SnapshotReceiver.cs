using System.Collections.Immutable;
using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Storage;

/// <summary>
/// Receives a snapshot file that another node sends, piece by piece. Received bytes stay when the receiver is disposed, so that a transfer
/// can resume.
/// </summary>
/// <remarks>Used by one thread at a time.</remarks>
public sealed class SnapshotReceiver : IDisposable
{
    private readonly IDisk _disk;
    private readonly GroupId _group;
    private readonly LogPosition _position;
    private readonly string _path;
    private readonly string _part;
    private readonly ImmutableArray<byte> _sha256;
    private readonly IStorageFile _file;
    private readonly SnapshotOutput _output;
    private long _earlierBytes;

    internal SnapshotReceiver(
        IDisk disk, GroupId group, LogPosition position, string path, string part, long sizeBytes, ImmutableArray<byte> sha256)
    {
        _disk = disk;
        _group = group;
        _position = position;
        _path = path;
        _part = part;
        _sha256 = sha256;
        SizeBytes = sizeBytes;
        _file = disk.Open(part, FileOpenMode.ExistingOrNew);
        _output = new SnapshotOutput(_file);
        if (_file.Length > sizeBytes)
            _file.SetLength(0);
        ReceivedBytes = _earlierBytes = _file.Length;
    }

    /// <summary>The size of the whole file.</summary>
    public long SizeBytes { get; }

    /// <summary>The offset of the next piece: the number of bytes that have arrived so far, including earlier attempts.</summary>
    public long ReceivedBytes { get; private set; }

    /// <summary>Whether this is the announced file.</summary>
    internal bool Receives(LogPosition position, long sizeBytes, ImmutableArray<byte> sha256) =>
        position == _position && sizeBytes == SizeBytes && sha256.SequenceEqual(_sha256);

    /// <summary>
    /// Adds a piece. A piece that was received before, or that leaves a gap, changes nothing: the sender continues at
    /// <see cref="ReceivedBytes"/>.
    /// </summary>
    /// <returns>True if the piece was the next one.</returns>
    /// <exception cref="InvalidSnapshotException">It reaches beyond the announced size.</exception>
    public bool Append(long offset, ReadOnlySpan<byte> piece)
    {
        if (offset != ReceivedBytes)
            return false;
        if (piece.Length > SizeBytes - offset)
            throw new InvalidSnapshotException(
                $"A snapshot of {SizeBytes} bytes was announced, and a piece at {offset} has {piece.Length}: {_part}.");
        WriteAgain();
        _output.Write(offset, piece);
        ReceivedBytes += piece.Length;
        return true;
    }

    /// <summary>Checks the whole file, makes it durable and gives it its final name (persistence rule P9).</summary>
    /// <exception cref="InvalidSnapshotException">
    /// It isn't the announced file, or is damaged. The received bytes are deleted, so that a new transfer begins from the start.
    /// </exception>
    /// <exception cref="StorageFailedException">A write, the sync or the rename failed.</exception>
    public StoredSnapshot Complete()
    {
        if (ReceivedBytes != SizeBytes)
            throw new InvalidSnapshotException($"Only {ReceivedBytes} of {SizeBytes} bytes of the snapshot have arrived: {_part}.");
        WriteAgain();
        _file.SyncData();
        try
        {
            StoredSnapshot received = SnapshotFile.Verify(_disk, _part);
            if (!received.Sha256.SequenceEqual(_sha256) || !received.IsOf(_group, _position))
                throw new InvalidSnapshotException($"The snapshot that arrived isn't the one that was announced: {_part}.");
            _file.Dispose();
            _disk.Publish(_part, _path);
            return received with { Path = _path };
        }
        catch (InvalidSnapshotException)
        {
            _file.Dispose();
            _disk.Delete(_part);
            throw;
        }
    }

    /// <summary>
    /// Writes the bytes of an earlier attempt again, because they may exist only in the cache: after a failed sync, the next sync would
    /// succeed without them. It waits until the file is continued, so that a refused offer costs no writes.
    /// </summary>
    private void WriteAgain()
    {
        if (_earlierBytes == 0)
            return;
        byte[] bytes = new byte[Math.Min(_earlierBytes, 256 * 1024)];
        for (long offset = 0; offset < _earlierBytes; offset += bytes.Length)
            _output.Write(offset, bytes.AsSpan(0, _file.Read(offset, bytes)));
        _earlierBytes = 0;
    }

    /// <summary>Closes the file, and keeps the received bytes.</summary>
    public void Dispose() => _file.Dispose();
}
