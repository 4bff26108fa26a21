using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Tests.Snapshots;

/// <summary>A write that finds no space stops the node, so snapshots that don't fit are neither taken nor received.</summary>
public sealed class SnapshotSpaceTests
{
    private const long LowBytes = 1000;
    private const long StateBytes = 16_000;
    private const long Plenty = 20_000_000;
    private static readonly string[] Machines = [TestCluster.Machine, "other"];

    [Fact]
    public void An_ordered_snapshot_that_does_not_fit_is_refused_until_there_is_room()
    {
        TestCluster cluster = Formed(1);
        TestNode node = cluster.Leader;
        Write(cluster, TestCluster.Machine);
        SetFree(cluster, node, StateBytes / 2);

        AdministrationOutcome refused = OrderSnapshot(cluster, node);

        Assert.Contains("has too little space for a snapshot", refused.Message, StringComparison.Ordinal);
        Assert.Equal(0UL, node.Group()!.SnapshotIndex);
        SetFree(cluster, node, Plenty);
        cluster.RunFor(1000);
        Assert.Null(node.Group()!.SnapshotTrouble);
        Assert.Equal(AdministrationStatus.Done, OrderSnapshot(cluster, node).Status);
    }

    [Fact]
    public void A_scheduled_snapshot_that_would_not_fit_is_reported_once_and_taken_when_there_is_room()
    {
        TestCluster cluster = Formed(1, logBytes: StateBytes * 3 / 2);
        TestNode node = cluster.Leader;
        Write(cluster, TestCluster.Machine);
        ulong last = OrderSnapshot(cluster, node).Index;
        SetFree(cluster, node, StateBytes);

        for (int i = 0; i < 3; i++)
            Write(cluster, TestCluster.Machine);

        Assert.Equal((last, true), (node.Group()!.SnapshotIndex, node.Group()!.SnapshotTrouble?.IsLackOfSpace));
        Assert.Equal(1, node.Log.Count("has too little space for a snapshot"));
        SetFree(cluster, node, Plenty);
        Assert.True(node.Group() is { SnapshotTrouble: null } group && group.SnapshotIndex > last);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(StateBytes / 2)]
    public void An_ordered_snapshot_that_a_quota_refuses_leaves_no_file_and_does_not_stop_the_node(long room)
    {
        TestCluster cluster = Formed(1);
        TestNode node = cluster.Leader;
        Write(cluster, TestCluster.Machine);
        node.Kill();
        node.Options = node.Options with { Storage = node.Options.Storage with { LowSpaceBytes = Plenty, ReserveBytes = Plenty } };
        node.Disk.CapacityBytes = node.Disk.UsedBytes + StateBytes;
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled && node.Running!.Status.IsSpaceLow);
        node.Disk.CapacityBytes = node.Disk.UsedBytes + room;

        Assert.Contains("has too little space for a snapshot", OrderSnapshot(cluster, node).Message, StringComparison.Ordinal);

        Assert.Equal(NodeState.Running, node.Running!.Status.State);
        Assert.Empty(node.Disk.ListFiles($"/data/snap/{node.Group()!.Group}"));
    }

    [Fact]
    public void The_log_before_a_snapshot_that_did_not_fit_counts_for_the_next_one()
    {
        TestCluster cluster = Formed(1, logBytes: StateBytes * 3 / 2);
        TestNode node = cluster.Leader;
        Write(cluster, TestCluster.Machine);
        SetFree(cluster, node, StateBytes / 2);
        Assert.Equal(AdministrationStatus.Refused, OrderSnapshot(cluster, node).Status);
        SetFree(cluster, node, Plenty);

        Write(cluster, TestCluster.Machine);

        cluster.RunUntil(() => node.Group()!.SnapshotIndex > 0);
    }

    [Fact]
    public void A_leader_takes_a_snapshot_for_a_replica_without_state_only_when_it_fits()
    {
        TestCluster cluster = Formed(3);
        TestNode leader = cluster.Leader;
        TestNode follower = cluster.Nodes.First(node => node != leader);
        Write(cluster, TestCluster.Machine);
        OrderSnapshot(cluster, follower);
        SetFree(cluster, leader, StateBytes / 2);
        string directory = $"/data/snap/{follower.Group()!.Group}";
        follower.Kill();
        follower.Disk.FlipBit($"{directory}/{follower.Disk.ListFiles(directory).Single()}", 200, 3);

        follower.Start();
        cluster.RunFor(20_000);

        Assert.Equal(0UL, leader.Group()!.SnapshotIndex);
        Assert.Equal(1, leader.Log.Count("has too little space for a snapshot"));
        leader.Space.Free = Plenty;
        cluster.RunUntil(() => follower.Group()!.HaltReason is null);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void Two_leaders_do_not_send_snapshots_at_once_that_fit_only_alone()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler);
        straggler.Space.Free = LowBytes + (StateBytes * 3 / 2);

        straggler.Start();
        cluster.RunUntil(() => Machines.All(machine => straggler.Group(machine)?.SnapshotsInstalled > 0), withinMs: 60_000);

        Assert.Equal(1, cluster.Nodes.Except([straggler]).Sum(static node => node.Log.Count("too little space for a snapshot")));
    }

    [Fact]
    public void A_transfer_ends_when_the_space_gets_low_and_is_resumed_later()
    {
        TestCluster cluster = WithStraggler(out TestNode straggler);
        var observer = new TransferObserver(cluster);
        straggler.Start();
        cluster.RunUntil(() => observer.Count(SnapshotMessageKind.Chunk) > 0);

        straggler.Space.Free = LowBytes / 2;
        cluster.RunFor(30_000);

        Assert.All(Machines, machine => Assert.Equal(0, straggler.Group(machine)!.SnapshotsInstalled));
        straggler.Space.Free = Plenty;
        cluster.RunUntil(() => Machines.All(machine => straggler.Group(machine)!.SnapshotsInstalled > 0), withinMs: 60_000);
    }

    [Fact]
    public void An_offer_whose_rest_does_not_fit_is_refused_without_writing_the_part_again()
    {
        TestCluster cluster = WithPartAndLowSpace(out TestNode straggler);
        SetFree(cluster, straggler, 2 * LowBytes);
        long writes = straggler.Disk.Writes;
        var observer = new TransferObserver(cluster);

        cluster.RunUntil(() => observer.Count(SnapshotMessageKind.Refused) >= 6, withinMs: 60_000);

        Assert.Contains("too little space for a snapshot", observer.Seen[^1].Message.Reason, StringComparison.Ordinal);
        Assert.Equal(writes, straggler.Disk.Writes);
    }

    [Fact]
    public void A_node_with_low_space_keeps_a_part_only_while_its_file_is_offered()
    {
        TestCluster cluster = WithPartAndLowSpace(out TestNode straggler);
        cluster.RunFor(20_000);
        Assert.NotEmpty(PartsOf(straggler));

        foreach (string machine in Machines)
        {
            Write(cluster, machine);
            OrderSnapshot(cluster, cluster.Nodes.First(node => node.Leads(machine)), machine);
        }

        cluster.RunUntil(() => !PartsOf(straggler).Any(), withinMs: 20_000);
        Assert.True(straggler.Running!.Status.IsSpaceLow);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1)]
    public void A_node_that_restarts_near_the_mark_of_low_space_finishes_a_transfer_whose_rest_fits(int aboveMark)
    {
        TestCluster cluster = WithStraggler(out TestNode straggler);
        var observer = new TransferObserver(cluster);
        straggler.Start();
        cluster.RunUntil(() =>
            observer.Seen.Exists(static seen => seen.Message is { Kind: SnapshotMessageKind.Progress, Bytes: > 12_000 }));
        straggler.Kill();
        straggler.Options = straggler.Options with { Storage = straggler.Options.Storage with { LowSpaceBytes = StateBytes } };
        straggler.Space.Free = StateBytes + aboveMark;

        straggler.Start();

        cluster.RunUntil(() => Machines.Any(machine => straggler.Group(machine)?.SnapshotsInstalled > 0), withinMs: 60_000);
        Assert.Equal(aboveMark < 0, straggler.Running!.Status.IsSpaceLow);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_snapshot_that_was_set_aside_gives_its_space_to_the_next_one(bool isReceived)
    {
        TestCluster cluster = isReceived ? WithStraggler(out _) : Formed(1);
        TestNode node = cluster.Nodes[^1];
        string directory = $"/data/snap/{cluster.Nodes[0].Group()!.Group}";
        if (!isReceived)
            node.Kill();
        node.Disk.CreateDirectory(directory);
        node.Disk.Open($"{directory}/9-9999.snap", FileOpenMode.New).Dispose();

        node.Start();

        Assert.Equal(["9-9999.snap.aside"], node.Disk.ListFiles(directory));
        cluster.RunUntil(() => cluster.IsSettled, withinMs: 60_000);
        if (!isReceived)
            OrderSnapshot(cluster, node);
        cluster.RunUntil(() => node.Group()!.SnapshotIndex > 0, withinMs: 60_000);
        Assert.EndsWith(".snap", Assert.Single(node.Disk.ListFiles(directory)), StringComparison.Ordinal);
    }

    private static IEnumerable<string> PartsOf(TestNode node) => Machines
        .SelectMany(machine => node.Disk.ListFiles($"/data/snap/{node.Group(machine)!.Group}"))
        .Where(static name => name.EndsWith(".part", StringComparison.Ordinal));

    private static TestCluster WithPartAndLowSpace(out TestNode straggler)
    {
        TestCluster cluster = WithStraggler(out straggler);
        var observer = new TransferObserver(cluster);
        straggler.Start();
        cluster.RunUntil(() => observer.Count(SnapshotMessageKind.Chunk) > 2);
        SetFree(cluster, straggler, LowBytes / 2);
        return cluster;
    }

    private static TestCluster Formed(int size, long logBytes = Plenty)
    {
        var cluster = new TestCluster(
            size,
            raft: TestCluster.Raft with { TrailingLogs = 0, SnapshotLogBytes = logBytes },
            machines: [.. Machines.Select(static name => new MachineRegistration(name, StateMachineDefinition.Of<Tally>()))]);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with
            {
                Storage = node.Options.Storage with { LowSpaceBytes = LowBytes, LowSpacePercent = 0 },
                Transport = node.Options.Transport with { SnapshotChunkBytes = 1024, SnapshotBytesPerSecond = 4096 },
            };
            (node.Space.Free, node.Space.Total) = (Plenty, Plenty);
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        return cluster;
    }

    /// <summary>A stopped node that needs a snapshot from each of the others.</summary>
    internal static TestCluster WithStraggler(out TestNode straggler)
    {
        TestCluster cluster = Formed(3);
        (straggler = cluster.Nodes[2]).Kill();
        foreach ((string machine, TestNode leader) in Machines.Zip(cluster.Nodes))
        {
            cluster.RunUntil(() => cluster.Nodes.Any(node => node.Leads(machine)));
            leader.Administer(AdministrationAction.TransferLeadership, leader.Name, group: machine);
            cluster.RunUntil(() => leader.Leads(machine));
            Write(cluster, machine);
            OrderSnapshot(cluster, leader, machine);
        }

        return cluster;
    }

    private static void Write(TestCluster cluster, string machine)
    {
        TestNode leader = cluster.Nodes.First(node => node.Leads(machine));
        TestCall[] calls = [.. Enumerable.Range(0, 40).Select(i => leader.Command(Tally.Add($"{i,400}", 1), machine: machine))];
        cluster.RunUntil(() => calls.All(static call => call.IsComplete));
        cluster.RunFor(1000);
    }

    private static void SetFree(TestCluster cluster, TestNode node, long bytes)
    {
        node.Space.Free = bytes;
        cluster.RunFor(2000);
    }

    private static AdministrationOutcome OrderSnapshot(TestCluster cluster, TestNode node, string machine = TestCluster.Machine)
    {
        TestNode.Order order = node.Administer(AdministrationAction.TakeSnapshot, group: machine);
        cluster.RunUntil(() => order.Outcome is not null);
        cluster.RunFor(200);
        return order.Outcome!;
    }
}
