using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Serialization;

namespace ReplicatedState.Runtime.Tests.Snapshots;

/// <summary>States whose snapshots could not be read again. The node keeps its log instead of compacting it.</summary>
public sealed class SnapshotReadBackTests
{
    private static readonly RaftOptions Raft = TestCluster.Raft with { SnapshotThreshold = 20, TrailingLogs = 5 };

    [Theory]
    [InlineData(Fragile.Unwritable, "The state 'Fragile' can't be written: A collection has a comparer")]
    [InlineData(Fragile.Unreadable, "The state 'Fragile' in the snapshot of 'fragile' can't be decoded")]
    [InlineData(Fragile.Changing, "'Fragile' comes back with another value than it was written with")]
    public void A_state_whose_snapshot_could_not_be_read_again_keeps_its_log_and_its_machine_running(string kind, string flaw)
    {
        TestCluster cluster = Formed(1);
        TestNode node = cluster.Nodes[0];
        Fill(cluster, 30);
        cluster.RunUntil(() => node.Group()!.FirstIndex > 10);
        GroupStatus before = node.Group()!;
        Run(cluster, kind, 1);
        Fill(cluster, 100);
        cluster.RunUntil(() => node.Group()!.SnapshotTrouble is not null);
        Assert.Contains(flaw, node.Group()!.SnapshotTrouble!.Sentence, StringComparison.Ordinal);
        Assert.Equal((before.FirstIndex, before.SnapshotIndex), (node.Group()!.FirstIndex, node.Group()!.SnapshotIndex));
        Assert.Single(Files(node));

        // The next start uses the older snapshot and all later entries.
        long total = Run(cluster, "k1", 1);
        node.Kill();
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        Assert.Equal(total + 1, Run(cluster, "k1", 1));
    }

    [Fact]
    public void The_snapshot_is_retried_and_the_log_is_compacted_once_the_state_is_valid_again()
    {
        TestCluster cluster = Formed(1);
        TestNode node = cluster.Nodes[0];
        Run(cluster, Fragile.Unreadable, 1);
        Fill(cluster, 200);
        cluster.RunFor(30_000);
        Assert.Equal(1, node.Log.Count("a restart couldn't read it"));
        cluster.RunFor(200_000);
        Assert.Equal(3, node.Log.Count("a restart couldn't read it")); // after one, two and four minutes
        Run(cluster, Fragile.Unreadable, -1);
        cluster.RunFor(5 * 60_000);
        Assert.Null(node.Group()!.SnapshotTrouble);
        Assert.True(node.Group()!.FirstIndex > 150);
        Assert.Equal(1, node.Log.Count("snapshots can be read again"));
    }

    [Fact]
    public void An_operator_who_requests_a_snapshot_is_told_why_it_failed()
    {
        TestCluster cluster = Formed(1);
        TestNode node = cluster.Nodes[0];
        Run(cluster, Fragile.Unreadable, 1);
        for (int attempt = 0; attempt < 2; attempt++)
        {
            TestNode.Order refused = Order(cluster, node);
            Assert.Equal(AdministrationStatus.Refused, refused.Outcome!.Status);
            Assert.Contains("'Fragile'", refused.Outcome.Message, StringComparison.Ordinal);
            Run(cluster, "k1", 1);
        }

        Run(cluster, Fragile.Unreadable, -1);
        Assert.Equal(AdministrationStatus.Done, Order(cluster, node).Outcome!.Status);
        Assert.Null(node.Group()!.SnapshotTrouble);
    }

    [Fact]
    public void A_large_state_with_an_inexactly_written_value_is_always_read_back()
    {
        TestCluster cluster = Formed(1);
        TestNode node = cluster.Nodes[0];
        Run(cluster, Fragile.Large, 1);
        Assert.Equal(AdministrationStatus.Done, Order(cluster, node).Outcome!.Status);
        Run(cluster, Fragile.Inexact, 1);
        Run(cluster, Fragile.Changing, 1);

        TestNode.Order refused = Order(cluster, node);

        Assert.Equal(AdministrationStatus.Refused, refused.Outcome!.Status);
        Assert.Contains("The state contains a Uri with half a surrogate pair", refused.Outcome.Message, StringComparison.Ordinal);
        Assert.Contains("Replace that value with a command", refused.Outcome.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_inexactly_written_value_that_the_restore_recomputes_blocks_no_snapshot()
    {
        TestCluster cluster = Formed(1);
        Run(cluster, Fragile.Inexact, 1);

        Assert.Equal(AdministrationStatus.Done, Order(cluster, cluster.Nodes[0]).Outcome!.Status);
    }

    [Fact]
    public void An_inexact_value_that_the_thread_wrote_earlier_is_not_blamed_for_a_flaw()
    {
        TestCluster cluster = Formed(1);
        Run(cluster, Fragile.Changing, 1);
        ValueFormat.NoteDefaultArray(); // the cluster runs on this thread

        TestNode.Order refused = Order(cluster, cluster.Nodes[0]);

        Assert.Contains("Correct the type", refused.Outcome!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_member_is_served_from_the_older_snapshot_and_the_log()
    {
        TestCluster cluster = Formed(3);
        Fill(cluster, 60);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group()!.FirstIndex > 10));
        Run(cluster, Fragile.Unreadable, 1);
        Fill(cluster, 100);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group()!.SnapshotTrouble is not null));
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        TestNode.Order added = cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name);
        cluster.RunUntil(() => added.Outcome is not null);
        Assert.Equal(AdministrationStatus.Done, added.Outcome!.Status);
        cluster.AssertReplicasBecomeEqual();
    }

    private static TestCluster Formed(int size) =>
        TestCluster.Formed(
            size, raft: Raft, machines: [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<FragileTally<Strict>>())]);

    private static IEnumerable<string> Files(TestNode node) =>
        node.Disk.ListFiles($"/data/snap/{node.Group()!.Group}").Where(name => name.Contains(".snap", StringComparison.Ordinal));

    private static TestNode.Order Order(TestCluster cluster, TestNode node)
    {
        TestNode.Order order = node.Administer(AdministrationAction.TakeSnapshot);
        cluster.RunUntil(() => order.Outcome is not null);
        return order;
    }

    private static void Fill(TestCluster cluster, int commands)
    {
        for (int i = 0; i < commands; i++)
            Run(cluster, "k" + (i % 7), 1);
    }

    private static long Run(TestCluster cluster, string name, long amount)
    {
        TestCall call = cluster.Leader.Command(Tally.Add(name, amount));
        cluster.RunUntil(() => call.IsComplete);
        Assert.Equal(ReplyStatus.Ok, call.Status);
        return call.Number;
    }
}
