using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Encodings;

/// <summary>A field was added to a record without a new machine version.</summary>
public sealed class EncodingConflictTests
{
    private static readonly RaftOptions Raft = TestCluster.Raft with { SnapshotThreshold = 50, TrailingLogs = 10 };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_first_upgraded_node_halts_names_the_changed_type_and_recovers_by_a_rollback(bool isLeader)
    {
        TestCluster cluster = Formed(3);
        Fill(cluster);
        TestNode upgraded = cluster.Nodes.First(node => node.Leads() == isLeader);
        ulong applied = upgraded.Group()!.Applied;
        Install<EightMembers>(cluster, upgraded);
        cluster.RunUntil(() => upgraded.Group()?.HaltReason is not null);
        Assert.Contains("`Reservation` has 8 members here and 7 on n", upgraded.Group()!.HaltReason, StringComparison.Ordinal);
        Assert.True(upgraded.Group()!.Applied <= applied);
        Assert.Equal(upgraded.Group()!.HaltReason, upgraded.Running!.WhyMisunderstood(TestCluster.Machine));
        foreach (TestNode other in cluster.Nodes.Where(node => node != upgraded))
        {
            cluster.RunUntil(() => other.Group()!.EncodingDifference is not null);
            Assert.Contains(
                $"`Reservation` has 7 members here and 8 on {upgraded.Name}", other.Group()!.EncodingDifference, StringComparison.Ordinal);
            Assert.Null(other.Group()!.HaltReason);
            Assert.Null(other.Running!.WhyMisunderstood(TestCluster.Machine));
        }

        // It counts for the majority, and doesn't stay leader where another member can lead.
        TestNode away = cluster.Nodes.First(node => node != upgraded && !node.Leads());
        away.Kill();
        Fill(cluster);
        away.Start();
        Assert.Equal(ReplyStatus.MachineHalted, upgraded.Query(Tally.TotalOf("k"), ReadConsistency.Local).Status);
        cluster.RunUntil(() => cluster.IsSettled && !upgraded.Leads());
        TestCall sentOn = upgraded.Query(Tally.TotalOf("k"));
        cluster.RunUntil(() => sentOn.IsComplete);
        Assert.Equal(ReplyStatus.NotLeader, sentOn.Status);

        Install<SevenMembers>(cluster, upgraded);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group() is { HaltReason: null, EncodingDifference: null }));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void The_last_node_with_the_earlier_binary_serves_the_group_until_it_is_upgraded_too()
    {
        TestCluster cluster = Formed(3);
        Fill(cluster);
        foreach (TestNode node in cluster.Nodes.Take(2))
        {
            Install<EightMembers>(cluster, node);
            cluster.RunUntil(() => node.Group()?.HaltReason is not null);
            Fill(cluster);
        }

        Assert.Null(cluster.Nodes[2].Group()!.HaltReason);
        Install<EightMembers>(cluster, cluster.Nodes[2]);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group() is { HaltReason: null, EncodingDifference: null }));
        Fill(cluster);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_cluster_that_is_stopped_and_upgraded_as_a_whole_keeps_running()
    {
        TestCluster cluster = Formed(3);
        Fill(cluster);
        foreach (TestNode node in cluster.Nodes)
            node.Kill();
        foreach (TestNode node in cluster.Nodes)
            Install<EightMembers>(cluster, node);
        Fill(cluster);
        Assert.All(cluster.Nodes, node => Assert.Equal(0, node.Log.Count("members here and")));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_node_that_missed_the_upgrade_halts_when_it_returns_with_the_earlier_binary()
    {
        TestCluster cluster = Formed(3);
        Fill(cluster);
        foreach (TestNode node in cluster.Nodes)
            node.Kill();
        TestNode late = cluster.Nodes[0];
        foreach (TestNode node in cluster.Nodes.Skip(1))
            Install<EightMembers>(cluster, node);
        Fill(cluster);
        for (int start = 0; start < 2; start++)
        {
            Install<SevenMembers>(cluster, late);
            cluster.RunUntil(() => late.Group()?.HaltReason is not null);
            Fill(cluster);
            Assert.All(cluster.Nodes.Skip(1), node => Assert.Null(node.Group()!.HaltReason));
        }

        Install<EightMembers>(cluster, late);
        Fill(cluster);
        cluster.RunUntil(() => late.Group()?.HaltReason is null);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_node_that_missed_the_upgrade_halts_even_if_another_one_had_halted_during_it()
    {
        TestCluster cluster = Formed(3);
        Fill(cluster);
        Install<EightMembers>(cluster, cluster.Nodes[0]);
        cluster.RunUntil(() => cluster.Nodes[0].Group()?.HaltReason is not null);
        cluster.Nodes[1].Kill();
        cluster.Nodes[2].Kill();
        Install<EightMembers>(cluster, cluster.Nodes[1]);
        Fill(cluster);

        Install<SevenMembers>(cluster, cluster.Nodes[2]);
        cluster.RunUntil(() => cluster.Nodes[2].Group()?.HaltReason is not null && cluster.Nodes[0].Group()?.HaltReason is null);
        Fill(cluster);
        Install<EightMembers>(cluster, cluster.Nodes[2]);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group() is { HaltReason: null, EncodingDifference: null }));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void After_any_order_of_restarts_only_one_encoding_runs_and_equal_binaries_all_run()
    {
        for (ulong seed = 1; seed <= 3; seed++)
        {
            var random = new SeededRandom(seed);
            TestCluster cluster = Formed(3);
            Fill(cluster);
            var steps = new List<string>();
            for (int step = 0; step < 6; step++)
            {
                TestNode node = cluster.Nodes[random.Between(0, 2)];
                string what = random.OneOf("stops", "gets 7", "gets 8");
                steps.Add($"{node.Name} {what}");
                if (what == "gets 7")
                    Install<SevenMembers>(cluster, node);
                else if (what == "gets 8")
                    Install<EightMembers>(cluster, node);
                else if (node.Running is not null)
                    node.Kill();
                cluster.RunFor(random.OneOf(10, 300));
                if (cluster.Nodes.Count(static each => each.Running is not null) < 2)
                    continue;
                cluster.RunFor(2_000);
                IEnumerable<TestNode> run = cluster.Nodes.Where(static each => each.Group() is { HaltReason: null });
                Assert.True(
                    run.Select(static each => each.Machines[0].Definition.Manifest.EncodingHash).Distinct().Count() <= 1,
                    $"Seed {seed}: two encodings run after {string.Join(", ", steps)}. {cluster.Describe()}");
            }

            foreach (TestNode node in cluster.Nodes)
                Install<EightMembers>(cluster, node);
            cluster.RunFor(5_000);
            Assert.True(
                cluster.Nodes.All(static node => node.Group() is { HaltReason: null, EncodingDifference: null }),
                $"Seed {seed}: not all run after {string.Join(", ", steps)}. {cluster.Describe()}");
            Fill(cluster);
            cluster.AssertReplicasBecomeEqual();
        }
    }

    [Fact]
    public void A_change_of_encoding_with_a_new_machine_version_halts_no_node()
    {
        TestCluster cluster = Formed(3);
        Fill(cluster);
        foreach (TestNode node in cluster.Nodes)
        {
            Install<EightMembersOfVersionTwo>(cluster, node);
            Fill(cluster);
            Assert.All(cluster.Nodes, each => Assert.Null(each.Group()?.HaltReason));
        }

        cluster.AssertReplicasBecomeEqual();
        Assert.All(cluster.Nodes, node => Assert.Equal(0, node.Log.Count("members here and")));
    }

    [Fact]
    public void Reordered_members_of_a_type_halt_the_machine()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: Raft, machines: ShapedTally<NetAndTax>.Machines);
        Fill(cluster);
        foreach (TestNode node in cluster.Nodes)
            node.Kill();
        foreach (TestNode node in cluster.Nodes)
            Install<TaxAndNet>(cluster, node);
        cluster.RunUntil(() => cluster.Nodes.All(static node => node.Group()?.HaltReason is not null));
        Assert.All(cluster.Nodes, static node => Assert.Contains(
            "'Reservation' was written as (Net, Tax) and is read as (Tax, Net)", node.Group()!.HaltReason, StringComparison.Ordinal));

        foreach (TestNode node in cluster.Nodes)
            Install<NetAndTax>(cluster, node);
        Fill(cluster);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_learner_that_missed_an_upgrade_does_not_count_itself_against_the_only_upgraded_voter_that_is_up()
    {
        TestCluster cluster = Formed(3);
        TestNode learner = cluster.AddNewcomer();
        learner.Start();
        cluster.Await(cluster.Leader.Administer(AdministrationAction.AddMember, learner.Name, asLearner: true));
        Fill(cluster);
        cluster.RunUntil(() => learner.Group()?.Applied == cluster.Leader.Group()!.Applied);
        cluster.RunFor(1_000);
        cluster.Nodes.ForEach(static node => node.Kill());
        (TestNode upgraded, TestNode lost, TestNode missed) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        Install<EightMembers>(cluster, upgraded);
        Install<EightMembers>(cluster, lost);
        Fill(cluster);
        missed.Start();
        cluster.RunUntil(() => missed.Group()?.HaltReason is not null);
        lost.Kill();
        Fill(cluster);

        cluster.Network.Isolate(learner.Address, [upgraded.Address]); // it hears the voter with its own binary first
        learner.Start();
        cluster.RunFor(1_000);
        cluster.Network.Heal();
        cluster.RunFor(10_000);

        Assert.Null(upgraded.Group()!.HaltReason);
        Assert.Contains("has 7 members here and 8", learner.Group()!.HaltReason, StringComparison.Ordinal);
    }

    private static TestCluster Formed(int size) => TestCluster.Formed(size, raft: Raft, machines: ShapedTally<SevenMembers>.Machines);

    private static void Install<TSource>(TestCluster cluster, TestNode node)
        where TSource : ISourceShape
    {
        if (node.Running is not null)
            node.Kill();
        node.Machines = ShapedTally<TSource>.Machines;
        node.Start();
    }

    /// <summary>Executes a hundred commands, across changes of leader.</summary>
    private static void Fill(TestCluster cluster)
    {
        for (int done = 0; done < 100;)
        {
            cluster.RunUntil(() => cluster.HasOneLeader);
            TestCall call = cluster.Leader.Command(Tally.Add("k", 1));
            cluster.RunUntil(() => call.IsComplete);
            if (call.Status == ReplyStatus.Ok)
                done++;
            else
                cluster.RunFor(100);
        }
    }
}
