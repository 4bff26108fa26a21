using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>The journal's files where <c>storage.sync_writes</c> is false.</summary>
public sealed class UnsyncedJournalTests
{
    [Fact]
    public void Flushed_entries_are_in_the_files_without_a_sync()
    {
        var group = new GroupId(7);
        using var directory = new TemporaryDirectory();
        using var killed = new TemporaryDirectory();
        using JournalLogStore store = JournalLogStore.Open(LocalDisk.ForThisSystem(), directory);
        store.Write(group, Append(Entry(1, 1, "a"), Entry(2, 1, "b")).With(new HardState(1, default, 0)));

        store.Flush();

        foreach (string file in Directory.GetFiles(directory))
            File.Copy(file, Path.Combine(killed, Path.GetFileName(file)));
        using JournalLogStore again = JournalLogStore.Open(LocalDisk.ForThisSystem(), killed);
        Assert.Equal(2UL, again.Load(group).LastIndex);
    }

    [Fact]
    public void Segments_keep_their_size_where_writes_are_not_synced()
    {
        const int segmentBytes = 100_000;
        var group = new GroupId(7);
        using var directory = new TemporaryDirectory();
        using (JournalLogStore store = JournalLogStore.Open(LocalDisk.ForThisSystem(), directory, new() { SegmentBytes = segmentBytes }))
        {
            store.Write(group, HardState(1, 0, 0));
            for (ulong index = 1; index <= 100; index++)
            {
                store.Write(group, Append(Entry(index, 1, new string('a', segmentBytes / 10))));
                store.Maintain();
            }
        }

        Assert.All(Directory.GetFiles(directory), file => Assert.InRange(new FileInfo(file).Length, 0, segmentBytes * 1.2));
        using JournalLogStore again = JournalLogStore.Open(LocalDisk.ForThisSystem(), directory);
        Assert.Equal(100UL, again.Load(group).LastIndex);
    }
}
