using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Recovery;

public sealed class BackupTests
{
    private readonly TestCluster _cluster = TestCluster.Formed(3);

    [Fact]
    public async Task A_second_restore_with_a_higher_epoch_repeats_no_term_of_the_first()
    {
        Add(5);
        BackupFile backup = Read(await SaveAsync(_cluster.Leader));
        _cluster.Nodes.ForEach(static node => node.Kill());
        TestNode first = _cluster.Nodes[0];

        ulong earlier = TermAfterRestore(epoch: null);
        Assert.True(TermAfterRestore(epoch: 2) >= earlier + ForcedRecovery.TermGap);
        Assert.Throws<InvalidConfigurationException>(() => TermAfterRestore(epoch: 0));
        Assert.Throws<InvalidConfigurationException>(() => TermAfterRestore(epoch: 20261229));

        ulong TermAfterRestore(uint? epoch)
        {
            first.Wipe();
            new BackupRestore(first.Disk, new SeededRandom(7), _ => first.Store).Run(backup, "/data", first.Name, epoch: epoch);
            first.Start();
            _cluster.RunUntil(() => _cluster.IsSettled);
            Assert.Equal((6, epoch ?? 1), (Add(1), first.Running!.Status.Identity!.Epoch));
            ulong term = first.Group()!.Term;
            first.Kill();
            return term;
        }
    }

    [Fact]
    public async Task A_cluster_is_restored_under_its_old_names_with_higher_terms_and_without_its_old_members()
    {
        Add(5);
        BackupFile backup = Read(await SaveAsync(_cluster.Leader));
        Add(100);
        _cluster.Nodes.ForEach(static node => node.Kill());
        TestNode first = _cluster.Nodes[1];
        first.Wipe();
        new BackupRestore(first.Disk, new SeededRandom(7), _ => first.Store).Run(backup, "/data", first.Name);
        first.Start();
        _cluster.RunUntil(() => _cluster.IsSettled);
        Assert.Equal(6, Add(1));
        Assert.True(first.Group()!.Term > ForcedRecovery.TermGap);
        Assert.Equal(1u, first.Running!.Status.Identity!.Epoch);

        foreach (TestNode old in _cluster.Nodes.Where(node => node != first))
        {
            old.Start();
            _cluster.RunUntil(() => old.Log.Count("ClusterMismatch") > 0 && first.Log.Count("restored from a backup of that cluster") > 0);
            old.Kill();
            old.Wipe();
            old.Start();
            TestNode.Order order = first.Administer(AdministrationAction.AddMember, old.Name);
            _cluster.RunUntil(() => order.Outcome is not null);
            Assert.Equal(AdministrationStatus.Done, order.Outcome!.Status);
        }

        _cluster.AssertReplicasBecomeEqual();
        Assert.Null(first.Running.Status.WaitReason);
        first.Kill();
        _cluster.RunUntil(() => _cluster.IsSettled);
        Assert.Equal(7, Add(1));
    }

    [Fact]
    public async Task A_follower_that_is_behind_passes_the_barrier_with_all_acknowledged_writes_and_not_without_a_quorum()
    {
        TestNode follower = _cluster.Nodes.First(static node => !node.Leads());
        follower.Kill();
        for (int i = 0; i < 50; i++)
            Add(1);
        ulong acknowledged = _cluster.Leader.Inspect().Applied;
        follower.Start();
        _cluster.RunUntil(() => follower.Group()?.LeaderName is not null);
        Assert.True(follower.Group()!.Applied < acknowledged);
        Assert.True(await Pass() >= acknowledged);

        foreach (TestNode other in _cluster.Nodes.Where(node => node != follower))
            other.Kill();
        await Assert.ThrowsAsync<NoLeaderException>(Pass);

        Task<ulong> Pass()
        {
            Task<ulong> passed = ReadBarrier.PassAsync(follower.Running!, TestCluster.Machine, _cluster.Clock.MonotonicMs + 5_000);
            _cluster.RunUntil(() => passed.IsCompleted);
            return passed;
        }
    }

    [Fact]
    public async Task Every_changed_byte_and_every_cut_is_found()
    {
        Add(5);
        byte[] saved = await SaveAsync(_cluster.Leader);
        for (int i = 0; i < saved.Length; i++)
        {
            Assert.Throws<InvalidSnapshotException>(() => Read(saved[..i]));
            saved[i] ^= 0x10;
            Assert.Throws<InvalidSnapshotException>(() => Read(saved));
            saved[i] ^= 0x10;
        }

        Assert.Equal(2, Read(saved).Groups.Count);
    }

    [Fact]
    public async Task After_a_power_cut_at_any_operation_a_directory_with_an_identity_has_all_groups()
    {
        Add(5);
        BackupFile backup = Read(await SaveAsync(_cluster.Leader));
        var whole = new SimulatedDisk(0);
        Restore(whole);
        int complete = 0;
        for (long cutAt = 1; cutAt <= whole.Operations; cutAt++)
        {
            for (ulong chance = 0; chance < 4; chance++)
            {
                var disk = new SimulatedDisk(((ulong)cutAt * 31) + chance) { CutPowerAt = cutAt };
                Assert.ThrowsAny<Exception>(() => Restore(disk));
                disk.PowerOn();
                if (!disk.FileExists("/data/node.json"))
                    continue;
                complete++;
                using JournalLogStore store = OpenStore(disk);
                foreach (GroupId group in backup.Groups.Select(static saved => saved.Snapshot.Header.Group))
                    Assert.NotNull(new SnapshotStore(disk, "/data/snap").Find(group, store.Load(group).Snapshot.Position));
            }
        }

        Assert.NotEqual(0, complete);

        void Restore(SimulatedDisk disk) =>
            new BackupRestore(disk, new SeededRandom(7), _ => OpenStore(disk)).Run(backup, "/data", "n1");
    }

    private static JournalLogStore OpenStore(SimulatedDisk disk) =>
        JournalLogStore.Open(disk, "/data/raft", new JournalLogStoreOptions { SegmentBytes = 64 * 1024, ZeroFillBytes = 4096 });

    private static BackupFile Read(byte[] saved) => BackupFile.Read(new MemoryStream(saved, writable: false), "backup");

    private long Add(int amount)
    {
        TestCall call = _cluster.Leader.Command(Tally.Add("a", amount));
        _cluster.RunUntil(() => call.IsComplete);
        return call.Number;
    }

    private async Task<byte[]> SaveAsync(TestNode node)
    {
        BackupBuilder builder = node.Running!.RunningParts.BeginBackup();
        foreach (GroupStatus group in node.Running!.Status.Groups)
        {
            TestNode.Order order = node.Administer(AdministrationAction.TakeSnapshot, group: group.Name);
            _cluster.RunUntil(() => order.Outcome is not null);
            builder.AddSnapshot(group.Group, order.Outcome!.Index);
        }

        using Backup backup = builder.Finish(isStale: false, default);
        using var file = new MemoryStream();
        await backup.WriteToAsync(file);
        return file.ToArray();
    }
}
