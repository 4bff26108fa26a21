using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>Zeros ahead of the journal's end make small syncs cheaper, and would write large batches twice.</summary>
public sealed class JournalZeroTests : IDisposable
{
    private const int Large = 1024 * 1024;
    private static readonly GroupId Group = new(7);
    private readonly TemporaryDirectory _directory = new();
    private ulong _last;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Zeros_are_written_ahead_of_small_batches_only()
    {
        using (JournalLogStore store = JournalLogStore.Open(LocalDisk.ForThisSystem(), _directory))
        {
            store.Write(Group, HardState(1, 0, 0));
            for (int i = 0; i < 10; i++)
                Write(store, Large);
            Assert.InRange(Bytes(), 10 * Large, (10 * Large) + 4096);

            Write(store, 100);
            Assert.InRange(Bytes(), 14 * Large, (14 * Large) + 4096);
            for (int i = 0; i < 5; i++)
                Write(store, Large);
        }

        using JournalLogStore again = JournalLogStore.Open(LocalDisk.ForThisSystem(), _directory);
        Assert.Equal(16UL, again.Load(Group).LastIndex);
    }

    /// <summary>A service manager repeats a start that is refused after the log has opened.</summary>
    [Fact]
    public void A_store_that_is_only_opened_and_closed_piles_up_no_segments()
    {
        using (JournalLogStore store = JournalLogStore.Open(LocalDisk.ForThisSystem(), _directory))
        {
            store.Write(Group, HardState(1, 0, 0));
            Write(store, 100);
        }

        for (int start = 0; start < 10; start++)
            JournalLogStore.Open(LocalDisk.ForThisSystem(), _directory).Dispose();

        Assert.Equal(2, Directory.GetFiles(_directory, "*.journal").Length);
        using JournalLogStore again = JournalLogStore.Open(LocalDisk.ForThisSystem(), _directory);
        Assert.Equal((1UL, 1UL), (again.Load(Group).HardState.Term, again.Load(Group).LastIndex));
    }

    [Fact]
    public void An_empty_journal_does_not_delete_the_segments_of_another_one_that_are_put_beside_it()
    {
        using var aside = new TemporaryDirectory();
        using (JournalLogStore real = JournalLogStore.Open(LocalDisk.ForThisSystem(), aside))
        {
            real.Write(Group, HardState(1, 0, 0));
            Write(real, 100);
        }

        for (int start = 0; start < 3; start++)
            JournalLogStore.Open(LocalDisk.ForThisSystem(), _directory).Dispose();
        string segment = Directory.GetFiles(aside, "*.journal").Single();
        string putBack = Path.Combine(_directory, Path.GetFileName(segment));
        File.Copy(segment, putBack, overwrite: true);

        JournalLogStore.Open(LocalDisk.ForThisSystem(), _directory).Dispose();

        Assert.Equal(File.ReadAllBytes(segment), File.ReadAllBytes(putBack));
    }

    private void Write(JournalLogStore store, int bytes)
    {
        store.Write(Group, Append(Entry(++_last, 1, new string('a', bytes))));
        store.Sync();
        while (store.Maintain())
        {
        }
    }

    private long Bytes() => Directory.GetFiles(_directory).Sum(static file => new FileInfo(file).Length);
}
