using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class SpaceTests
{
    private const long MiB = 1024 * 1024;
    private const string Reserve = "/data/reserve";

    [Fact]
    public void A_node_whose_disk_is_nearly_full_refuses_writes_and_serves_reads_until_there_is_room()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Options = node.Options with { Storage = node.Options.Storage with { LowSpaceBytes = 1000 } };
        (node.Space.Free, node.Space.Total) = (20_000, 20_000);
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        node.Space.Free = 999;
        cluster.RunUntil(() => node.Running!.Status.IsSpaceLow);
        TestCall write = node.Command(Tally.Add("a", 1));
        TestCall read = node.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => write.IsComplete && read.IsComplete);
        Assert.Equal(ReplyStatus.Overloaded, write.Status);
        Assert.Contains(
            "999 bytes are free on the device of /data, less than 1000 (storage.low_space)", write.Message, StringComparison.Ordinal);
        Assert.Equal(write.Message, node.Running!.Status.LowSpace);
        Assert.Equal(ReplyStatus.Ok, read.Status);
        node.Space.Free = 1499;
        cluster.RunFor(3000);
        Assert.True(node.Running!.Status.IsSpaceLow);
        node.Space.Free = 1500;
        cluster.RunUntil(() => !node.Running!.Status.IsSpaceLow);
        TestCall again = node.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => again.IsComplete);
        Assert.Equal(ReplyStatus.Ok, again.Status);
        Assert.Equal(1, node.Log.Count("takes no writes"));
        Assert.Equal(1, node.Log.Count("The disk has space again"));
    }

    [Fact]
    public void The_reserve_is_allocated_released_when_space_is_low_and_allocated_again_later()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Disk.CapacityBytes = 128 * MiB; // the threshold is a quarter of the capacity, and the reserve an eighth of the threshold
        node.Options = node.Options with { Storage = node.Options.Storage with { ReserveBytes = 64 * MiB } };
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled && LengthOf(node.Disk, Reserve) == 4 * MiB);

        Fill(node.Disk, leaving: (32 * MiB) - 1);
        cluster.RunUntil(() => node.Running!.Status.IsSpaceLow);
        Assert.False(node.Disk.FileExists(Reserve));
        Assert.InRange(node.Disk.FreeBytes("/data"), (36 * MiB) - 4096, 36 * MiB);
        cluster.RunFor(5000);
        Assert.True(node.Running!.Status.IsSpaceLow, "the space that the reserve released is not enough");
        Assert.False(node.Disk.FileExists(Reserve));

        node.Disk.Delete("/filler");
        cluster.RunUntil(() => !node.Running!.Status.IsSpaceLow && LengthOf(node.Disk, Reserve) == 4 * MiB);
        cluster.RunFor(5000);
        Assert.False(node.Running!.Status.IsSpaceLow);
    }

    [Fact]
    public void A_node_that_starts_with_a_nearly_full_disk_releases_its_reserve()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Disk.CapacityBytes = 128 * MiB;
        node.Options = node.Options with { Storage = node.Options.Storage with { ReserveBytes = 64 * MiB } };
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled && LengthOf(node.Disk, Reserve) == 4 * MiB);
        node.Kill();
        Fill(node.Disk, leaving: 10);
        node.Start();
        cluster.RunUntil(() => node.Running!.Status.IsSpaceLow && !node.Disk.FileExists(Reserve) && cluster.IsSettled);
        TestCall read = node.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => read.IsComplete);
        Assert.Equal(ReplyStatus.Ok, read.Status);
    }

    [Fact]
    public void A_node_with_an_exhausted_quota_starts_in_the_space_of_its_reserve_and_refuses_writes()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        (node.Space.Free, node.Space.Total) = (1024 * MiB, 1024 * MiB); // the device reports its own free space and not the quota's
        node.Options = node.Options with { Storage = node.Options.Storage with { ReserveBytes = 8 * MiB } };
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled && LengthOf(node.Disk, Reserve) == 8 * MiB);

        node.Kill();
        node.Disk.CapacityBytes = node.Disk.UsedBytes;
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled && node.Running!.Status.IsSpaceLow);
        TestCall refused = node.Command(Tally.Add("a", 1));
        TestCall read = node.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => refused.IsComplete && read.IsComplete);
        Assert.Equal((ReplyStatus.Overloaded, ReplyStatus.Ok), (refused.Status, read.Status));
        Assert.Contains("No space left on device", refused.Message, StringComparison.Ordinal);
        cluster.RunFor(10_000);
        Assert.False(node.Disk.FileExists(Reserve));

        node.Disk.CapacityBytes = long.MaxValue;
        node.Kill();
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        TestCall again = node.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => again.IsComplete);
        Assert.Equal(ReplyStatus.Ok, again.Status);
    }

    [Fact]
    public void A_reserve_that_cannot_be_allocated_stops_writes_before_the_log_runs_out_of_space()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        (node.Space.Free, node.Space.Total) = (1024 * MiB, 1024 * MiB);
        node.Disk.CapacityBytes = 12 * MiB;
        node.Options = node.Options with { Storage = node.Options.Storage with { ReserveBytes = 64 * MiB } };
        node.Start();

        cluster.RunUntil(() => cluster.IsSettled && node.Running!.Status.IsSpaceLow);

        Assert.Null(node.Running!.Failure);
        Assert.False(node.Disk.FileExists(Reserve));
    }

    [Fact]
    public void Configuring_a_smaller_reserve_frees_space()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Disk.CapacityBytes = 128 * MiB;
        foreach (long size in new[] { 3 * MiB, MiB, 0 })
        {
            node.Options = node.Options with { Storage = node.Options.Storage with { ReserveBytes = size } };
            node.Start();
            cluster.RunUntil(() => cluster.IsSettled && LengthOf(node.Disk, Reserve) == size);
            node.Kill();
        }
    }

    [Fact]
    public void A_follower_without_space_refuses_entries_with_a_reason_and_still_votes()
    {
        TestCluster cluster = FormedWithMark(3);
        TestNode full = cluster.Nodes.First(node => !node.Leads());
        full.Space.Free = 999;
        cluster.RunUntil(() => full.Running!.Status.IsSpaceLow);
        ulong before = full.Group()!.LastIndex;
        TestCall write = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => write.IsComplete && RefusalOf(cluster, full) is not null);
        Assert.Equal(ReplyStatus.Ok, write.Status);
        cluster.RunFor(2000);
        Assert.Equal(before, full.Group()!.LastIndex);
        Assert.Contains($"Node {full.Name} takes no writes", RefusalOf(cluster, full), StringComparison.Ordinal);

        // Callers are redirected to the leader.
        TestCall astray = full.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => astray.IsComplete);
        Assert.Equal(ReplyStatus.NotLeader, astray.Status);

        // No candidate could win without its vote.
        TestNode old = cluster.Leader;
        old.Kill();
        cluster.RunUntil(() => cluster.HasOneLeader);
        Assert.NotEqual(full, cluster.Leader);
        cluster.RunUntil(() => RefusalOf(cluster, full) is not null);

        full.Space.Free = 20_000;
        cluster.RunUntil(() => RefusalOf(cluster, full) is null && full.Group()!.LastIndex > before);
        old.Start();
        cluster.AssertReplicasBecomeEqual();
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void A_leader_without_space_answers_queries_until_a_majority_has_space_and_then_transfers_leadership()
    {
        TestCluster cluster = FormedWithMark(3);
        TestNode old = cluster.Leader;
        TestNode other = cluster.Nodes.First(node => node != old);
        (old.Space.Free, other.Space.Free) = (999, 999);
        cluster.RunFor(10_000);
        TestCall read = old.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => read.IsComplete);
        Assert.Equal((true, ReplyStatus.Ok), (old.Leads(), read.Status));

        other.Space.Free = 20_000;
        cluster.RunUntil(() => cluster.HasOneLeader && cluster.Leader != old);
        TestCall write = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => write.IsComplete);
        Assert.Equal(ReplyStatus.Ok, write.Status);
    }

    [Fact]
    public void Where_no_voter_has_space_leadership_stays_and_queries_are_answered()
    {
        TestCluster cluster = FormedWithMark(3);
        TestNode leader = cluster.Leader;
        foreach (TestNode node in cluster.Nodes)
            node.Space.Free = 999;
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Running!.Status.IsSpaceLow));
        ulong term = leader.Group()!.Term;
        cluster.RunFor(5000);
        Assert.True(leader.Leads());
        Assert.Equal(term, leader.Group()!.Term);
        TestCall read = leader.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => read.IsComplete);
        Assert.Equal(ReplyStatus.Ok, read.Status);
    }

    [Fact]
    public void Where_no_voter_has_space_a_new_leader_answers_linearizable_queries()
    {
        TestCluster cluster = FormedWithMark(3);
        cluster.Run(Tally.Add("a", 7));
        cluster.AssertReplicasBecomeEqual();
        cluster.Nodes.ForEach(node => node.Space.Free = 999);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Running!.Status.IsSpaceLow));

        cluster.Leader.Kill();
        cluster.RunUntil(() => cluster.HasOneLeader);
        TestCall read = cluster.Leader.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => read.IsComplete);

        Assert.Equal((ReplyStatus.Ok, 7), (read.Status, read.Number));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leader_refuses_commands_that_no_majority_has_space_for(bool isOtherDown)
    {
        TestCluster cluster = FormedWithMark(3);
        TestNode[] followers = [.. cluster.Nodes.Where(node => !node.Leads())];
        Array.ForEach(followers, node => node.Space.Free = 999);
        if (isOtherDown)
            followers[1].Kill();
        cluster.RunFor(5000);

        TestCall refused = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => refused.IsComplete);

        Assert.Equal(ReplyStatus.Overloaded, refused.Status);
        Assert.Contains("takes no writes", refused.Message, StringComparison.Ordinal);
        followers[0].Space.Free = 20_000;
        cluster.RunFor(2000);
        Assert.Equal(5, cluster.Run(Tally.Add("a", 5)).Number);
    }

    [Fact]
    public void A_voter_without_space_that_has_missed_an_election_lets_the_next_leader_answer_queries()
    {
        TestCluster cluster = FormedWithMark(3);
        cluster.Run(Tally.Add("a", 7));
        cluster.AssertReplicasBecomeEqual();
        cluster.Nodes.ForEach(node => node.Space.Free = 999);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Running!.Status.IsSpaceLow));
        TestNode first = cluster.Leader;
        first.Kill();
        cluster.RunUntil(() => cluster.HasOneLeader);
        cluster.RunFor(1000);

        cluster.Leader.Kill();
        first.Start();
        cluster.RunUntil(() => cluster.HasOneLeader);
        TestCall read = cluster.Leader.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => read.IsComplete);

        Assert.Equal((ReplyStatus.Ok, 7), (read.Status, read.Number));
    }

    [Fact]
    public void A_follower_without_space_knows_its_lag_from_the_messages_that_it_drops()
    {
        TestCluster cluster = FormedWithMark(3);
        TestNode full = cluster.Nodes.First(node => !node.Leads());
        TestNode other = cluster.Nodes.Last(node => !node.Leads());
        full.Space.Free = 999;
        cluster.RunFor(5000);
        other.Actors.Hold(static name => name == "storage");
        TestCall write = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunFor(700); // the one rejection precedes the commit
        other.Actors.Release();
        cluster.RunUntil(() => write.IsComplete);

        cluster.RunFor(3000);

        Assert.InRange(full.Group()!.BehindMs, 1000, 3500);
    }

    [Fact]
    public void A_timer_gets_no_entry_until_a_majority_has_space()
    {
        TestCluster cluster = FormedWithMark(3);
        TestNode[] followers = [.. cluster.Nodes.Where(node => !node.Leads())];
        cluster.Run(Tally.Schedule(afterMs: 10_000, Tally.Add("a", 7)));
        Array.ForEach(followers, node => node.Space.Free = 999);
        cluster.RunFor(5000);
        ulong last = cluster.Leader.Group()!.LastIndex;

        cluster.RunFor(10_000);

        Assert.Equal(last, cluster.Leader.Group()!.LastIndex);
        followers[0].Space.Free = 20_000;
        cluster.RunUntil(() => cluster.Leader.Group()!.Applied > last);
        Assert.Equal(7, cluster.Run(Tally.Add("a", 0)).Number);
    }

    [Fact]
    public void On_a_nearly_full_disk_a_snapshot_is_taken_where_it_frees_space()
    {
        TestCluster cluster = FormedWithMark(1, TestCluster.Raft with { SnapshotThreshold = 0, TrailingLogs = 0 });
        TestNode node = cluster.Leader;
        TestCall[] calls = [.. Enumerable.Range(0, 200).Select(_ => node.Command(Tally.Add("a", 1)))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete));
        Assert.Equal(0UL, node.Group()!.SnapshotIndex);
        node.Space.Free = 999;
        cluster.RunUntil(() => node.Group()!.SnapshotIndex > 200 && node.Group()!.FirstIndex > 200);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Nodes_whose_disks_are_nearly_full_drop_the_entries_behind_their_snapshots(int size)
    {
        TestCluster cluster = FormedWithMark(size, TestCluster.Raft with { SnapshotThreshold = 100, TrailingLogs = 10_000 });
        TestCall[] calls = [.. Enumerable.Range(0, 200).Select(_ => cluster.Leader.Command(Tally.Add("a", 1)))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete) && cluster.Nodes.All(node => node.Group()!.SnapshotIndex > 0));
        cluster.RunFor(5000);
        Assert.All(cluster.Nodes, node => Assert.Equal(1UL, node.Group()!.FirstIndex));

        foreach (TestNode node in cluster.Nodes)
            node.Space.Free = 999;

        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group()!.FirstIndex > node.Group()!.SnapshotIndex));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_follower_without_space_is_sent_the_same_entries_once_in_ten_seconds(bool changesLeader)
    {
        const int CommandBytes = 200_000;
        TestCluster cluster = FormedWithMark(3);
        TestNode full = cluster.Nodes.First(node => !node.Leads());
        TestNode other = cluster.Nodes.Last(node => !node.Leads());
        full.Space.Free = 999;
        cluster.RunUntil(() => full.Running!.Status.IsSpaceLow);
        cluster.Run(Tally.Add(new string('a', CommandBytes), 1));
        if (changesLeader)
            cluster.Leader.Carry(GroupOperationKind.TransferLeadership, other.Name);
        cluster.RunFor(2000);
        long before = cluster.Leader.Transport.Bytes;

        cluster.RunFor(10_000);

        Assert.Equal(changesLeader, other.Leads());
        Assert.InRange(cluster.Leader.Transport.Bytes - before, 1, 2 * CommandBytes);
        full.Space.Free = 20_000;
        cluster.AssertReplicasBecomeEqual();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_follower_without_space_does_not_keep_its_leader_from_making_room_and_catches_up_later(bool changesLeader)
    {
        TestCluster cluster = FormedWithMark(3, TestCluster.Raft with { SnapshotThreshold = 100, TrailingLogs = 10_000 });
        TestNode leader = cluster.Leader;
        TestNode behind = cluster.Nodes.First(node => node != leader);
        behind.Space.Free = 999;
        cluster.RunUntil(() => behind.Running!.Status.IsSpaceLow);
        TestCall[] calls = [.. Enumerable.Range(0, 300).Select(_ => leader.Command(Tally.Add("a", 1)))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete) && leader.Group()!.SnapshotIndex > 100);
        if (changesLeader)
        {
            TestNode next = cluster.Nodes.Single(node => node != leader && node != behind);
            leader.Carry(GroupOperationKind.TransferLeadership, next.Name);
            cluster.RunFor(2000);
            Assert.True(next.Leads());
            leader = next;
        }

        foreach (TestNode node in cluster.Nodes)
            node.Space.Free = 999;
        cluster.RunUntil(() => leader.Group()!.FirstIndex > 100);

        behind.Space.Free = 20_000;
        cluster.RunUntil(() => behind.Group()!.LastIndex > 300);
        cluster.AssertReplicasBecomeEqual();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Fewer_trailing_entries_shorten_the_log_without_a_new_snapshot(bool restarts)
    {
        TestCluster cluster = FormedWithMark(1, TestCluster.Raft with { SnapshotThreshold = 100, TrailingLogs = 10_000 });
        TestNode node = cluster.Leader;
        TestCall[] calls = [.. Enumerable.Range(0, 120).Select(_ => node.Command(Tally.Add("a", 1)))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete) && node.Group()!.SnapshotIndex > 0);
        cluster.RunFor(1000);
        ulong snapshot = node.Group()!.SnapshotIndex;

        node.Options = node.Options with { Raft = node.Options.Raft with { TrailingLogs = 10 } };
        if (restarts)
        {
            node.Kill();
            node.Start();
        }
        else
        {
            node.Running!.Adjust(node.Options);
        }

        cluster.RunUntil(() => node.Group()?.FirstIndex == snapshot - 9);
        Assert.Equal(snapshot, node.Group()!.SnapshotIndex);
    }

    [Fact]
    public void No_snapshot_is_started_that_does_not_fit_beside_the_last_one()
    {
        TestCluster cluster = FormedWithMark(1, TestCluster.Raft with { SnapshotThreshold = 100, TrailingLogs = 0 });
        TestNode node = cluster.Leader;
        Fill(100);
        cluster.RunUntil(() => node.Group()!.SnapshotIndex > 0);
        cluster.RunFor(1000);
        ulong first = node.Group()!.SnapshotIndex;
        node.Space.Free = 1001; // enough to take writes, and less than twice the state
        cluster.RunFor(2000);
        Fill(400);
        Assert.Equal(first, node.Group()!.SnapshotIndex);
        node.Space.Free = 20_000;
        cluster.RunUntil(() => node.Group()!.SnapshotIndex > first);

        void Fill(int count)
        {
            TestCall[] calls = [.. Enumerable.Range(0, count)
                .Select(i => node.Command(Tally.Add($"a rather long name of number {i % 100}", 1)))];
            cluster.RunUntil(() => calls.All(call => call.IsComplete));
        }
    }

    [Fact]
    public void A_snapshot_that_finds_no_space_stops_the_node()
    {
        var cluster = new TestCluster(1, raft: TestCluster.Raft with { SnapshotThreshold = 20 });
        TestNode node = cluster.Nodes[0];
        node.Options = node.Options with { Storage = node.Options.Storage with { LowSpaceBytes = 0 } };
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        node.Disk.CapacityBytes = 1;
        TestCall[] calls = [.. Enumerable.Range(0, 30).Select(_ => node.Command(Tally.Add("a", 1)))];
        cluster.RunUntil(() => node.Running!.Status.State == NodeState.Failed);
        Assert.Contains("No space left on device", node.Running!.Failure!.Sentence, StringComparison.Ordinal);
        Assert.All(calls, call => Assert.True(call.IsComplete));
    }

    private static TestCluster FormedWithMark(int size, RaftOptions? raft = null)
    {
        var cluster = new TestCluster(size, raft: raft);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Storage = node.Options.Storage with { LowSpaceBytes = 1000 } };
            (node.Space.Free, node.Space.Total) = (20_000, 20_000);
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        return cluster;
    }

    private static string? RefusalOf(TestCluster cluster, TestNode follower) => cluster.Nodes
        .Where(node => node.Leads())
        .SelectMany(node => node.Group()!.Peers)
        .FirstOrDefault(peer => peer.Name == follower.Name)?.Refusal;

    private static void Fill(SimulatedDisk disk, long leaving)
    {
        using IStorageFile filler = disk.Open("/filler", FileOpenMode.New);
        filler.SetLength(disk.FreeBytes("/") - leaving);
    }

    private static long LengthOf(SimulatedDisk disk, string path)
    {
        if (!disk.FileExists(path))
            return 0;
        using IStorageFile file = disk.Open(path, FileOpenMode.Existing);
        return file.Length;
    }
}
