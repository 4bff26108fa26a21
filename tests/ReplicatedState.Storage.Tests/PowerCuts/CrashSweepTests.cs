using ReplicatedState.Consensus;
using ReplicatedState.CrashSweep;
using ReplicatedState.CrashSweep.Workload;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Testing;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.PowerCuts;

/// <summary>The sweep must notice a store that breaks its contract. <c>.ci/run</c> runs it at length on the real ones.</summary>
public sealed class CrashSweepTests
{
    [Fact]
    public void A_power_cut_or_a_failing_disk_loses_no_acknowledged_entry()
    {
        using var output = new StringWriter();
        Assert.Equal(0, new Tally("journal", output).Run(new DiskSweep(DiskSweep.OpenJournal).Run, 1, 300));
        Assert.Matches(@"\npoints: 300 lost: 0 torn: 0 refused: [1-9]\d* wrong: 0\s$", output.ToString());
    }

    [Fact]
    public void A_store_that_does_not_sync_fails_the_sweep()
    {
        using var output = new StringWriter();
        Assert.Equal(1, new Tally("lazy", output).Run(new DiskSweep(disk => new LazyStore(DiskSweep.OpenJournal(disk))).Run, 1, 40));
        Assert.Contains("Lost after power cut", output.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1UL, "a", "Lost")]
    [InlineData(2UL, "", "Lost")]
    [InlineData(2UL, "ab", "Torn")]
    [InlineData(2UL, "x", "Wrong")]
    [InlineData(3UL, "a", "Intact")]
    public void A_log_is_judged_by_what_was_synced_and_by_the_order_of_later_writes(ulong term, string payloads, string outcome)
    {
        var model = new LogModel();
        model[default] = ModelLog.Empty with { HardState = new(2, default, 0), Entries = [Entry(1, 1, "a")] };
        model.OnSynced();
        model[default] = model[default] with { HardState = new(3, default, 0) };
        model[default] = model[default] with { Entries = [Entry(1, 1, "a"), Entry(2, 1, "b")] };
        using var store = new MemoryLogStore();
        store.Write(default, Append([.. payloads.Select((text, i) => Entry((ulong)i + 1, 1, $"{text}"))]).With(new(term, default, 0)));
        Assert.Equal(outcome, (Record.Exception(() => model.Verify(store)) is SweepFailure failure ? failure.Outcome : default).ToString());
    }

    [Fact]
    public void Rounds_on_ZoneTree_reach_a_second_journal_file_and_a_merge()
    {
        var disk = new SimulatedDisk(1);
        using (ILogStore store = DiskSweep.OpenZoneTree(disk))
            new LogWorkload(store, new LogModel(), seed: 1).Run(syncs: 30);
        Assert.Contains(disk.ListFiles("/data/raft"), name => Path.GetExtension(name) == ".multi");
        Assert.DoesNotContain($"{1:D20}.wal", disk.ListFiles("/data/raft/seg/shared"));
    }

    private sealed class LazyStore(ILogStore inner) : ILogStore
    {
        public IReadOnlyList<GroupId> Groups => inner.Groups;

        public void Sync() => inner.Load(default); // only reports an earlier failure

        public StoredGroup Load(GroupId group) => inner.Load(group);

        public void Write(GroupId group, Persist operation) => inner.Write(group, operation);

        public void Compact(GroupId group, LogPosition newBase) => inner.Compact(group, newBase);

        public void SetSnapshot(GroupId group, SnapshotMeta snapshot) => inner.SetSnapshot(group, snapshot);

        public int Read(GroupId group, ulong from, Span<Entry> into, long bytesMax) => inner.Read(group, from, into, bytesMax);

        public ulong TermAt(GroupId group, ulong index) => inner.TermAt(group, index);

        public bool Maintain() => false;

        public void Dispose() => inner.Dispose();
    }
}
