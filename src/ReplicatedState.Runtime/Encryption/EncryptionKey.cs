using System.Buffers.Binary;
using System.Security.Cryptography;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Runtime.Encryption;

/// <summary>A key for AES-256-GCM. No member shows its bytes. Safe for concurrent use.</summary>
public sealed class EncryptionKey
{
    internal const int SizeBytes = 32;
    private readonly byte[] _bytes;

    /// <summary>Copies a key.</summary>
    /// <exception cref="ArgumentOutOfRangeException">It doesn't have 32 bytes.</exception>
    public EncryptionKey(ReadOnlySpan<byte> bytes)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(bytes.Length, SizeBytes);
        _bytes = bytes.ToArray();
        Id = BinaryPrimitives.ReadUInt64BigEndian(HMACSHA256.HashData(bytes, "ReplicatedState key id"u8));
    }

    /// <summary>Stored with all that the key encrypts. So a wrong key and changed bytes get different messages.</summary>
    internal ulong Id { get; }

    internal ReadOnlySpan<byte> Bytes => _bytes;

    /// <summary>Reads a key: 32 bytes in base64, or <c>file:PATH</c> or <c>env:NAME</c>, which hold them.</summary>
    /// <param name="source">The key, or where it is.</param>
    /// <param name="directory">Where a relative path starts.</param>
    /// <exception cref="FormatException">There is no such key. The message names the cause, and never the key.</exception>
    public static EncryptionKey Read(string source, string directory = ".") => new(KeySource.Read(source, directory));

    /// <summary>The key's id, which is no secret.</summary>
    public override string ToString() => $"{Id:x16}";

    internal static EncryptionKey Draw(IEntropy entropy)
    {
        Span<byte> bytes = stackalloc byte[SizeBytes];
        entropy.Fill(bytes);
        return new EncryptionKey(bytes);
    }

    /// <summary>Chooses the master key that something was encrypted with.</summary>
    /// <exception cref="StorageFailedException">It isn't among the given ones.</exception>
    internal static EncryptionKey Choose(IReadOnlyList<EncryptionKey> given, ulong id, string what) =>
        given.FirstOrDefault(key => key.Id == id) ?? throw new StorageFailedException(given.Count == 0
            ? $"The encryption key is missing: {what} is encrypted with the key {id:x16}. "
                + "A node needs security.enable_encryption and security.encryption_key; rsctl needs --encryption-key."
            : $"The encryption key is wrong: {what} is encrypted with the key {id:x16}, not with {string.Join(" or ", given)}. "
                + "After a change of the key, give the old one too: security.previous_encryption_key, or a second --encryption-key.");
}
