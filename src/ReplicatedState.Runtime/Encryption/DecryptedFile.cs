using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Encryption;

/// <summary>The content of a file that a <see cref="FileEncryptor"/> wrote. Every block is authenticated before it is used.</summary>
internal sealed class DecryptedFile : ReadOnlyFile
{
    private readonly Lock _gate = new();
    private readonly byte[] _record = new byte[FileEncryptor.RecordBytes];
    private readonly byte[] _block = new byte[FileEncryptor.BlockBytes];
    private readonly IStorageFile _file;
    private readonly Cipher _cipher;
    private (long Number, int Length)? _loaded;

    /// <param name="file">The encrypted file, which is closed together with this one.</param>
    /// <param name="findKey">Finds the key that encrypts the file's key, by its id.</param>
    /// <param name="context">As it was given to the encryptor.</param>
    /// <exception cref="InvalidSnapshotException">The file was changed, or isn't encrypted.</exception>
    public DecryptedFile(IStorageFile file, Func<ulong, EncryptionKey?> findKey, ReadOnlySpan<byte> context)
        : base(file.Path)
    {
        _file = file;
        Span<byte> header = stackalloc byte[FileEncryptor.HeaderBytes];
        if (file.Read(0, header) < header.Length || !header.StartsWith(FileEncryptor.Magic))
            throw Changed("it doesn't begin like an encrypted file");
        Span<byte> record = header[FileEncryptor.Magic.Length..];
        using var outer = new Cipher(findKey(Cipher.KeyIdOf(record)) ?? throw Changed("no key of this node has encrypted it"));
        _cipher = new Cipher(new EncryptionKey(outer.Decrypt(record, context) ?? throw Changed("its header fails authentication")));
        try
        {
            long last = (file.Length - header.Length) / FileEncryptor.RecordBytes;
            Length = (last * FileEncryptor.BlockBytes) + Load(last).Length;
        }
        catch
        {
            _cipher.Dispose();
            throw;
        }
    }

    public override long Length { get; }

    public static bool IsEncrypted(IStorageFile file)
    {
        Span<byte> start = stackalloc byte[FileEncryptor.Magic.Length];
        return start[..file.Read(0, start)].SequenceEqual(FileEncryptor.Magic);
    }

    public override int Read(long offset, Span<byte> into)
    {
        int count = (int)Math.Clamp(Length - offset, 0, into.Length);
        lock (_gate)
        {
            for (int done = 0; done < count;)
            {
                (long number, long within) = Math.DivRem(offset + done, FileEncryptor.BlockBytes);
                ReadOnlySpan<byte> rest = Load(number)[(int)within..];
                int taken = Math.Min(count - done, rest.Length);
                rest[..taken].CopyTo(into[done..]);
                done += taken;
            }
        }

        return count;
    }

    public override void Dispose()
    {
        lock (_gate)
            _cipher.Dispose();
        _file.Dispose();
        base.Dispose();
    }

    private ReadOnlySpan<byte> Load(long number)
    {
        if (_loaded?.Number != number)
        {
            _loaded = null; // a failure overwrites the block too
            long at = FileEncryptor.HeaderBytes + (number * FileEncryptor.RecordBytes);
            ReadOnlySpan<byte> record = _record.AsSpan(0, _file.Read(at, _record));
            if (!_cipher.TryDecrypt(record, FileEncryptor.ContextOf(number, stackalloc byte[sizeof(long)]), _block))
                throw Changed($"the block at offset {at} fails authentication");
            _loaded = (number, record.Length - Cipher.OverheadBytes);
        }

        return _block.AsSpan(0, _loaded.Value.Length);
    }

    private InvalidSnapshotException Changed(string why) => new($"{Path} was tampered with or is damaged: {why}.");
}
