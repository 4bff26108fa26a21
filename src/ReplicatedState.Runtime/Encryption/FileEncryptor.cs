using System.Buffers;
using System.Buffers.Binary;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Runtime.Encryption;

/// <summary>Encrypts a file from its beginning to its end, with a key of its own. Used by one thread at a time.</summary>
/// <remarks>
/// <code>
/// header    "RSCRYP", format u16, a record with the file's key
/// block …   a record with 32 KiB; the last one has fewer, or none
/// </code>
/// The context of a block is its number, and only the last one is short. So blocks can't be exchanged, and the file can't be cut.
/// </remarks>
internal sealed class FileEncryptor : IDisposable
{
    public const int HeaderBytes = 8 + Cipher.OverheadBytes + EncryptionKey.SizeBytes;
    public const int BlockBytes = 32 * 1024;
    public const int RecordBytes = Cipher.OverheadBytes + BlockBytes;

    private readonly ArrayBufferWriter<byte> _output = new();
    private readonly byte[] _block = new byte[BlockBytes];
    private readonly IEntropy _entropy;
    private readonly Cipher _cipher;
    private int _filled;

    /// <param name="outer">Encrypts the file's key.</param>
    /// <param name="context">What a reader must present to get that key.</param>
    /// <param name="entropy">Draws the key and the nonces.</param>
    public FileEncryptor(EncryptionKey outer, ReadOnlySpan<byte> context, IEntropy entropy)
    {
        _entropy = entropy;
        _cipher = new Cipher(EncryptionKey.Draw(entropy));
        using var wrapping = new Cipher(outer);
        _output.Write(Magic);
        _output.Write(wrapping.Encrypt(_cipher.Key.Bytes, context, entropy));
    }

    public static ReadOnlySpan<byte> Magic => "RSCRYP\u0001\0"u8;

    /// <summary>The size of the file for a size of its content.</summary>
    public static long SizeFor(long plainBytes) => HeaderBytes + plainBytes + (((plainBytes / BlockBytes) + 1) * Cipher.OverheadBytes);

    public static Span<byte> ContextOf(long block, Span<byte> context)
    {
        BinaryPrimitives.WriteInt64LittleEndian(context, block);
        return context;
    }

    /// <summary>Takes content, and returns the next bytes of the file. They are valid until the next call.</summary>
    public ReadOnlyMemory<byte> Append(ReadOnlySpan<byte> plain)
    {
        while (!plain.IsEmpty)
        {
            int taken = Math.Min(plain.Length, BlockBytes - _filled);
            plain[..taken].CopyTo(_block.AsSpan(_filled));
            plain = plain[taken..];
            if ((_filled += taken) == BlockBytes)
                EndBlock();
        }

        ReadOnlyMemory<byte> bytes = _output.WrittenMemory;
        _output.ResetWrittenCount();
        return bytes;
    }

    /// <summary>Returns the last bytes of the file.</summary>
    public ReadOnlyMemory<byte> Finish()
    {
        EndBlock();
        return _output.WrittenMemory;
    }

    public void Dispose() => _cipher.Dispose();

    private void EndBlock()
    {
        Span<byte> context = ContextOf(_cipher.Records, stackalloc byte[sizeof(long)]);
        _output.Advance(_cipher.Encrypt(_block.AsSpan(0, _filled), context, _entropy, _output.GetSpan(RecordBytes)));
        _filled = 0;
    }
}
