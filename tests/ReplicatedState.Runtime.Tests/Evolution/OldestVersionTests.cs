using MessagePack;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;

namespace ReplicatedState.Runtime.Tests.Evolution;

/// <summary>A binary that has lost its migration meets data from before that migration.</summary>
public sealed class OldestVersionTests
{
    private const string Migrated = " | [ada, 2.5] | ";

    [Fact]
    public void A_replica_applies_no_entry_of_a_dropped_version()
    {
        LedgerReplica pruned = LedgerReplica.On<Pruned.Ledger>();

        Assert.Null(pruned.Book("ada", 250));
        Assert.Contains("OldestVersion is 2", pruned.Machine.HaltReason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_replica_reads_only_snapshots_of_the_versions_that_it_runs()
    {
        LedgerReplica complete = LedgerReplica.On<Second.Ledger>();
        complete.Book("ada", 250);
        var refusal = Assert.Throws<InvalidSnapshotException>(complete.MovedTo<Pruned.Ledger>);
        Assert.Contains("it is of machine version 1, and this binary's OldestVersion is 2", refusal.Message, StringComparison.Ordinal);

        complete.Activate(2);
        LedgerReplica pruned = complete.MovedTo<Pruned.Ledger>();
        Assert.Equal(Migrated, pruned.Describe());
        Assert.NotNull(pruned.Book("ada", 1));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Restarted_members_take_the_migrated_state_from_the_leader(bool haveOldSnapshots, bool isIdle)
    {
        TestCluster cluster = Upgraded(3, haveOldSnapshots);

        foreach (TestNode node in cluster.Nodes)
        {
            cluster.RunFor(isIdle ? 5_000 : 0);
            Install<Pruned.Ledger>(node);
            Assert.Equal(Migrated, StateOf(cluster, node));
        }

        cluster.Run(LedgerReplica.BookCall("ada", 50));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_new_member_votes_only_with_a_snapshot_although_the_leader_has_the_whole_log()
    {
        TestCluster cluster = Upgraded(3);
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Machines = MachinesOf<Pruned.Ledger>();
        cluster.Held.Hold(static name => name.StartsWith("snapshot", StringComparison.Ordinal));
        newcomer.Start();

        TestNode.Order addition = cluster.Nodes[0].Administer(AdministrationAction.AddMember, newcomer.Name);
        cluster.RunFor(3_000);
        Assert.Null(addition.Outcome);
        cluster.Held.Release();
        cluster.Await(addition);

        Assert.Equal(Migrated, StateOf(cluster, newcomer));
        Assert.Equal(1ul, cluster.Leader.Group()!.FirstIndex);
        Assert.Equal(1, newcomer.Log.Count("has no state yet"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Without_a_usable_state_calls_are_refused_until_the_previous_binary_has_taken_a_snapshot(bool hasOldSnapshot)
    {
        TestCluster cluster = Upgraded(1, hasOldSnapshot);
        TestNode node = cluster.Nodes[0];

        Install<Pruned.Ledger>(node);
        cluster.RunFor(5_000);
        TestCall refused = cluster.Run(LedgerReplica.BookCall("ada", 50));
        Assert.Equal(ReplyStatus.MachineHalted, refused.Status);
        Assert.Contains("OldestVersion is 2", refused.Message, StringComparison.Ordinal);
        Assert.Equal(0, node.Log.Count("the whole log is applied"));

        Install<Second.Ledger>(node);
        Assert.Equal(Migrated, StateOf(cluster, node));
        cluster.Snapshot(node);
        Install<Pruned.Ledger>(node);
        Assert.Equal(Migrated, StateOf(cluster, node));
    }

    [Fact]
    public void A_node_without_a_state_says_why_it_takes_no_snapshot()
    {
        TestCluster cluster = Upgraded(1);
        TestNode node = cluster.Nodes[0];
        Install<Pruned.Ledger>(node);
        cluster.RunUntil(() => node.Leads());

        TestNode.Order order = node.Administer(AdministrationAction.TakeSnapshot, group: TestCluster.Machine);
        cluster.RunUntil(() => order.Outcome is not null);

        Assert.Equal(AdministrationStatus.Refused, order.Outcome!.Status);
        Assert.Contains("OldestVersion is 2", order.Outcome.Message, StringComparison.Ordinal);
    }

    /// <summary>A cluster that began with version 1, and has migrated a booking to version 2.</summary>
    private static TestCluster Upgraded(int size, bool takesOldSnapshots = false)
    {
        TestCluster cluster = TestCluster.Formed(size, machines: MachinesOf<First.Ledger>());
        cluster.Run(LedgerReplica.BookCall("ada", 250));
        foreach (TestNode node in cluster.Nodes)
        {
            if (takesOldSnapshots)
                cluster.Snapshot(node);
            Install<Second.Ledger>(node);
            cluster.RunUntil(() => cluster.IsSettled);
        }

        cluster.Await(cluster.Leader.Administer(AdministrationAction.ActivateVersion, version: 2));
        cluster.RunUntil(() => cluster.Nodes.All(static node => node.Group()!.MachineVersion == 2));
        return cluster;
    }

    private static string StateOf(TestCluster cluster, TestNode node)
    {
        cluster.RunUntil(() => node.Group() is { MachineVersion: 2, HaltReason: null } && cluster.IsSettled);
        TestCall query = node.Query(LedgerReplica.DescribeCall());
        cluster.RunUntil(() => query.IsComplete);
        Assert.Equal(ReplyStatus.Ok, query.Status);
        return new MessagePackReader(query.Body).ReadString()!;
    }

    private static void Install<TMachine>(TestNode node)
        where TMachine : class, IReplicatedStateMachine<TMachine>
    {
        node.Kill();
        node.Machines = MachinesOf<TMachine>();
        node.Start();
    }

    private static MachineRegistration[] MachinesOf<TMachine>()
        where TMachine : class, IReplicatedStateMachine<TMachine> => [new(TestCluster.Machine, StateMachineDefinition.Of<TMachine>())];
}
