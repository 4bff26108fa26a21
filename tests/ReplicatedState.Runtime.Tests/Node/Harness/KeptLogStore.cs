using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Tests.Node.Harness;

/// <summary>A log store in memory that survives a restart of its node, and whose operations can be made to fail.</summary>
internal sealed class KeptLogStore : ILogStore
{
    private readonly MemoryLogStore _inner = new();
    private HardState? _torn;

    public bool FailsOnSync { get; set; }

    /// <summary>Whether reads fail, as on a disk with a bad sector.</summary>
    public bool FailsOnRead { get; set; }

    public Action? OnRead { get; set; }

    public long LastReadBytesMax { get; private set; }

    public int FailedReads { get; private set; }

    /// <summary>
    /// A group of which only the hard state of the first operation is kept, as after a crash in the middle of that operation.
    /// </summary>
    public GroupId? Torn { get; set; }

    public long Syncs { get; private set; }

    public long Flushes { get; private set; }

    public long Maintenances { get; private set; }

    /// <summary>What the store has allocated to keep what was written.</summary>
    public long Allocated { get; private set; }

    public long Trims { get; private set; }

    public bool KnowsOfLowSpace { get; private set; }

    /// <summary>Called before each write.</summary>
    public Action? Writing { get; set; }

    /// <summary>Called in each sync.</summary>
    public Action? Syncing { get; set; }

    public IReadOnlyList<GroupId> Groups => Torn is { } torn && _torn is not null ? [.. _inner.Groups, torn] : _inner.Groups;

    public StoredGroup Load(GroupId group) =>
        group == Torn ? StoredGroup.Empty with { HardState = _torn.GetValueOrDefault() } : _inner.Load(group);

    /// <summary>A copy of the current content. Only for logs without a snapshot.</summary>
    public KeptLogStore Copy()
    {
        var copy = new KeptLogStore();
        foreach (GroupId group in Groups)
        {
            StoredGroup stored = Load(group);
            Assert.Equal(0UL, stored.Base.Index);
            var entries = new Entry[stored.LastIndex];
            Assert.Equal(entries.Length, Read(group, 1, entries, long.MaxValue));
            copy.Write(group, Persist.OfFirstEntries(stored.HardState, entries, replaceFrom: null));
        }

        return copy;
    }

    public void Write(GroupId group, Persist operation)
    {
        Writing?.Invoke();
        long before = GC.GetAllocatedBytesForCurrentThread();
        if (group != Torn)
            _inner.Write(group, operation);
        else
            _torn ??= operation.HardState is { } hardState ? hardState with { Commit = 0 } : null;
        Allocated += GC.GetAllocatedBytesForCurrentThread() - before;
    }

    public void Flush() => Flushes++;

    public void Sync()
    {
        if (FailsOnSync)
            throw new StorageFailedException("The test lets the sync fail.");
        Syncing?.Invoke();
        Syncs++;
        _inner.Sync();
    }

    public void Compact(GroupId group, LogPosition newBase) => _inner.Compact(group, newBase);

    public void SetSnapshot(GroupId group, SnapshotMeta snapshot) => _inner.SetSnapshot(group, snapshot);

    public int Read(GroupId group, ulong from, Span<Entry> into, long bytesMax)
    {
        OnRead?.Invoke();
        LastReadBytesMax = bytesMax;
        if (!FailsOnRead)
            return _inner.Read(group, from, into, bytesMax);
        FailedReads++;
        throw new LogReadException($"The test lets the reading of entry {from} fail.");
    }

    public ulong TermAt(GroupId group, ulong index) => _inner.TermAt(group, index);

    public bool Maintain()
    {
        Maintenances++;
        return false;
    }

    public void OnSpaceLow() => KnowsOfLowSpace = true;

    public bool TrimMemory()
    {
        Trims++;
        return false;
    }

    public void Dispose()
    {
        // Kept for the next start.
    }
}
