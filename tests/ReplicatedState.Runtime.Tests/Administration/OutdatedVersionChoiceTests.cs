using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Administration;

/// <summary>A group's version can't be lowered, so it must not be chosen from what was true a moment ago.</summary>
public sealed class OutdatedVersionChoiceTests
{
    [Fact]
    public void A_group_that_comes_with_an_older_binary_begins_at_the_version_of_that_binary()
    {
        TestCluster cluster = TestCluster.Formed(1, machines: Instances<First>(0));
        TestNode node = cluster.Nodes[0];
        node.Kill();
        node.Machines = Instances<Second>(0);
        node.Start();
        string machine = node.Machines[0].Definition.Manifest.Name;
        cluster.RunUntil(() => cluster.IsSettled && node.Running!.RunningParts.View.State.VersionOnAll(machine) == 2);
        node.Kill();
        node.Machines = Instances<First>(1);

        node.Start();
        cluster.RunUntil(() => node.Group("t1") is { Applied: > 0 } or { HaltReason: not null });

        Assert.Equal((1, null), (node.Group("t1")!.MachineVersion, node.Group("t1")!.HaltReason));
    }

    /// <summary>A leaving member may lead the system group, and its binary doesn't count for an activation.</summary>
    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void A_node_passes_no_trial_of_a_version_that_it_lacks(int version, bool passes)
    {
        TestCluster cluster = TestCluster.Formed(1, machines: Instances<First>(0));
        NodeParts parts = cluster.Nodes[0].Running!.RunningParts;
        var trial = new VersionTrial(parts.Calls, parts.Groups, new SupervisorQueue(parts.Node.Clock))
        {
            Kind = GroupOperationKind.TryVersion,
            Machine = TestCluster.Machine,
            Version = version,
        };

        for (int look = 0; look < 30 && !trial.Advance(parts.Node.Clock.MonotonicMs); look++)
            cluster.RunFor(100);

        Assert.Equal(passes, trial.Advance(parts.Node.Clock.MonotonicMs));
    }

    [Fact]
    public void A_replica_that_halts_before_its_trial_does_not_pass_it()
    {
        TestCluster cluster = TestCluster.Formed(1, machines: Instances<First>(19));
        TestNode node = cluster.Nodes[0];
        node.Kill();
        node.Machines = Instances<SecondWithMigration>(19);
        node.Options = node.Options with { Shards = 8, Upgrade = new UpgradeOptions { AutoActivate = true } };
        GroupReplica[] Replicas() => [.. node.Running!.RunningParts.Groups.All.ToArray().Where(static group => group.Id.Value > 0)];
        node.Start();
        node.Actors.Hold(name => Replicas().Any(group => group.Parts.Operators.HasTrial && name == $"apply {group.Id}"));
        cluster.RunFor(5_000);
        string waiting = Replicas().First(static group => !group.Parts.Operators.HasTrial).Description.Name;
        node.Command(Tally.Throw("memory"), machine: waiting);
        cluster.RunUntil(() => node.Group(waiting)!.HaltReason is not null);

        node.Actors.Release();
        cluster.RunUntil(() => node.Machines.All(machine => machine.Name == waiting || node.Group(machine.Name)!.MachineVersion == 2));
        cluster.RunFor(5_000);

        Assert.Equal(1, node.Running!.RunningParts.View.State.Groups[waiting].MachineVersion);
    }

    private static MachineRegistration[] Instances<TVersion>(int further)
        where TVersion : ISourceVersion => [.. Enumerable.Range(0, further + 1).Select(static i =>
            new MachineRegistration(i == 0 ? TestCluster.Machine : $"t{i}", StateMachineDefinition.Of<VersionedTally<TVersion>>()))];
}
