using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;
using ReplicatedState.Runtime.Wire;
using static ReplicatedState.Runtime.Tests.Snapshots.Stragglers;

namespace ReplicatedState.Runtime.Tests.Snapshots;

public sealed class RefusedTransferTests
{
    [Fact]
    public void A_snapshot_that_arrives_damaged_is_transferred_again()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler, Slowly);
        var observer = new TransferObserver(cluster);
        straggler.Start();
        cluster.RunUntil(() => ChunksOf(observer) >= 12);
        straggler.Disk.FlipBit(PartOf(straggler).Path, 2000, 3);
        CatchUp(cluster, straggler);
        Assert.Equal(1, observer.Count(SnapshotMessageKind.Refused));
        Assert.Contains(
            "damaged",
            observer.Seen.First(seen => seen.Message.Kind == SnapshotMessageKind.Refused).Message.Reason,
            StringComparison.Ordinal);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_follower_without_space_refuses_a_snapshot_with_a_reason_and_gets_it_later()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler);
        straggler.Options = straggler.Options with { Storage = straggler.Options.Storage with { LowSpaceBytes = 1000 } };
        (straggler.Space.Free, straggler.Space.Total) = (1500, 20_000);
        var observer = new TransferObserver(cluster);
        straggler.Start();
        cluster.RunFor(20_000);
        Assert.InRange(observer.Count(SnapshotMessageKind.Refused), 3, 5);
        Assert.All([cluster.Leader, straggler], node => Assert.Equal(1, node.Log.Count("too little space for a snapshot")));
        Assert.Equal(0, ChunksOf(observer));
        straggler.Space.Free = 20_000_000;
        CatchUp(cluster, straggler);
    }

    [Fact]
    public void A_file_is_not_read_again_while_its_offers_are_refused_and_damage_is_found_once_it_is_sent()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler);
        string file = RefuseOffer(cluster, straggler, out TransferObserver observer);
        TestNode leader = cluster.Leader;
        leader.Disk.FlipBit(file, 2000, 3); // a leader that read the file would report this

        cluster.RunUntil(() => observer.Count(SnapshotMessageKind.Refused) == 4, withinMs: 20_000);

        Assert.Equal(0, leader.Log.Count("damaged"));
        straggler.Space.Free = 20_000_000;
        CatchUp(cluster, straggler);
        Assert.Equal(1, leader.Log.Count("so it is written again"));
        cluster.AssertReplicasBecomeEqual();
    }

    [Theory]
    [InlineData(0.0)]
    [InlineData(0.5)]
    [InlineData(1.0)]
    public void An_encrypted_file_that_is_damaged_while_its_offers_are_refused_is_written_again(double place)
    {
        TestCluster cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { TrailingLogs = 0 });
        foreach (TestNode node in cluster.Nodes)
        {
            node.Kill();
            node.Options = node.Options with { Storage = node.Options.Storage with { EncryptionKey = BackupSteps.Key(1) } };
            node.Start();
            cluster.AssertReplicasBecomeEqual();
        }

        (TestNode leader, TestNode straggler) = (cluster.Leader, cluster.Nodes.First(static node => !node.Leads()));
        straggler.Kill();
        cluster.RunFor(5000);
        cluster.Run(Tally.Add(new string('x', 700_000), 1));
        cluster.Snapshot(leader);
        string file = RefuseOffer(cluster, straggler, out _);
        using (IStorageFile stored = leader.Disk.Open(file, FileOpenMode.Existing))
            leader.Disk.FlipBit(file, (long)(place * (stored.Length - 1)), 3);

        straggler.Space.Free = 20_000_000;

        CatchUp(cluster, straggler);
        Assert.Equal((1, NodeState.Running), (leader.Log.Count("so it is written again"), leader.Running!.Status.State));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_file_that_is_cut_off_or_deleted_while_its_offers_are_refused_is_written_again(bool isDeleted)
    {
        TestCluster cluster = WithStraggler(out TestNode straggler);
        string file = RefuseOffer(cluster, straggler, out _);
        TestNode leader = cluster.Leader;
        leader.Disk.Delete(file);
        if (!isDeleted)
        {
            using IStorageFile shorter = leader.Disk.Open(file, FileOpenMode.New);
            shorter.Write(0, new byte[100]);
        }

        straggler.Space.Free = 20_000_000;

        CatchUp(cluster, straggler);
        Assert.Equal(1, leader.Log.Count("so it is written again"));
    }

    [Fact]
    public void A_file_that_takes_long_to_check_is_sent_less_often_to_a_follower_that_refuses_it_after_its_arrival()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler, Slowly);
        var observer = new TransferObserver(cluster);
        cluster.Leader.OnOpeningFile = path =>
            cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (path.Contains("snap", StringComparison.Ordinal) ? 2_000_000 : 0));
        straggler.Start();
        cluster.RunUntil(() => ChunksOf(observer) >= 12);
        straggler.Disk.FlipBit(PartOf(straggler).Path, 2000, 3);
        cluster.RunUntil(() => observer.Count(SnapshotMessageKind.Refused) == 1);
        int offers = observer.Count(SnapshotMessageKind.Offer);

        cluster.RunFor(15_000);

        Assert.Equal(offers, observer.Count(SnapshotMessageKind.Offer));
        CatchUp(cluster, straggler);
    }

    [Theory]
    [InlineData(1)] // for the size
    [InlineData(2)] // for the check
    [InlineData(3)] // for the chunks
    public void A_leader_without_a_free_file_descriptor_sends_its_snapshot_later(int firstFailingOpen)
    {
        const int TooManyFiles = 24;
        TestCluster cluster = WithStraggler(out TestNode straggler);
        (TestNode leader, int opens) = (cluster.Leader, 0);
        leader.OnOpeningFile = path =>
        {
            if (path.StartsWith($"/data/snap/{leader.Group()!.Group}/", StringComparison.Ordinal) && ++opens >= firstFailingOpen)
                throw PosixError.From(TooManyFiles, "open the file", path);
        };
        straggler.Start();

        cluster.RunFor(20_000);

        Assert.Null(leader.Running!.Failure);
        Assert.Equal(1, leader.Log.Count("errno 24"));
        leader.OnOpeningFile = null;
        CatchUp(cluster, straggler);
    }

    /// <summary>Starts the straggler without space, and returns the leader's file once its offer was refused.</summary>
    private static string RefuseOffer(TestCluster cluster, TestNode straggler, out TransferObserver observer)
    {
        straggler.Options = straggler.Options with { Storage = straggler.Options.Storage with { LowSpaceBytes = 1000 } };
        (straggler.Space.Free, straggler.Space.Total) = (1500, 20_000);
        TransferObserver seen = observer = new TransferObserver(cluster);
        straggler.Start();
        cluster.RunUntil(() => seen.Count(SnapshotMessageKind.Refused) == 1);
        return $"/data/snap/1/{cluster.Leader.Disk.ListFiles("/data/snap/1").Single()}";
    }
}
