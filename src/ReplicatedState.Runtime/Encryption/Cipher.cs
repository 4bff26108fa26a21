using System.Buffers.Binary;
using System.Security.Cryptography;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Runtime.Encryption;

/// <summary>Encrypts and decrypts records with one key, by AES-256-GCM. Used by one thread at a time.</summary>
/// <remarks>
/// A record is: key id u64, random nonce of 12 bytes, tag of 16 bytes, ciphertext. Its context is GCM's additional data: it isn't stored,
/// and a record is refused in any other context.
/// </remarks>
internal sealed class Cipher(EncryptionKey key) : IDisposable
{
    public const int OverheadBytes = TagAt + TagBytes;

    public const int NonceBytes = 12;

    /// <summary>The limit for random nonces under one key (NIST SP 800-38D, 8.3).</summary>
    public const long RecordsMax = 1L << 32;

    private const int NonceAt = sizeof(ulong);
    private const int TagAt = NonceAt + NonceBytes;
    private const int TagBytes = 16;

    private readonly AesGcm _aes = new(key.Bytes, TagBytes);

    public EncryptionKey Key => key;

    /// <summary>How many records were encrypted.</summary>
    public long Records { get; private set; }

    /// <summary>The id of a record's key; 0 if the bytes are too few for a record.</summary>
    public static ulong KeyIdOf(ReadOnlySpan<byte> record) =>
        record.Length < OverheadBytes ? 0 : BinaryPrimitives.ReadUInt64BigEndian(record);

    /// <summary>Writes a record to the beginning of <paramref name="into"/>, and returns its size.</summary>
    public int Encrypt(ReadOnlySpan<byte> plain, ReadOnlySpan<byte> context, IEntropy entropy, Span<byte> into)
    {
        Span<byte> nonce = stackalloc byte[NonceBytes];
        entropy.Fill(nonce);
        return EncryptWith(nonce, plain, context, into);
    }

    /// <summary>The same with a random nonce that the caller has drawn, and uses for nothing else.</summary>
    public int EncryptWith(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> plain, ReadOnlySpan<byte> context, Span<byte> into)
    {
        BinaryPrimitives.WriteUInt64BigEndian(into, key.Id);
        nonce[..NonceBytes].CopyTo(into[NonceAt..TagAt]);
        _aes.Encrypt(into[NonceAt..TagAt], plain, into.Slice(OverheadBytes, plain.Length), into[TagAt..OverheadBytes], context);
        Records++;
        return OverheadBytes + plain.Length;
    }

    public byte[] Encrypt(ReadOnlySpan<byte> plain, ReadOnlySpan<byte> context, IEntropy entropy)
    {
        byte[] record = new byte[OverheadBytes + plain.Length];
        Encrypt(plain, context, entropy, record);
        return record;
    }

    /// <summary>The content of a record; null if the record or its context was changed.</summary>
    public byte[]? Decrypt(ReadOnlySpan<byte> record, ReadOnlySpan<byte> context)
    {
        byte[] plain = new byte[Math.Max(0, record.Length - OverheadBytes)];
        return TryDecrypt(record, context, plain) ? plain : null;
    }

    /// <summary>Writes a record's content to the beginning of <paramref name="into"/>. False if record or context was changed.</summary>
    public bool TryDecrypt(ReadOnlySpan<byte> record, ReadOnlySpan<byte> context, Span<byte> into)
    {
        if (record.Length < OverheadBytes || KeyIdOf(record) != key.Id)
            return false;
        try
        {
            ReadOnlySpan<byte> text = record[OverheadBytes..];
            _aes.Decrypt(record[NonceAt..TagAt], text, record[TagAt..OverheadBytes], into[..text.Length], context);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }

    public void Dispose() => _aes.Dispose();
}
