using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;
using ReplicatedState.Testing;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>Zeros ahead of the end of ZoneTree's journal make small syncs cheaper, and would write large batches twice.</summary>
public sealed class ZoneTreeZeroTests
{
    private const int FillBytes = 4096;

    [Fact]
    public void Zeros_are_written_ahead_of_small_batches_only()
    {
        using IStorageFile file = new SimulatedDisk(1).Open("/1.wal", FileOpenMode.New);
        using var journal = new JournalFileStream(file, new StoreFailure(), FillBytes, isSynced: false);

        long[] zeros = [.. new[] { 1024, 5000, 10, 10, 10, 5000 }.Select(ZerosAfterBatchOf)];

        Assert.Equal([0, 0, 0, FillBytes - 10, FillBytes - 20, 0], zeros);

        long ZerosAfterBatchOf(int bytes)
        {
            journal.Write([1, .. new byte[bytes - 1]]);
            journal.Flush(flushToDisk: true);
            Assert.Equal(journal.Length, JournalFileStream.FindDataEnd(file));
            return file.Length - journal.Length - 1;
        }
    }
}
