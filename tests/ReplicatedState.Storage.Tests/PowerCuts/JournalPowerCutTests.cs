using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Testing;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.PowerCuts;

/// <summary>A case that the crash sweep meets only by luck.</summary>
public sealed class JournalPowerCutTests
{
    private const string Directory = "/data/raft";

    // Small enough that a run goes through many segments, and that some batches are written in pieces.
    private static readonly JournalLogStoreOptions Small =
        new() { SegmentBytes = 4 * 1024, ZeroFillBytes = 2 * 1024, GatheredBytesMax = 1024, RecordsNewestSegment = true };

    [Fact]
    public void Power_cuts_during_and_after_the_deletion_of_segments_lose_nothing()
    {
        // Lengths across one segment, so that the last segment is nearly empty in some runs and nearly full in others.
        for (ulong entries = 40; entries < 65; entries++)
        {
            for (int cutAfter = 1; cutAfter <= 12; cutAfter++)
            {
                var disk = new SimulatedDisk((entries * 100) + (ulong)cutAfter);
                DropSegments(disk, entries, cutAfter);
                for (int start = 0; start < 3; start++)
                {
                    if (!disk.IsOff)
                        disk.CutPower();
                    disk.PowerOn();
                    using JournalLogStore store = JournalLogStore.Open(disk, Directory, Small);
                    Assert.Equal(entries, store.Load(new GroupId(1)).LastIndex);
                }
            }
        }
    }

    private static void DropSegments(SimulatedDisk disk, ulong entries, int cutAfter)
    {
        var group = new GroupId(1);
        JournalLogStore store = JournalLogStore.Open(disk, Directory, Small);
        store.Write(group, HardState(1, 0, 0));
        for (ulong index = 1; index <= entries; index++)
        {
            store.Write(group, Append(Entry(index, 1, new string('x', 100))));
            store.Sync();
        }

        store.SetSnapshot(group, Snapshot(entries, 1));
        store.Compact(group, new LogPosition(entries, 1));
        store.Sync();
        disk.CutPowerAt = disk.Operations + 1 + cutAfter;
        try
        {
            while (store.Maintain())
            {
            }
        }
        catch (StorageFailedException) when (disk.IsOff)
        {
        }
    }
}
