using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Encryption;

/// <summary>Encrypts the payload of every entry before another store gets it.</summary>
/// <remarks>
/// Group, index, term, kind and time stay readable for that store, and are the payload's context: an entry that was changed or moved is
/// refused. Each operation remains one write, so the store's promises about crashes hold unchanged.
/// </remarks>
internal sealed class EncryptedLogStore(ILogStore inner, KeyRing keys, long recordsMax = Cipher.RecordsMax / 2) : ILogStore
{
    private const int ContextBytes = 4 + 8 + 8 + 8 + 1;
    private const int NoncesPerDraw = 64;
    private const int BufferBytesMin = 256 * 1024;
    private const int BufferBytesMax = 8 * 1024 * 1024;

    private readonly Persist _entries = new();
    private PayloadSlab _buffer = new(new byte[BufferBytesMin]);
    private bool _hadLargeWrite;
    private Cipher? _writing;
    private volatile StorageFailedException? _failure;

    public IReadOnlyList<GroupId> Groups => inner.Groups;

    /// <summary>A data key that couldn't be written is a failed write like any other: nothing works after it.</summary>
    private ILogStore Inner => _failure is { } failure ? throw new StorageFailedException(failure.Message, failure) : inner;

    public StoredGroup Load(GroupId group) => Inner.Load(group);

    public void Write(GroupId group, Persist operation)
    {
        ILogStore store = Inner;
        if (operation.Entries.Count == 0)
        {
            store.Write(group, operation);
            return;
        }

        Encrypt(group, operation.Entries);
        store.Write(group, WithEncryptedEntries(group, operation));
        _entries.Entries.Clear();
    }

    public int Read(GroupId group, ulong from, Span<Entry> into, long bytesMax)
    {
        // The caller's limit is on plain bytes.
        long overhead = (long)into.Length * Cipher.OverheadBytes;
        int count = Inner.Read(group, from, into, Math.Min(bytesMax, long.MaxValue - overhead) + overhead);
        Cipher? cipher = null;
        try
        {
            for (int i = 0; i < count; i++)
            {
                into[i] = Decrypt(group, into[i], ref cipher);
                if ((bytesMax -= into[i].SizeBytes) < 0)
                    return Math.Max(1, i);
            }

            return count;
        }
        finally
        {
            cipher?.Dispose();
        }
    }

    public void Sync() => Inner.Sync();

    public void Flush() => Inner.Flush();

    public void Compact(GroupId group, LogPosition newBase) => Inner.Compact(group, newBase);

    public void SetSnapshot(GroupId group, SnapshotMeta snapshot) => Inner.SetSnapshot(group, snapshot);

    public ulong TermAt(GroupId group, ulong index) => Inner.TermAt(group, index);

    public bool Maintain() => Inner.Maintain();

    public void OnSpaceLow() => Inner.OnSpaceLow();

    public bool TrimMemory()
    {
        if (!_hadLargeWrite && _buffer.Bytes.Length > BufferBytesMin)
            _buffer = new PayloadSlab(new byte[BufferBytesMin]);
        _hadLargeWrite = false;
        return Inner.TrimMemory();
    }

    public void Dispose()
    {
        _writing?.Dispose();
        inner.Dispose();
    }

    private void Encrypt(GroupId group, List<Entry> entries)
    {
        Cipher cipher = Use(NextKey(), ref _writing);
        Span<byte> context = stackalloc byte[ContextBytes];
        (PayloadSlab slab, int used) = (BufferFor(entries), 0);

        // Each draw is a call into the system's library.
        Span<byte> nonces = stackalloc byte[Math.Min(entries.Count, NoncesPerDraw) * Cipher.NonceBytes];
        for (int i = 0; i < entries.Count; i++)
        {
            if (i % NoncesPerDraw == 0)
                keys.Entropy.Fill(nonces);
            Entry entry = entries[i];
            int size = Cipher.OverheadBytes + entry.Payload.Length;
            if (size > slab.Bytes.Length - used)
                (slab, used) = (new PayloadSlab(new byte[size]), 0);
            Span<byte> nonce = nonces[(i % NoncesPerDraw * Cipher.NonceBytes)..];
            cipher.EncryptWith(nonce, entry.Payload.Span, ContextOf(group, entry, context), slab.Bytes.AsSpan(used));
            _entries.Entries.Add(new Entry(entry.Index, entry.Term, entry.Kind, entry.LogTimeMs, new Payload(slab, used, size)));
            used += size;
        }
    }

    /// <summary>Grows the buffer with the writes, up to a limit. Entries beyond that get arrays of their own.</summary>
    private PayloadSlab BufferFor(List<Entry> entries)
    {
        long bytes = 0;
        foreach (Entry entry in entries)
            bytes += Cipher.OverheadBytes + entry.Payload.Length;
        _hadLargeWrite |= bytes > BufferBytesMin;
        int wanted = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Min(bytes, BufferBytesMax));
        return wanted > _buffer.Bytes.Length ? _buffer = new PayloadSlab(new byte[wanted]) : _buffer;
    }

    private EncryptionKey NextKey()
    {
        try
        {
            // The other half of a key's records is left for the keys of snapshot files.
            return _writing?.Records >= recordsMax ? keys.Renew() : keys.Current;
        }
        catch (StorageFailedException failure)
        {
            _failure = failure;
            throw;
        }
    }

    /// <summary>The caller's operation isn't changed, because its shard may read it meanwhile.</summary>
    private Persist WithEncryptedEntries(GroupId group, Persist operation)
    {
        if (operation is { HardState: null, TruncateFrom: null, Snapshot: null })
            return _entries;
        HardState hardState = operation.HardState ?? Inner.Load(group).HardState;
        if (operation.Snapshot is null)
            return Persist.OfForcedEntries(hardState, CollectionsMarshal.AsSpan(_entries.Entries), operation.TruncateFrom);
        // A snapshot removes all entries, so it needs no truncation.
        Persist replacement = Persist.OfSnapshot(hardState, operation.Snapshot);
        replacement.Entries.AddRange(_entries.Entries);
        return replacement;
    }

    private Entry Decrypt(GroupId group, in Entry entry, ref Cipher? cipher) =>
        keys.Find(Cipher.KeyIdOf(entry.Payload.Span)) is { } key
        && Use(key, ref cipher).Decrypt(entry.Payload.Span, ContextOf(group, entry, stackalloc byte[ContextBytes])) is { } plain
            ? new Entry(entry.Index, entry.Term, entry.Kind, entry.LogTimeMs, Payload.Of(plain))
            : throw new LogReadException(
                $"Entry {entry.Index} of group {group} was tampered with: it isn't what this node encrypted. {Advice.ReplaceNode}");

    private static Cipher Use(EncryptionKey key, ref Cipher? cipher)
    {
        if (cipher?.Key == key)
            return cipher;
        cipher?.Dispose();
        return cipher = new Cipher(key);
    }

    private static Span<byte> ContextOf(GroupId group, in Entry entry, Span<byte> context)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(context, group.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(context[4..], entry.Index);
        BinaryPrimitives.WriteUInt64LittleEndian(context[12..], entry.Term);
        BinaryPrimitives.WriteInt64LittleEndian(context[20..], entry.LogTimeMs);
        context[28] = (byte)entry.Kind;
        return context;
    }
}
