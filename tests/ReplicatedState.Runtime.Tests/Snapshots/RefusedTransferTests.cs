using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Node.Harness;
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
        TestCluster cluster = WithRefusedOffer(out TestNode straggler, out TransferObserver observer, out string file);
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
    [InlineData(false)]
    [InlineData(true)]
    public void A_file_that_is_cut_off_or_deleted_while_its_offers_are_refused_is_written_again(bool isDeleted)
    {
        TestCluster cluster = WithRefusedOffer(out TestNode straggler, out _, out string file);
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

    private static TestCluster WithRefusedOffer(out TestNode straggler, out TransferObserver observer, out string file)
    {
        TestCluster cluster = WithStraggler(out straggler);
        straggler.Options = straggler.Options with { Storage = straggler.Options.Storage with { LowSpaceBytes = 1000 } };
        (straggler.Space.Free, straggler.Space.Total) = (1500, 20_000);
        TransferObserver seen = observer = new TransferObserver(cluster);
        straggler.Start();
        cluster.RunUntil(() => seen.Count(SnapshotMessageKind.Refused) == 1);
        file = $"/data/snap/1/{cluster.Leader.Disk.ListFiles("/data/snap/1").Single()}";
        return cluster;
    }
}
