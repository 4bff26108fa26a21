using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Quiescence;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>One group doesn't use up what a node has for all of them, nor do all of them together exceed it.</summary>
public sealed class GroupIsolationTests
{
    private const string First = TestCluster.Machine;
    private const string Second = "other1";
    private const int Mebibyte = 1024 * 1024;
    private static readonly byte[] Large = Tally.Add(new string('a', 60_000), 1);

    [Fact]
    public void When_one_group_has_filled_the_limit_of_calls_the_others_share_a_reserve()
    {
        TestCluster cluster = Started(1, machines: 10, node => node.Options = node.Options with { PendingRequestsMax = 128 });
        TestNode node = cluster.Leader;

        for (int round = 0; round < 2; round++)
        {
            TestCall[][] calls = [.. cluster.Machines.Select(machine =>
                Enumerable.Range(0, 200).Select(_ => node.Command(Tally.Add("a", 1), machine: machine.Name)).ToArray())];
            cluster.RunUntil(() => cluster.Calls.All(call => call.IsComplete));

            Assert.Equal([128, 2, 2, 2, 2, 2, 2, 2, 2, 0], calls.Select(ofOne => ofOne.Count(call => call.Status == ReplyStatus.Ok)));
        }
    }

    [Fact]
    public void Without_a_memory_limit_the_caches_of_all_groups_take_about_a_quarter_of_the_heap()
    {
        TestCluster cluster = Started(1, machines: 10, node => node.Heap.LimitBytes = 40 * Mebibyte);
        TestNode node = cluster.Leader;
        long peak = 0;

        for (int i = 0; i < 500; i++)
        {
            TestCall call = node.Command(Large, machine: cluster.Machines[i % 10].Name);
            cluster.RunUntil(() => call is { IsComplete: true, Status: ReplyStatus.Ok });
            peak = Math.Max(peak, node.Running!.Status.MemoryBytes);
        }

        Assert.InRange(peak, 9 * Mebibyte, 11 * Mebibyte);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Entries_that_no_member_waits_for_take_32_MiB_in_all_groups(bool isOneDown)
    {
        TestCluster cluster = LedByOne(machines: 10);
        if (isOneDown)
            cluster.Nodes[2].Kill();
        cluster.RunFor(2 * TestCluster.Raft.ElectionTimeoutMaxMs);
        long[] peaks = [0, 0];

        for (int round = 0; round < 100; round++)
        {
            WriteToAll(cluster);
            peaks = [.. peaks.Select((peak, node) => Math.Max(peak, cluster.Nodes[node].Running!.Status.MemoryBytes))];
        }

        Assert.All(peaks, peak => Assert.InRange(peak, 30 * Mebibyte, 36 * Mebibyte));
    }

    [Fact]
    public void Large_caches_keep_the_entries_that_a_slow_follower_waits_for()
    {
        TestCluster cluster = LedByOne(machines: 10);
        (TestNode leader, TestNode slow) = (cluster.Leader, cluster.Nodes[2]);
        WriteToAll(cluster);
        leader.Store.FailsOnRead = true;
        slow.Actors.Hold(static name => name == "storage");

        for (int round = 0; round < 100; round++)
            WriteToAll(cluster);
        slow.Actors.Release();
        cluster.RunUntil(() => cluster.Machines.All(machine => slow.Group(machine.Name)!.Applied == leader.Group(machine.Name)!.Applied));
        cluster.RunFor(TestCluster.Raft.HeartbeatIntervalMs);

        Assert.Equal(0, leader.Store.FailedReads);
        Assert.InRange(leader.Running!.Status.MemoryBytes, 0, 32 * Mebibyte);
    }

    [Fact]
    public void Large_caches_keep_the_entry_before_those_that_a_new_leader_replaces()
    {
        TestCluster cluster = Started(3, machines: 1, node => node.Options = node.Options with
        {
            Raft = node.Options.Raft with { LogCacheBytes = 512 }, // less than a slab
        });
        TestNode former = cluster.Leader;
        cluster.Execute(Tally.Add("a", 1));
        cluster.RunFor(TestCluster.Raft.HeartbeatIntervalMs);
        cluster.Network.Isolate(former.Address, cluster.Nodes.Select(node => node.Address));
        ulong applied = former.Group()!.Applied;
        former.Command(Tally.Add("lost", 1));
        cluster.RunUntil(() => cluster.Nodes.Any(node => node != former && node.Leads(First)));
        former.Store.FailsOnRead = true;

        cluster.Network.Heal();
        cluster.RunUntil(() => former.Store.FailedReads > 0 || former.Group()!.Applied > applied);

        Assert.Equal(0, former.Store.FailedReads);
    }

    [Fact]
    public void Full_caches_keep_the_entries_that_are_still_to_be_applied()
    {
        TestCluster cluster = Started(1, machines: 1, node => node.Heap.LimitBytes = 20 * Mebibyte);
        TestNode node = cluster.Leader;
        cluster.Execute(Large);
        node.Store.FailsOnRead = true;

        TestCall[] calls = [.. Enumerable.Range(0, 100).Select(_ => node.Command(Large))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete));

        Assert.All(calls, call => Assert.Equal(ReplyStatus.Ok, call.Status));
    }

    [Fact]
    public void Without_a_memory_limit_the_backlogs_of_all_groups_take_about_half_of_the_heap()
    {
        TestCluster cluster = Started(
            1, machines: 10, node => (node.Heap.LimitBytes, node.Options) = (20 * Mebibyte, node.Options with { Shards = 10 }));
        TestNode node = cluster.Leader;
        void SendToHeldStorage(int commands)
        {
            node.Actors.Hold(static name => name == "storage");
            for (int i = 0; i < commands; i++)
            {
                node.Command(Large, machine: cluster.Machines[i % 10].Name);
                cluster.RunFor(1);
            }
        }

        // Quick commits widen the limit of uncommitted bytes, which would keep the commands out of the logs.
        foreach (int commands in (int[])[30, 80])
        {
            SendToHeldStorage(commands);
            node.Actors.Release();
            cluster.RunUntil(() => cluster.Calls.All(call => call.IsComplete));
        }

        SendToHeldStorage(300);

        Assert.InRange(node.Running!.Status.MemoryBytes, 9 * Mebibyte, 11 * Mebibyte);
        Assert.Equal(ReplyStatus.Overloaded, cluster.Calls[^1].Status);
        node.Actors.Release();
        cluster.RunUntil(() => cluster.Calls.All(call => call.IsComplete));
        cluster.Execute(Large);
    }

    [Fact]
    public void The_queues_of_all_groups_share_a_limit_and_leave_room_for_a_burst_of_another()
    {
        TestCluster cluster = Started(
            1, machines: 11, node => (node.Heap.LimitBytes, node.Options) = (1 << 30, node.Options with { Raft = SlowCommitTests.Raft }));
        TestNode node = cluster.Leader;
        AdmissionLimit admission = node.Running!.RunningParts.Admission;
        node.Actors.Hold(static name => name == "storage");
        for (int tick = 0; tick < 10; tick++)
        {
            for (int i = 0; i < 250; i++)
                node.Command(Large, machine: cluster.Machines[1 + (i % 10)].Name);
            cluster.RunFor(SlowCommitTests.Raft.TickMs);
        }

        Assert.InRange(admission.QueuedBytes, 78 * Mebibyte, 82 * Mebibyte);
        TestCall[] burst = [.. Enumerable.Range(0, 80).Select(_ => node.Command(Large, machine: First))];
        cluster.RunFor(10);
        node.Actors.Release();
        cluster.RunUntil(() => cluster.Calls.All(call => call.IsComplete));

        Assert.All(burst, static call => Assert.Equal(ReplyStatus.Ok, call.Status));
        Assert.Equal(0, admission.QueuedBytes);
    }

    [Theory]
    [InlineData(1, Mebibyte)]
    [InlineData(8, Mebibyte / 4)]
    [InlineData(64, Mebibyte / 16)]
    public void Many_groups_fetch_their_logs_in_smaller_pieces(int machines, long bytes)
    {
        TestCluster cluster = Started(1, machines, node => node.Heap.LimitBytes = 32 * Mebibyte);
        TestNode node = cluster.Leader;
        ulong index = cluster.Execute(Large).Index;
        node.Kill();

        node.Start();
        cluster.RunUntil(() => node.Group()?.Applied >= index);

        Assert.Equal(bytes, node.Store.LastReadBytesMax);
    }

    [Theory]
    [InlineData(10, 1)]
    [InlineData(20_000, 0)]
    public void Only_a_small_snapshot_overtakes_a_large_one_to_the_same_follower(int stateBytes, long installed)
    {
        TestCluster cluster = Started(3, machines: 2, node => node.Options = node.Options with
        {
            Raft = node.Options.Raft with { MayCampaign = node.Name == "n1", TrailingLogs = 1 },
            Transport = node.Options.Transport with { SnapshotChunkBytes = 1024, SnapshotBytesPerSecond = 20_000 },
        });
        TestNode follower = cluster.Nodes[2];
        follower.Kill();
        cluster.RunFor(1000);
        Compact(cluster, First, 200_000); // its number is lower, so its transfer begins first
        Compact(cluster, Second, stateBytes);

        follower.Start();
        cluster.RunFor(5000);

        Assert.Equal((0, installed), (follower.Group(First)!.SnapshotsInstalled, follower.Group(Second)!.SnapshotsInstalled));
        cluster.RunUntil(() => follower.Running!.Status.Groups.Sum(group => group.SnapshotsInstalled) == 2);
    }

    private static void Compact(TestCluster cluster, string machine, int stateBytes)
    {
        for (int i = 0; i < 5; i++)
            cluster.Leader.Command(Tally.Add(new string('a', stateBytes), 1), machine: machine);
        cluster.RunUntil(() => cluster.Calls.All(call => call.IsComplete));
        cluster.Leader.Administer(AdministrationAction.TakeSnapshot, group: machine);
        cluster.RunUntil(() => cluster.Leader.Group(machine)!.FirstIndex > 5);
    }

    private static void WriteToAll(TestCluster cluster)
    {
        TestCall[] calls = [.. cluster.Machines.Select(machine => cluster.Leader.Command(Large, machine: machine.Name))];
        cluster.RunUntil(() => calls.All(call => call is { IsComplete: true, Status: ReplyStatus.Ok }));
        cluster.RunFor(TestCluster.Raft.TickMs);
    }

    private static TestCluster LedByOne(int machines) => Started(3, machines, node =>
    {
        node.Heap.LimitBytes = 1024 * Mebibyte;
        node.Options = node.Options with { Raft = node.Options.Raft with { MayCampaign = node.Name == "n1" } };
    });

    private static TestCluster Started(int nodes, int machines, Action<TestNode> configure)
    {
        TestCluster cluster = IdleCluster.Start(nodes, machines, configure: configure);
        cluster.RunUntil(() => cluster.Machines.All(machine => cluster.Leader.Leads(machine.Name)));
        return cluster;
    }
}
