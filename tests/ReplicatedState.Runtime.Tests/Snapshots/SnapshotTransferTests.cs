using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;
using ReplicatedState.Testing;
using static ReplicatedState.Runtime.Tests.Snapshots.Stragglers;

namespace ReplicatedState.Runtime.Tests.Snapshots;

public sealed class SnapshotTransferTests
{
    /// <summary>The maximum number of chunks in flight, which are sent again after a loss.</summary>
    private const int Window = 8;

    public static TheoryData<int> Fates => new() { (int)FrameFate.Lost, (int)FrameFate.Doubled, (int)FrameFate.Late };

    [Theory]
    [MemberData(nameof(Fates))]
    public void A_lost_duplicate_or_late_chunk_costs_at_most_a_window_of_chunks(int fate)
    {
        int chunks = ChunksOf(Transfer(_ => { }));
        Assert.InRange(chunks, 10, 60);
        for (int place = 0; place < chunks; place++)
        {
            int at = place;
            TransferObserver observer = Transfer(seen => seen.Fate = message =>
                message.Kind == SnapshotMessageKind.Chunk && ChunksOf(seen) == at + 1 ? (FrameFate)fate : FrameFate.Arrives);
            Assert.InRange(ChunksOf(observer), chunks, chunks + Window);
        }
    }

    [Theory]
    [MemberData(nameof(Fates))]
    public void Lost_duplicate_or_late_offers_and_responses_do_no_harm(int fate)
    {
        int others = OthersOf(Transfer(_ => { }));
        for (int place = 0; place < others; place++)
        {
            int at = place;
            TransferObserver observer = Transfer(seen => seen.Fate = message =>
                message.Kind != SnapshotMessageKind.Chunk && OthersOf(seen) == at + 1 ? (FrameFate)fate : FrameFate.Arrives);
            Assert.Equal(0, observer.Count(SnapshotMessageKind.Refused));
        }
    }

    [Theory]
    [InlineData(1700, 1700)]
    [InlineData(12_000, 12_000)]
    [InlineData(100, 2500)]
    public void A_slow_or_unsteady_link_carries_each_chunk_once(int chunkMs, int everyFifthMs)
    {
        TransferObserver observer = SlowTransfer(chunk => chunk % 5 == 0 ? everyFifthMs : chunkMs, lostChunk: 0);

        Assert.Equal(ChunksOf(Transfer(_ => { })), ChunksOf(observer));
    }

    [Theory]
    [InlineData(650, 1)]
    [InlineData(650, 5)]
    [InlineData(1700, 1)]
    [InlineData(1700, 5)]
    public void A_lost_chunk_on_a_slow_link_costs_at_most_a_window_of_chunks(int chunkMs, int lostChunk)
    {
        int chunks = ChunksOf(Transfer(_ => { }));

        Assert.InRange(ChunksOf(SlowTransfer(_ => chunkMs, lostChunk)), chunks + 1, chunks + Window);
    }

    [Fact]
    public void A_follower_has_not_caught_up_while_its_snapshot_is_under_way()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler, Slowly);
        var observer = new TransferObserver(cluster);
        straggler.Start();
        cluster.RunUntil(() => ChunksOf(observer) >= 12);

        Assert.False(straggler.Group()!.HasCaughtUp);
        CatchUp(cluster, straggler);
        cluster.RunUntil(() => straggler.Group()!.HasCaughtUp);
    }

    [Fact]
    public void A_follower_whose_snapshot_is_not_even_offered_never_counts_as_caught_up()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler);
        var observer = new TransferObserver(cluster) { Fate = static _ => FrameFate.Lost };
        straggler.Start();

        cluster.RunFor(70_000);

        Assert.Equal((false, cluster.Leader.Group()!.Commit), (straggler.Group()!.HasCaughtUp, straggler.Group()!.LeaderCommit));
        observer.Fate = static _ => FrameFate.Arrives;
        cluster.RunUntil(() => straggler.Group()!.HasCaughtUp);
    }

    [Fact]
    public void A_voter_does_not_wait_for_the_transfers_to_learners()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler);
        var observer = new TransferObserver(cluster);
        observer.Fate = message =>
            message.Kind == SnapshotMessageKind.Chunk && observer.Seen[^1].To != straggler.Address ? FrameFate.Lost : FrameFate.Arrives;
        foreach (TestNode learner in (TestNode[])[cluster.AddNewcomer(), cluster.AddNewcomer()])
        {
            learner.Start();
            cluster.Leader.Administer(AdministrationAction.AddMember, learner.Name, asLearner: true);
            cluster.RunUntil(() => observer.Seen.Exists(seen => seen.To == learner.Address));
        }

        straggler.Start();

        cluster.RunUntil(() => straggler.Group()?.SnapshotsInstalled > 0, withinMs: 5000);
    }

    [Fact]
    public void Followers_that_hang_after_their_last_chunk_do_not_hold_up_other_transfers()
    {
        TestCluster cluster = WithStraggler(out _);
        TestNode[] hanging = [cluster.AddNewcomer(), cluster.AddNewcomer()];
        var observer = new TransferObserver(cluster);
        observer.Fate = message =>
            message.Kind == SnapshotMessageKind.Done && hanging.Any(node => node.Address == observer.Seen[^1].From)
                ? FrameFate.Lost
                : FrameFate.Arrives;
        TestNode next = cluster.AddNewcomer();

        foreach (TestNode learner in hanging.Append(next))
        {
            learner.Start();
            cluster.Leader.Administer(AdministrationAction.AddMember, learner.Name, asLearner: true);
            cluster.RunFor(2000);
        }

        cluster.RunUntil(() => next.Group()?.SnapshotsInstalled > 0, withinMs: 5000);
    }

    [Fact]
    public void Members_that_died_while_they_waited_for_their_turn_do_not_get_it()
    {
        TestCluster cluster = WithStraggler(out _);
        TestNode[] dying = [.. Enumerable.Range(0, 4).Select(_ => cluster.AddNewcomer())];
        var observer = new TransferObserver(cluster);
        observer.Fate = message => message.Kind == SnapshotMessageKind.Chunk ? FrameFate.Lost : FrameFate.Arrives;
        Array.ForEach(dying, Join);
        Array.ForEach(dying, static learner => learner.Kill());
        observer.Fate = _ => FrameFate.Arrives;

        TestNode successor = cluster.AddNewcomer();
        Join(successor);

        cluster.RunUntil(() => successor.Group()?.SnapshotsInstalled > 0, withinMs: Runtime.Snapshots.SnapshotSender.GiveUpAfterMs + 5000);

        void Join(TestNode learner)
        {
            learner.Start();
            cluster.Leader.Administer(AdministrationAction.AddMember, learner.Name, asLearner: true);
            cluster.RunFor(2000);
        }
    }

    [Fact]
    public void A_connected_follower_whose_lane_refuses_entries_for_a_while_needs_no_snapshot()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: Raft);
        Write(cluster, 1);
        cluster.AssertReplicasBecomeEqual();
        TestNode slow = cluster.Nodes.First(node => !node.Leads());
        cluster.Network.Judge = (_, to, lane, _) => to == slow.Address && lane == Lane.Bulk ? FrameFate.Breaks : FrameFate.Arrives;

        for (int round = 0; round < 15; round++)
        {
            Write(cluster, 10);
            cluster.RunFor(30);
        }

        Assert.InRange(cluster.Leader.Group()!.SnapshotIndex, 50UL, 200UL);
        cluster.Network.Judge = null;
        cluster.AssertReplicasBecomeEqual();
        Assert.Equal(0, slow.Group()!.SnapshotsInstalled);
    }

    [Fact]
    public void A_follower_that_restarts_during_a_transfer_resumes_at_the_end_of_its_file()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler, Slowly);
        var observer = new TransferObserver(cluster);
        straggler.Start();
        cluster.RunUntil(() => ChunksOf(observer) >= 12);
        straggler.Kill();
        long kept = PartOf(straggler).Length;
        Assert.True(kept >= 4 * ChunkBytes);
        observer.Seen.Clear();
        straggler.Start();
        CatchUp(cluster, straggler);
        Assert.Equal(kept, observer.Seen.First(seen => seen.Message.Kind == SnapshotMessageKind.Progress).Message.Bytes);
        // Late chunks that arrive after the restart and before an offer don't start a transfer.
        Assert.True(observer.Seen
            .Where(seen => seen.Message.Kind == SnapshotMessageKind.Chunk)
            .All(seen => seen.Message.Bytes >= Math.Min(kept, 4 * ChunkBytes)));
    }

    [Fact]
    public void A_transfer_resumes_after_a_broken_connection()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler, Slowly);
        var observer = new TransferObserver(cluster);
        straggler.Start();
        cluster.RunUntil(() => ChunksOf(observer) >= 12);
        TestNode[] others = [.. cluster.Nodes.Where(node => node != straggler)];
        cluster.Network.Isolate(straggler.Address, others.Select(node => node.Address));
        cluster.RunFor(40);
        cluster.Network.Heal();
        CatchUp(cluster, straggler);
        Assert.InRange(
            ChunksOf(observer),
            12,
            observer.Seen.First(seen => seen.Message.Kind == SnapshotMessageKind.Offer).Message.Bytes / ChunkBytes + 1 + (2 * Window));
    }

    [Fact]
    public void A_transfer_begins_although_the_leader_checks_its_file_for_longer_than_it_waits_for_progress()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler, raft: Raft with { CheckQuorum = false });
        TestNode leader = cluster.Leader;
        int opened = 0;
        leader.OnOpeningFile = path =>
        {
            if (path.EndsWith(".snap", StringComparison.Ordinal) && opened++ == 0)
                cluster.Clock.AdvanceTo(cluster.Clock.NowUs + 31_000_000);
        };

        straggler.Start();
        CatchUp(cluster, straggler);

        Assert.Equal(0, leader.Log.Count("no progress"));
    }

    [Fact]
    public void A_transfer_goes_on_if_the_answer_to_its_offer_has_waited_long_for_the_leader()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler);
        TestNode leader = cluster.Leader;
        var observer = new TransferObserver(cluster);
        straggler.Start();
        cluster.RunUntil(() => observer.Count(SnapshotMessageKind.Offer) == 1);

        leader.Actors.Hold(static name => name == "snapshots"); // it checks or saves another file
        cluster.RunFor(31_000);
        leader.Actors.Release();
        CatchUp(cluster, straggler);

        Assert.Equal(0, leader.Log.Count("no progress"));
    }

    /// <summary>Opening a partial file writes it again, which may take longer than the leader waits for an answer.</summary>
    [Fact]
    public void A_transfer_whose_chunks_are_lost_is_given_up_and_the_next_one_continues_in_the_open_file()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler, Slowly);
        var observer = new TransferObserver(cluster);
        straggler.Start();
        cluster.RunUntil(() => ChunksOf(observer) >= 12);
        int reopened = 0;
        straggler.OnOpeningFile = path => reopened += path.EndsWith(".part", StringComparison.Ordinal) ? 1 : 0;

        observer.Fate = message => message.Kind == SnapshotMessageKind.Chunk ? FrameFate.Lost : FrameFate.Arrives;
        cluster.RunFor(40_000);

        Assert.Equal((1, 0), (cluster.Leader.Log.Count("no progress"), reopened));
        observer.Fate = _ => FrameFate.Arrives;
        CatchUp(cluster, straggler);
    }

    [Fact]
    public void A_partial_file_is_deleted_once_the_node_has_a_newer_snapshot()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;
        Write(cluster, 5);
        var files = new SnapshotStore(node.Disk, "/data/snap");
        files.Receive(node.Group()!.Group, new LogPosition(2, 1), sizeBytes: 100, [.. new byte[32]]).Dispose();

        node.Carry(Runtime.Node.GroupOperationKind.Snapshot);
        cluster.RunFor(200);

        Assert.EndsWith(".snap", Assert.Single(node.Disk.ListFiles($"/data/snap/{node.Group()!.Group}")), StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_leader_sends_its_own_snapshot_and_chunks_of_the_old_leader_are_ignored()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler, Slowly);
        TestNode old = cluster.Leader;
        TestNode next = cluster.Nodes.Single(node => node != old && node != straggler);
        // A snapshot of its own at another index, so that the two files differ.
        Write(cluster, 5);
        cluster.RunFor(100);
        next.Carry(Runtime.Node.GroupOperationKind.Snapshot);
        cluster.RunUntil(() => next.Group()!.SnapshotIndex > old.Group()!.SnapshotIndex);
        var observer = new TransferObserver(cluster);
        straggler.Start();
        cluster.RunUntil(() => ChunksOf(observer) >= 12);
        old.Carry(Runtime.Node.GroupOperationKind.TransferLeadership, next.Name);
        cluster.RunUntil(() => next.Leads());
        int chunksOfOld = observer.Seen.Count(seen => seen.From == old.Address && seen.Message.Kind == SnapshotMessageKind.Chunk);
        CatchUp(cluster, straggler);
        Assert.Contains(observer.Seen, seen => seen.From == next.Address && seen.Message.Kind == SnapshotMessageKind.Offer);
        Assert.InRange(
            observer.Seen.Count(seen => seen.From == old.Address && seen.Message.Kind == SnapshotMessageKind.Chunk),
            chunksOfOld,
            chunksOfOld + Window);
        Assert.Single(straggler.Disk.ListFiles($"/data/snap/{straggler.Group()!.Group}"));
    }

    [Fact]
    public void An_offer_of_an_older_term_is_refused_during_the_transfer_of_a_newer_leader()
    {
        // Without check-quorum, an isolated leader stays leader.
        TestCluster cluster = WithStraggler(out TestNode straggler, Slowly / 5, Raft with { CheckQuorum = false, PreVote = false });
        TestNode old = cluster.Leader;
        TestNode next = cluster.Nodes.Single(node => node != old && node != straggler);
        var observer = new TransferObserver(cluster);
        straggler.Start();
        cluster.RunUntil(() => ChunksOf(observer) >= 4);
        cluster.Network.Cut(next.Address, old.Address);
        cluster.Network.Cut(old.Address, next.Address);
        cluster.Network.Cut(straggler.Address, old.Address);
        cluster.RunUntil(() => next.Leads());
        observer.Seen.Clear();
        cluster.RunUntil(() => straggler.Group() is { SnapshotsInstalled: > 0 });
        Assert.True(old.Leads(), "it still offers its own snapshot");
        Assert.Contains(observer.Seen, seen =>
            seen.From == straggler.Address && seen.To == old.Address && seen.Message.Kind == SnapshotMessageKind.Refused);
        SnapshotMessage[] chunks = [.. observer.Seen
            .Where(seen => seen.From == next.Address && seen.Message.Kind == SnapshotMessageKind.Chunk)
            .Select(seen => seen.Message)];
        Assert.Equal(chunks.Select(chunk => chunk.Bytes).Distinct().Count(), chunks.Length);
        cluster.Network.Heal();
        CatchUp(cluster, straggler);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_damaged_local_file_of_the_offered_snapshot_is_replaced()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler);
        TestNode leader = cluster.Leader;
        GroupId group = leader.Group()!.Group;
        string name = leader.Disk.ListFiles($"/data/snap/{group}").Single(file => file.EndsWith(".snap", StringComparison.Ordinal));
        straggler.Disk.CreateDirectory($"/data/snap/{group}");
        using (IStorageFile damaged = straggler.Disk.Open($"/data/snap/{group}/{name}", FileOpenMode.New))
            damaged.Write(0, new byte[5000]);
        straggler.Start();
        CatchUp(cluster, straggler);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_transfer_keeps_to_its_rate_limit_and_affects_neither_commands_nor_leadership()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler, bytesPerSecond: 8_000);
        TestNode leader = cluster.Leader;
        ulong term = leader.Group()!.Term;
        var observer = new TransferObserver(cluster);
        straggler.Start();
        cluster.RunUntil(() => ChunksOf(observer) > 0);
        long beganMs = cluster.Clock.MonotonicMs;
        while (straggler.Group()?.SnapshotsInstalled is null or 0)
        {
            TestCall call = leader.Command(Tally.Add("a", 1));
            cluster.RunUntil(() => call.IsComplete, withinMs: 50);
            Assert.Equal(ReplyStatus.Ok, call.Status);
            cluster.RunFor(20);
        }

        long bytes = observer.Seen.First(seen => seen.Message.Kind == SnapshotMessageKind.Offer).Message.Bytes;
        Assert.InRange(cluster.Clock.MonotonicMs - beganMs, (bytes - 2 * ChunkBytes) * 1000 / 8_000 - 100, bytes * 1000 / 8_000 + 2000);
        Assert.Equal(term, leader.Group()!.Term);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_long_transfer_logs_its_progress_every_ten_seconds()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler, bytesPerSecond: 600);
        straggler.Start();

        cluster.RunFor(28_000);

        Assert.Equal(2, cluster.Leader.Log.Count(": it has "));
    }

    [Fact]
    public void The_number_of_concurrent_transfers_is_limited_and_the_others_wait()
    {
        TestCluster cluster = new(5, raft: Raft);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options =
                node.Options with { Transport = node.Options.Transport with { SnapshotChunkBytes = ChunkBytes, SnapshotTransfersMax = 1 } };
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        TestNode[] stragglers = [.. cluster.Nodes.Where(node => !node.Leads()).Take(2)];
        foreach (TestNode straggler in stragglers)
            straggler.Kill();
        MakeThemLagBehind(cluster);
        var observer = new TransferObserver(cluster);
        foreach (TestNode straggler in stragglers)
            straggler.Start();
        foreach (TestNode straggler in stragglers)
            CatchUp(cluster, straggler);
        string? now = null;
        foreach ((string from, string to, SnapshotMessage message) in observer.Seen)
        {
            if (message.Kind == SnapshotMessageKind.Chunk)
                Assert.Equal(now ??= to, to);
            else if (message.Kind == SnapshotMessageKind.Done && now == from)
                now = null;
        }
    }

    [Fact]
    public void An_offer_contains_configuration_machine_and_version()
    {
        TransferObserver observer = Transfer(_ => { });
        SnapshotMessage offer = observer.Seen.First(seen => seen.Message.Kind == SnapshotMessageKind.Offer).Message;
        Assert.Equal(3, offer.Header!.Meta.Configuration.Voters.Length);
        Assert.Equal("tally", offer.Header.MachineName);
        Assert.Equal(2, offer.Header.MachineVersion);
        Assert.Equal(ChunkBytes, offer.ChunkBytes);
        Assert.Equal(offer.Header.Meta.Position, offer.Position);
    }

    private static TransferObserver Transfer(Action<TransferObserver> prepare)
    {
        TestCluster cluster = WithStraggler(out TestNode straggler);
        var observer = new TransferObserver(cluster);
        prepare(observer);
        straggler.Start();
        CatchUp(cluster, straggler);
        cluster.AssertReplicasBecomeEqual();
        return observer;
    }

    /// <summary>A transfer in which each chunk takes its time on the link. Chunks count from 1.</summary>
    private static TransferObserver SlowTransfer(Func<int, int> chunkMs, int lostChunk)
    {
        TestCluster cluster = WithStraggler(out TestNode straggler);
        var observer = new TransferObserver(cluster);
        observer.Fate = message =>
            message.Kind == SnapshotMessageKind.Chunk && ChunksOf(observer) == lostChunk ? FrameFate.Lost : FrameFate.Arrives;
        cluster.Network.TransmissionUs = (lane, bytes) =>
            lane == Lane.Snapshot && bytes > ChunkBytes ? 1000L * chunkMs(ChunksOf(observer)) : 0;
        straggler.Start();
        cluster.RunUntil(() => straggler.Group() is { SnapshotsInstalled: > 0 }, withinMs: 600_000);
        return observer;
    }

    private static int OthersOf(TransferObserver observer) => observer.Seen.Count - ChunksOf(observer);
}
