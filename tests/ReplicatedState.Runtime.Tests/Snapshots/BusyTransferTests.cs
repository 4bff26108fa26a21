using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Snapshots;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Tests.Snapshots;

/// <summary>A follower gets a snapshot over a slow link, while the leader has work.</summary>
public sealed class BusyTransferTests
{
    private const int Keys = 100;
    private const int KeyBytes = 400;
    private const int TransferMs = 4000;

    [Fact]
    public void The_leader_keeps_the_log_behind_a_snapshot_although_it_takes_newer_ones_during_the_transfer()
    {
        TestCluster cluster = Transferring(out TestNode straggler);
        ulong sent = cluster.Leader.Group()!.SnapshotIndex;

        // In the time of one transfer, the log grows by two and a half times the state.
        for (int key = 0; straggler.Group()!.Applied < cluster.Leader.Group()!.SnapshotIndex; key++)
        {
            Assert.True(key < 20 * Keys, $"It doesn't catch up: {cluster.Describe()}");
            cluster.Leader.Command(Add(key));
            cluster.RunFor(TransferMs * 2 / 5 / Keys);
        }

        Assert.True(cluster.Leader.Group()!.SnapshotIndex > sent + Keys);
        Assert.Equal(1, straggler.Group()!.SnapshotsInstalled);
    }

    [Fact]
    public void Rounds_of_reads_stay_off_the_link_of_a_follower_that_they_do_not_need()
    {
        const int Reads = 1000;
        TestCluster cluster = Transferring(out TestNode straggler);
        TestNode leader = cluster.Leader;
        long frames = leader.Transport.Frames;
        straggler.Actors.Hold(static name => name.StartsWith("shard", StringComparison.Ordinal)); // the other one answers first

        for (int i = 0; i < Reads; i++)
        {
            TestCall read = leader.Query(Tally.TotalOf("a"));
            cluster.RunUntil(() => read.IsComplete);
        }

        Assert.Contains(leader.Group()!.Peers, static peer => peer.State == ProgressState.Snapshot);
        Assert.InRange(leader.Transport.Frames - frames, Reads, 1.25 * Reads);
    }

    [Fact]
    public void Two_transfers_share_the_rate()
    {
        TestCluster cluster = Behind(stragglers: 2, out TestNode[] stragglers);
        var observer = new TransferObserver(cluster);

        Array.ForEach(stragglers, static node => node.Start());
        cluster.RunUntil(() => observer.Count(SnapshotMessageKind.Chunk) >= 30);

        Assert.All(stragglers, node => Assert.InRange(
            observer.Seen.Count(seen => seen.To == node.Address && seen.Message.Kind == SnapshotMessageKind.Chunk), 10, 20));
    }

    [Fact]
    public void The_time_in_which_the_leader_writes_its_next_snapshot_does_not_end_a_transfer()
    {
        TestCluster cluster = Transferring(out TestNode straggler);
        TestNode leader = cluster.Leader;
        var observer = new TransferObserver(cluster);
        cluster.Run(Add(0));
        leader.OnOpeningFile = _ =>
        {
            leader.OnOpeningFile = null;
            cluster.Clock.AdvanceTo(cluster.Clock.NowUs + ((SnapshotSender.GiveUpAfterMs + 1000) * 1000L));
        };

        cluster.Await(leader.Administer(AdministrationAction.TakeSnapshot, group: TestCluster.Machine, timeoutMs: 60_000));
        cluster.RunUntil(() => straggler.Group()!.SnapshotsInstalled > 0);

        Assert.Null(leader.OnOpeningFile);
        Assert.Single(observer.Seen.Select(static seen => seen.Message.Transfer).Distinct());
    }

    private static byte[] Add(int key) => Tally.Add($"{key % Keys,KeyBytes}", 1);

    private static TestCluster Transferring(out TestNode straggler)
    {
        TestCluster cluster = Behind(stragglers: 1, out TestNode[] killed);
        var observer = new TransferObserver(cluster);
        (straggler = killed[0]).Start();
        cluster.RunUntil(() => observer.Count(SnapshotMessageKind.Chunk) > 0);
        return cluster;
    }

    private static TestCluster Behind(int stragglers, out TestNode[] killed)
    {
        var cluster = new TestCluster(
            (2 * stragglers) + 1, raft: TestCluster.Raft with { SnapshotThreshold = 0, SnapshotLogBytes = 1000, TrailingLogs = 1 });
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with
            {
                Transport = node.Options.Transport with
                {
                    SnapshotChunkBytes = 1024,
                    SnapshotBytesPerSecond = Keys * KeyBytes * 1000 / TransferMs,
                },
            };
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        killed = [.. cluster.Nodes.Where(static node => !node.Leads()).Take(stragglers)];
        Array.ForEach(killed, static node => node.Kill());
        for (int key = 0; key < 2 * Keys; key++)
            cluster.Run(Add(key));
        cluster.Snapshot(cluster.Leader);
        return cluster;
    }
}
