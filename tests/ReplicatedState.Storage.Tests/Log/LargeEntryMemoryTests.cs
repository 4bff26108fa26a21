using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>A node that could write its log within a heap limit must also be able to open and read it.</summary>
public sealed class LargeEntryMemoryTests : IDisposable
{
    private const int Entries = 200;
    private const int EntryBytes = 100_000;
    private static readonly GroupId Group = new(7);
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Opening_a_journal_takes_the_memory_of_a_few_entries(bool syncsEach)
    {
        var options = new JournalLogStoreOptions { SegmentBytes = 80 * EntryBytes, GatheredBytesMax = EntryBytes };
        using var killed = new TemporaryDirectory();
        using (JournalLogStore store = JournalLogStore.Open(LocalDisk.ForThisSystem(), killed, options))
        {
            // A copy of the open store's files is what a kill leaves: its last batch isn't closed.
            Write(store, syncsEach);
            foreach (string file in Directory.GetFiles(killed))
                File.Copy(file, Path.Combine(_directory, Path.GetFileName(file)));
        }

        // The second opening finds the last batch as a part of its segment's start.
        for (int opening = 0; opening < 2; opening++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            using JournalLogStore store = JournalLogStore.Open(LocalDisk.ForThisSystem(), _directory, options);

            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 1, 25 * EntryBytes);
            Assert.All(Enumerable.Range(1, Entries), index => Assert.Equal(TextOf(index), Read(store, index).Text()));
        }
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void A_journal_gives_up_its_large_buffer_if_it_was_not_needed_between_two_trims(int trims, bool isGivenUp)
    {
        using ILogStore store =
            JournalLogStore.Open(LocalDisk.ForThisSystem(), _directory, new() { GatheredBytesMax = EntryBytes / 10 });
        store.Write(Group, HardState(1, 0, 0));
        Allocated(index: 1);
        store.Sync();

        for (int i = 0; i < trims; i++)
            store.TrimMemory();

        Assert.Equal(isGivenUp, Allocated(index: 2) > EntryBytes);

        long Allocated(int index)
        {
            Persist append = Append(Entry((ulong)index, 1, TextOf(1)));
            long before = GC.GetAllocatedBytesForCurrentThread();
            store.Write(Group, append);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void Reading_merged_entries_in_sequence_loads_none_ahead()
    {
        using (ZoneTreeLogStore written = ZoneTreeLogStore.Open(LocalDisk.ForThisSystem(), _directory))
            Write(written, syncsEach: false);
        using ZoneTreeLogStore store = ZoneTreeLogStore.Open(LocalDisk.ForThisSystem(), _directory, new() { MergeOnOpen = true });

        for (int index = 1; index <= 40; index++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            Entry entry = Read(store, index);

            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 12 * EntryBytes);
            Assert.Equal(TextOf(index), entry.Text());
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Reading_a_merged_entry_of_megabytes_copies_it_only_a_few_times(bool mergesOnOpen)
    {
        string text = new('a', 4_000_000);
        var options = new ZoneTreeLogStoreOptions { SegmentBytes = 1, FrozenBytesMax = 1, MergeOnOwnThread = false, MergeOnOpen = true };
        using (ZoneTreeLogStore written = ZoneTreeLogStore.Open(LocalDisk.ForThisSystem(), _directory, options))
        {
            written.Write(Group, Append(Entry(1, 1), Entry(2, 1, text), Entry(3, 1)).With(new HardState(1, default, 0)));
            written.Sync();
            if (!mergesOnOpen)
                written.Maintain();
        }

        using ZoneTreeLogStore store =
            ZoneTreeLogStore.Open(LocalDisk.ForThisSystem(), _directory, options with { MergeOnOpen = mergesOnOpen });
        long before = GC.GetAllocatedBytesForCurrentThread();
        Entry entry = Read(store, 2);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, text.Length, 8 * text.Length);
        Assert.Equal(text, entry.Text());
    }

    private static string TextOf(int index) => new((char)('a' + (index % 26)), EntryBytes + index);

    private static void Write(ILogStore store, bool syncsEach)
    {
        store.Write(Group, HardState(1, 0, 0));
        for (int index = 1; index <= Entries; index++)
        {
            store.Write(Group, Append(Entry((ulong)index, 1, TextOf(index))));
            if (syncsEach)
                store.Sync();
        }

        store.Sync();
    }

    private static Entry Read(ILogStore store, int index)
    {
        var entry = new Entry[1];
        Assert.Equal(1, store.Read(Group, (ulong)index, entry, long.MaxValue));
        return entry[0];
    }
}
