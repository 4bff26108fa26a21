using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Log;

public sealed class JournalSegmentTests
{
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
