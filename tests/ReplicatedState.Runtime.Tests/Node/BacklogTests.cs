using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>The memory of entries that a leader hasn't committed yet.</summary>
public sealed class BacklogTests
{
    [Fact]
    public void Of_large_commands_that_arrive_together_only_those_within_the_backlog_are_taken_and_small_ones_too()
    {
        TestCluster cluster = TestCluster.Formed(1, raft: TestCluster.Raft with { BacklogBytes = 5_000_000 });
        byte[] command = Tally.Add(new string('a', 2_000_000), 1);
        byte[] small = Tally.Add("a", 1);

        TestCall[] calls = [.. new[] { command, command, command, small, command }.Select(sent => cluster.Leader.Command(sent))];
        cluster.RunUntil(() => calls.All(static call => call.IsComplete));

        Assert.Equal(
            [ReplyStatus.Ok, ReplyStatus.Ok, ReplyStatus.Overloaded, ReplyStatus.Ok, ReplyStatus.Overloaded],
            calls.Select(static call => call.Status));
    }

    [Theory]
    [InlineData(true, ReplyCodes.LeaderBusy)]
    [InlineData(false, null)]
    public void A_full_leader_keeps_its_clients_only_if_it_would_notice_the_loss_of_its_quorum(bool checksQuorum, string? code)
    {
        TestCluster cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { BacklogBytes = 1, CheckQuorum = checksQuorum });
        cluster.Held.Hold(static name => name == "storage");
        cluster.Leader.Command(Tally.Add("fills the backlog", 1));
        cluster.RunFor(5);

        TestCall call = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => call.IsComplete);

        Assert.Equal((ReplyStatus.Overloaded, code), (call.Status, call.Code));
    }

    [Fact]
    public void An_order_to_compare_the_states_gets_its_entry_although_the_backlog_is_full()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { BacklogBytes = 1 });
        cluster.RunFor(500);
        cluster.Held.Hold(static name => name == "storage");
        cluster.Leader.Command(Tally.Add("fills the backlog", 1));
        cluster.RunFor(50);
        ulong last = cluster.Leader.Group()!.LastIndex;

        cluster.Leader.Carry(GroupOperationKind.CompareStates);
        cluster.RunFor(50);

        Assert.Equal(last + 1, cluster.Leader.Group()!.LastIndex);
    }

    [Theory]
    [InlineData(true, ReplyStatus.Overloaded)]
    [InlineData(false, ReplyStatus.NotLeader)]
    public void A_refused_command_is_not_copied(bool atLeader, ReplyStatus refusal)
    {
        var cluster = new TestCluster(3, raft: TestCluster.Raft with { BacklogBytes = 1 });
        foreach (TestNode member in cluster.Nodes)
        {
            member.Measuring = new MeasuringScheduler(cluster.Scheduler);
            member.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        TestNode node = cluster.Nodes.First(member => member.Leads() == atLeader);
        byte[] command = Tally.Add(new string('a', 2_000_000), 1);
        long allocated = node.Measuring!.Allocated;

        cluster.Leader.Command(Tally.Add("fills the backlog", 1));
        TestCall call = node.Command(command);
        cluster.RunUntil(() => call.IsComplete);

        Assert.Equal(refusal, call.Status);
        Assert.InRange(node.Measuring.Allocated - allocated, 0, command.Length / 2);
    }

    [Fact]
    public void A_writer_that_got_no_memory_releases_its_slab_only_once()
    {
        var slabs = new SlabPool(keptBytesMax: 0);
        var writer = new PayloadWriter(slabs, slabBytesMax: 512);
        writer.Reserve(1, out _).Release();

        Assert.Throws<OutOfMemoryException>(() => writer.Reserve(int.MaxValue, out _));
        Assert.Null(Record.Exception(writer.Close));
        Assert.Equal((0, 0), (slabs.Rented, slabs.RentedBytes));
    }

    [Fact]
    public void A_snapshot_buffer_that_got_no_memory_holds_each_piece_once()
    {
        using var buffer = new SnapshotBuffer();
        buffer.Advance(10);

        Assert.Throws<OutOfMemoryException>(() => buffer.GetMemory(int.MaxValue));
        Assert.Equal(10, buffer.AsSequence().Length);
    }
}
