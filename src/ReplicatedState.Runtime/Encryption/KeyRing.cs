using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Encryption;

/// <summary>How far a data directory is encrypted. The numbers are on disk.</summary>
internal enum EncryptionStage : byte
{
    /// <summary>The log is plain. Snapshots may be encrypted.</summary>
    Begun = 1,

    /// <summary>The snapshots are encrypted, and an encrypted copy of the log is durable. The log itself may be in any state.</summary>
    Copied = 2,

    /// <summary>The same, for a store whose files are deleted. Half deleted, they wouldn't show which store it was.</summary>
    CopiedFromFiles = 3,

    /// <summary>Everything is encrypted.</summary>
    Done = 4,
}

/// <summary>The data keys of one node: the file <c>keys</c>, which the master key encrypts. Safe for concurrent use.</summary>
/// <remarks>
/// The file is "RSKEYS", format u16, one <see cref="Cipher"/> record with the stage and the keys, and a CRC32C. Only this file depends on
/// the master key, so one rename changes that key. A data key is durable before it is used, and no later process encrypts with it.
/// </remarks>
internal sealed class KeyRing(IDisk disk, string path, RaftId node, EncryptionKey master, IEntropy entropy)
{
    private readonly Lock _gate = new();
    private volatile ImmutableSortedDictionary<ulong, EncryptionKey> _keys = ImmutableSortedDictionary<ulong, EncryptionKey>.Empty;
    private volatile EncryptionKey _master = master;
    private volatile EncryptionKey? _current;

    public EncryptionStage Stage { get; private set; } = EncryptionStage.Begun;

    public EncryptionKey Master => _master;

    /// <summary>The data key for what is written next. It is drawn at its first use, so a tool that only reads changes nothing.</summary>
    public EncryptionKey Current => _current ?? Renew();

    public IEntropy Entropy => entropy;

    private static ReadOnlySpan<byte> Magic => "RSKEYS\u0001\0"u8;

    /// <summary>Reads the file; null if there is none.</summary>
    /// <exception cref="StorageFailedException">The master key is missing or wrong, or the file was changed.</exception>
    public static KeyRing? Read(IDisk disk, string path, RaftId node, IReadOnlyList<EncryptionKey> masters, IEntropy entropy)
    {
        if (!disk.FileExists(path))
            return null;
        using IStorageFile file = disk.Open(path, FileOpenMode.Existing);
        Span<byte> bytes = new byte[file.Length];
        if (file.Read(0, bytes) < Magic.Length + sizeof(uint)
            || !bytes.StartsWith(Magic)
            || Crc32C.Of(bytes[..^sizeof(uint)]) != BinaryPrimitives.ReadUInt32LittleEndian(bytes[^sizeof(uint)..]))
            throw Unusable("is damaged");
        Span<byte> record = bytes[Magic.Length..^sizeof(uint)];
        using var cipher = new Cipher(
            EncryptionKey.Choose(masters, Cipher.KeyIdOf(record), $"the data directory {Path.GetDirectoryName(path)}"));
        byte[] plain = cipher.Decrypt(record, ContextOf(node)) ?? throw Unusable("was tampered with, or is that of another node");
        return new KeyRing(disk, path, node, cipher.Key, entropy)
        {
            Stage = (EncryptionStage)plain[0],
            _keys = plain[1..].Chunk(EncryptionKey.SizeBytes)
                .Select(static key => new EncryptionKey(key))
                .ToImmutableSortedDictionary(static key => key.Id, static key => key),
        };

        StorageFailedException Unusable(string why) => new(
            $"The file of data keys {path} {why}. Put this node's own current file back, and its own node.json. {Advice.ReplaceNode}");
    }

    public EncryptionKey? Find(ulong id) => _keys.GetValueOrDefault(id);

    /// <summary>Begins a new data key, and optionally changes the master key. Durable when it returns.</summary>
    public EncryptionKey Renew(EncryptionKey? newMaster = null)
    {
        lock (_gate)
        {
            EncryptionKey key = EncryptionKey.Draw(entropy);
            Write(newMaster ?? _master, Stage, _keys.SetItem(key.Id, key));
            return _current = key;
        }
    }

    /// <summary>Durable when it returns.</summary>
    public void Reach(EncryptionStage stage)
    {
        lock (_gate)
            Write(_master, stage, _keys);
    }

    /// <summary>Binds the data keys, and so all records, to one member of one cluster: no other directory has its id.</summary>
    private static byte[] ContextOf(RaftId node) => Encoding.ASCII.GetBytes($"keys {node}");

    private void Write(EncryptionKey under, EncryptionStage stage, ImmutableSortedDictionary<ulong, EncryptionKey> keys)
    {
        using var cipher = new Cipher(under);
        byte[] plain = [(byte)stage, .. keys.Values.SelectMany(static key => key.Bytes.ToArray())];
        Span<byte> bytes = [.. Magic, .. cipher.Encrypt(plain, ContextOf(node), entropy), 0, 0, 0, 0];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[^sizeof(uint)..], Crc32C.Of(bytes[..^sizeof(uint)]));
        disk.Replace(path, bytes);
        (_master, Stage, _keys) = (under, stage, keys);
    }
}
