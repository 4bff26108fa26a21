using MessagePack;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Administration;

/// <summary>A deployment added a machine and was rolled back.</summary>
public sealed class RetirementTests
{
    private const string Added = "added";
    private static readonly MachineRegistration First = new(TestCluster.Machine, StateMachineDefinition.Of<Tally>());
    private static readonly MachineRegistration Second = new(Added, StateMachineDefinition.Of<AddedTally>());

    [Fact]
    public void A_machine_that_no_binary_contains_can_be_retired_and_starts_empty_if_it_is_deployed_again()
    {
        TestCluster cluster = WithAddedMachine();
        Do(cluster, AdministrationAction.ActivateBehaviorLevel, AdministrationStatus.Done, version: BehaviorLevels.Newest);
        Deploy(cluster, First);
        cluster.RunUntil(() => cluster.Nodes.All(static node => node.Group(Added) is { BinaryVersion: 0, HaltReason: not null }));

        Do(cluster, AdministrationAction.RetireMachine, AdministrationStatus.Done, Added);
        cluster.RunUntil(() => cluster.Nodes.All(static node => node.Group(Added) is null));
        Assert.Equal(AdministrationStatus.Refused, Ask(cluster, AdministrationAction.RetireMachine, Added).Status);
        AssertTotal(cluster, TestCluster.Machine, 1);

        Deploy(cluster, First);
        cluster.RunUntil(() => cluster.Nodes.All(static node => node.Group(Added) is null));
        AssertTotal(cluster, TestCluster.Machine, 1);

        Deploy(cluster, First, Second);
        cluster.RunUntil(() => cluster.Nodes.All(static node => node.Group(Added) is { HaltReason: null, LeaderName: not null }));
        AssertTotal(cluster, Added, 0);
        AssertTotal(cluster, TestCluster.Machine, 1);
    }

    [Theory]
    [InlineData(RequestKind.Command)]
    [InlineData(RequestKind.CloseSession)]
    public void A_session_of_a_retired_machine_is_not_taken_for_one_of_its_successor(RequestKind kind)
    {
        TestCluster cluster = TestCluster.Formed(3, machines: [First, Second]);
        GroupId retired = cluster.Nodes[0].Group(Added)!.Group;
        Deploy(cluster, First);
        Do(cluster, AdministrationAction.RetireMachine, AdministrationStatus.Done, Added);
        Deploy(cluster, First, Second);
        TestNode leader = LeaderOf(cluster, Added);
        TestCall opened = leader.Submit(new TestCall { Kind = RequestKind.OpenSession, Machine = Added });
        cluster.RunUntil(() => opened.IsComplete);

        Assert.Equal([ReplyStatus.SessionExpired, ReplyStatus.Ok], [Send(retired), Send(leader.Group(Added)!.Group)]);

        ReplyStatus Send(GroupId group)
        {
            TestCall call = leader.Submit(new TestCall
            {
                Kind = kind,
                Machine = Added,
                Session = opened.Index,
                Sequence = 1,
                Consistency = ReadConsistency.AtLeast(new SessionToken(group.Value, 0, 0)),
                Payload = Payload.Of(Tally.Add("a", 1)),
            });
            cluster.RunUntil(() => call.IsComplete);
            return call.Status;
        }
    }

    /// <summary>Its group could elect a leader before the system group does, and acknowledge commands that are then dropped.</summary>
    [Fact]
    public void A_retired_machine_does_not_run_again_when_all_nodes_restart_with_its_successor()
    {
        TestCluster cluster = TestCluster.Formed(3, machines: [First, Second]);
        Deploy(cluster, First);
        Do(cluster, AdministrationAction.RetireMachine, AdministrationStatus.Done, Added);
        cluster.RunUntil(() => cluster.Nodes.TrueForAll(static node => node.Group(Added) is null));
        cluster.Nodes.ForEach(static node => node.Kill());

        foreach (TestNode node in cluster.Nodes)
        {
            node.Machines = [First, Second];
            node.Start();
            cluster.RunUntil(() => node.Group() is not null);

            Assert.Null(node.Group(Added));
            node.Kill();
        }
    }

    [Fact]
    public void The_successor_of_a_retired_machine_may_order_its_members_anew_and_is_held_to_that_order()
    {
        MachineRegistration other = new(TestCluster.Machine, StateMachineDefinition.Of<AddedTally>());
        MachineRegistration before = new(Added, StateMachineDefinition.Of<ShapedTally<NetAndTax>>());
        MachineRegistration after = new(Added, StateMachineDefinition.Of<ShapedTally<TaxAndNet>>());
        TestCluster cluster = TestCluster.Formed(3, machines: [other, before]);
        Add(cluster, Added);
        Deploy(cluster, other);
        Do(cluster, AdministrationAction.RetireMachine, AdministrationStatus.Done, Added);

        Deploy(cluster, other, after);

        cluster.RunUntil(() => cluster.Nodes.All(static node => node.Group(Added) is { HaltReason: null, LeaderName: not null }));
        AssertTotal(cluster, Added, 0);
        cluster.RunFor(1_000);
        Replace(cluster, cluster.Nodes[0], other, before);
        cluster.RunFor(1_000);
        Assert.Contains("was written as (Tax, Net)", cluster.Nodes[0].Group(Added)!.HaltReason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_quarantine_of_a_retired_machine_does_not_prevent_a_forced_recovery()
    {
        TestCluster cluster = WithAddedMachine();
        Do(cluster, AdministrationAction.ActivateBehaviorLevel, AdministrationStatus.Done, version: BehaviorLevels.Newest);
        Deploy(cluster, First);
        TestNode node = cluster.Nodes[0];
        (GroupId retired, GroupId running) = (node.Group(Added)!.Group, node.Group()!.Group);
        Do(cluster, AdministrationAction.RetireMachine, AdministrationStatus.Done, Added);
        cluster.RunFor(1_000);
        node.Kill();
        var distrust = new DistrustFiles(node.Disk, "/data/distrust");

        distrust.Keep(new QuarantineRecord(retired, 1, "It diverged."));
        ForcedRecovery.Open(node.Disk, "/data", _ => node.Store).Dispose();

        distrust.Keep(new QuarantineRecord(running, 1, "It diverged."));
        Assert.Throws<StorageFailedException>(() => ForcedRecovery.Open(node.Disk, "/data", _ => node.Store));
    }

    /// <summary>At a restart, one shard may still open the group while another applies its retirement.</summary>
    [Fact]
    public void A_group_that_opens_after_its_retirement_does_not_run()
    {
        TestCluster cluster = WithAddedMachine();
        Do(cluster, AdministrationAction.ActivateBehaviorLevel, AdministrationStatus.Done, version: BehaviorLevels.Newest);
        Deploy(cluster, First);
        TestNode node = cluster.Nodes[0];
        GroupReplica replica = node.Running!.RunningParts.Groups.Find(Added)!;
        Do(cluster, AdministrationAction.RetireMachine, AdministrationStatus.Done, Added);
        cluster.RunFor(1_000);

        replica.Shard.Post(ShardMail.StartGroup(replica.Description));
        cluster.RunFor(1_000);

        Assert.Null(node.Group(Added));
    }

    [Fact]
    public void A_new_member_whose_shard_was_busy_while_it_replayed_a_retirement_keeps_running()
    {
        TestCluster cluster = TestCluster.Formed(3, machines: [First, Second]);
        GroupReplica retired = cluster.Nodes[0].Running!.RunningParts.Groups.Find(Added)!;
        Deploy(cluster, First);
        Do(cluster, AdministrationAction.RetireMachine, AdministrationStatus.Done, Added);
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Machines = [First];
        newcomer.Start();
        MembershipSteps.Done(cluster, cluster.Nodes[1].Administer(AdministrationAction.AddMember, newcomer.Name));

        // Each change of the records before the retirement has left such a mail.
        for (int i = 0; i < 2; i++)
            newcomer.Running!.RunningParts.Shards.Of(retired.Id).Post(ShardMail.StartGroup(retired.Description));
        cluster.RunFor(1_000);

        Assert.Null(newcomer.Running!.Failure);
    }

    [Fact]
    public void A_machine_that_one_binary_still_contains_is_not_retired()
    {
        TestCluster cluster = WithAddedMachine();
        Do(cluster, AdministrationAction.ActivateBehaviorLevel, AdministrationStatus.Done, version: BehaviorLevels.Newest);
        Replace(cluster, cluster.Nodes[0], First);
        Replace(cluster, cluster.Nodes[1], First);

        AdministrationOutcome outcome = Ask(cluster, AdministrationAction.RetireMachine, Added);

        Assert.Equal(AdministrationStatus.Refused, outcome.Status);
        Assert.Contains($"'{cluster.Nodes[2].Name}'", outcome.Message, StringComparison.Ordinal);
        cluster.RunUntil(() => cluster.Nodes[2].Leads(Added));
        AssertTotal(cluster, Added, 1);
    }

    [Fact]
    public void No_machine_is_retired_while_the_level_is_that_of_an_earlier_release()
    {
        TestCluster cluster = WithAddedMachine();
        Deploy(cluster, First);

        AdministrationOutcome outcome = Ask(cluster, AdministrationAction.RetireMachine, Added);

        Assert.Equal(AdministrationStatus.Refused, outcome.Status);
        Assert.Contains($"from behaviour level {BehaviorLevels.Retirement} on", outcome.Message, StringComparison.Ordinal);
        Assert.All(cluster.Nodes, static node => Assert.NotNull(node.Group(Added)));
    }

    private static TestCluster WithAddedMachine()
    {
        var cluster = new TestCluster(3, machines: [First, Second]);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { KnownBehaviorLevel = BehaviorLevels.Oldest };
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled && cluster.Nodes.All(static node => node.Group(Added)?.LeaderName is not null));
        foreach (TestNode node in cluster.Nodes)
            node.Options = node.Options with { KnownBehaviorLevel = BehaviorLevels.Newest };
        Deploy(cluster, First, Second);
        Add(cluster, TestCluster.Machine);
        Add(cluster, Added);
        return cluster;
    }

    private static void Deploy(TestCluster cluster, params MachineRegistration[] machines)
    {
        foreach (TestNode node in cluster.Nodes)
            Replace(cluster, node, machines);
    }

    private static void Replace(TestCluster cluster, TestNode node, params MachineRegistration[] machines)
    {
        node.Kill();
        node.Machines = machines;
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
    }

    private static void Add(TestCluster cluster, string machine)
    {
        TestCall add = LeaderOf(cluster, machine).Command(Tally.Add("a", 1), machine: machine);
        cluster.RunUntil(() => add.IsComplete);
        Assert.Equal(ReplyStatus.Ok, add.Status);
    }

    private static void AssertTotal(TestCluster cluster, string machine, long expected)
    {
        TestCall total = LeaderOf(cluster, machine).Query(Tally.TotalOf("a"), machine: machine);
        cluster.RunUntil(() => total.IsComplete);
        Assert.Equal((ReplyStatus.Ok, expected), (total.Status, total.Number));
    }

    private static TestNode LeaderOf(TestCluster cluster, string machine)
    {
        cluster.RunUntil(() => cluster.Nodes.Count(node => node.Leads(machine)) == 1);
        return cluster.Nodes.Single(node => node.Leads(machine));
    }

    private static void Do(
        TestCluster cluster, AdministrationAction action, AdministrationStatus expected, string? group = null, int version = 0) =>
        Assert.Equal(expected, Ask(cluster, action, group, version).Status);

    private static AdministrationOutcome Ask(TestCluster cluster, AdministrationAction action, string? group = null, int version = 0)
    {
        TestNode.Order order = cluster.Nodes[1].Administer(action, group: group, version: version);
        cluster.RunUntil(() => order.Outcome is not null);
        return order.Outcome!;
    }

    /// <summary>A tally of another type, because binaries are compared by their types.</summary>
    internal sealed class AddedTally : IReplicatedStateMachine<AddedTally>
    {
        private readonly Tally _tally = Tally.Create();

        public static StateMachineManifest Manifest { get; } = new(
            "added-tally", 1, 0xADD, Tally.Manifest.Commands, Tally.Manifest.Queries, Tally.Manifest.State);

        public static Type ClientType => Tally.ClientType;

        public static AddedTally Create() => new();

        public static object CreateClient(IStateMachineChannel channel) => channel;

        public static int ValidateCommand(ref MessagePackReader command) => Tally.ValidateCommand(ref command);

        public void Apply(ref MessagePackReader command, CommandContext context, ref MessagePackWriter reply) =>
            _tally.Apply(ref command, context, ref reply);

        public void Query(ref MessagePackReader query, ref MessagePackWriter reply) => _tally.Query(ref query, ref reply);

        public void WriteSnapshot(ref MessagePackWriter writer, int version) => _tally.WriteSnapshot(ref writer, version);

        public void ReadSnapshot(ref MessagePackReader reader, int version) => _tally.ReadSnapshot(ref reader, version);

        public UInt128 ComputeStateHash(int version) => _tally.ComputeStateHash(version);
    }
}
