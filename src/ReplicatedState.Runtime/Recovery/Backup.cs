using System.Security.Cryptography;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>The state of all groups of a node, to be written as one file. Used by one thread at a time.</summary>
/// <remarks>
/// Its snapshots and entries stay readable, and take their space on the disk, until this is disposed. If space gets low, the node compacts
/// its log nevertheless. After that it keeps no entries for this backup, and writing it may fail.
/// </remarks>
public sealed class Backup : IDisposable
{
    private readonly IEnumerable<ReadOnlyMemory<byte>> _pieces;
    private readonly IBackupSource _source;

    internal Backup(
        BackupSummary summary,
        BackupHeader header,
        IEnumerable<ReadOnlyMemory<byte>> parts,
        EncryptionKey? key,
        IEntropy entropy,
        IBackupSource source)
    {
        (Summary, _source) = (summary, source);
        byte[] table = BackupFormat.Frame(BackupFormat.Bare, header.Encode());
        (_pieces, Length) = (parts.Prepend(table), table.Length + header.PartBytes);
        if (key is null && header.Logs.Count == 0)
            return;
        byte[] head = summary.Encode();
        if (key is not null)
            (_pieces, Length) = (Encrypt(_pieces, key, head, entropy), FileEncryptor.SizeFor(Length));
        _pieces = AppendHash(_pieces.Prepend(BackupFormat.Frame(BackupFormat.WithSummary, head)));
        Length += BackupFormat.PreambleBytes + head.Length + SHA256.HashSizeInBytes;
    }

    /// <summary>The size of the file in bytes.</summary>
    public long Length { get; }

    internal BackupSummary Summary { get; }

    /// <summary>Writes the file, a piece at a time. <c>rsctl backup verify</c> checks the result.</summary>
    /// <exception cref="StorageFailedException">A snapshot or an entry can't be read.</exception>
    public Task WriteToAsync(Stream destination, CancellationToken cancellationToken = default) =>
        WriteToAsync(destination, Timeout.InfiniteTimeSpan, cancellationToken);

    /// <summary>Closes the snapshots, and lets the node compact its log.</summary>
    public void Dispose() => _source.Dispose();

    /// <summary>Lets the node compact its log, after which writing may fail. Unlike <see cref="Dispose"/>, for any thread.</summary>
    internal void ReleaseLog() => _source.ReleaseLog();

    /// <summary>Writes the file, and is cancelled if the destination doesn't take a piece within a time.</summary>
    internal async Task WriteToAsync(Stream destination, TimeSpan patience, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(destination);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            foreach (ReadOnlyMemory<byte> piece in _pieces)
            {
                limit.CancelAfter(patience);
                await destination.WriteAsync(piece, limit.Token).ConfigureAwait(false);
                limit.CancelAfter(Timeout.InfiniteTimeSpan);
            }
        }
        catch (Exception error) when (error is LogReadException or InvalidSnapshotException)
        {
            throw new StorageFailedException(_source.Explain(error), error);
        }
    }

    private static IEnumerable<ReadOnlyMemory<byte>> Encrypt(
        IEnumerable<ReadOnlyMemory<byte>> pieces, EncryptionKey key, byte[] context, IEntropy entropy)
    {
        using var encryptor = new FileEncryptor(key, context, entropy);
        foreach (ReadOnlyMemory<byte> piece in pieces)
            yield return encryptor.Append(piece.Span);
        yield return encryptor.Finish();
    }

    private static IEnumerable<ReadOnlyMemory<byte>> AppendHash(IEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (ReadOnlyMemory<byte> piece in pieces)
        {
            hash.AppendData(piece.Span);
            yield return piece;
        }

        yield return hash.GetHashAndReset();
    }
}
