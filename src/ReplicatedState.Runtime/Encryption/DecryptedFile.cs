using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Encryption;

/// <summary>The content of a file that a <see cref="FileEncryptor"/> wrote. Every block is authenticated before it is used.</summary>
internal sealed class DecryptedFile : ReadOnlyFile
{
    private readonly IStorageFile _file;
    private readonly EncryptionKey _key;
    private Block _last;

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
        _key = new EncryptionKey(outer.Decrypt(record, context) ?? throw Changed("its header fails authentication"));
        _last = Load((file.Length - header.Length) / FileEncryptor.RecordBytes);
        Length = (_last.Number * FileEncryptor.BlockBytes) + _last.Plain.Length;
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
        for (int done = 0; done < count;)
        {
            (long number, long within) = Math.DivRem(offset + done, FileEncryptor.BlockBytes);
            Block block = _last is var last && last.Number == number ? last : _last = Load(number);
            int taken = Math.Min(count - done, block.Plain.Length - (int)within);
            block.Plain.AsSpan((int)within, taken).CopyTo(into[done..]);
            done += taken;
        }

        return count;
    }

    public override void Dispose()
    {
        _file.Dispose();
        base.Dispose();
    }

    private Block Load(long number)
    {
        long at = FileEncryptor.HeaderBytes + (number * FileEncryptor.RecordBytes);
        byte[] record = new byte[FileEncryptor.RecordBytes];
        using var cipher = new Cipher(_key);
        return new Block(
            number,
            cipher.Decrypt(record.AsSpan(0, _file.Read(at, record)), FileEncryptor.ContextOf(number))
                ?? throw Changed($"the block at offset {at} fails authentication"));
    }

    private InvalidSnapshotException Changed(string why) => new($"{Path} was tampered with or is damaged: {why}.");

    private sealed record Block(long Number, byte[] Plain);
}
