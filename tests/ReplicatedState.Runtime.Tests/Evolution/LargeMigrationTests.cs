using MessagePack;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;

namespace ReplicatedState.Runtime.Tests.Evolution;

public sealed class LargeMigrationTests
{
    [Fact]
    [Trait("Category", "Long")]
    public void A_state_that_fits_into_no_array_is_migrated()
    {
        TestCluster cluster =
            TestCluster.Formed(1, machines: [new(TestCluster.Machine, StateMachineDefinition.Of<Huge<Node.Harness.First>>())]);
        TestNode node = cluster.Leader;
        node.Kill();
        node.Machines = [new(TestCluster.Machine, StateMachineDefinition.Of<Huge<Node.Harness.Second>>())];
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        cluster.RunFor(1000);

        cluster.Await(node.Administer(AdministrationAction.ActivateVersion, version: 2));

        Assert.Equal((2, null), (node.Inspect().MachineVersion, node.Inspect().HaltReason));
    }

    /// <summary>Its first version is encoded in 2.1 GiB, which it doesn't keep.</summary>
    private sealed class Huge<TVersion> : IReplicatedStateMachine<Huge<TVersion>>
        where TVersion : ISourceVersion
    {
        private const int Blocks = 2150;

        public static StateMachineManifest Manifest { get; } = Tally.ManifestOf(TVersion.Number);

        public static Type ClientType => typeof(IStateMachineChannel);

        public static Huge<TVersion> Create() => new();

        public static object CreateClient(IStateMachineChannel channel) => channel;

        public static int ValidateCommand(ref MessagePackReader command) => throw new NotSupportedException();

        public void Apply(ref MessagePackReader command, CommandContext context, ref MessagePackWriter reply) =>
            throw new NotSupportedException();

        public void Query(ref MessagePackReader query, ref MessagePackWriter reply) => throw new NotSupportedException();

        public void WriteSnapshot(ref MessagePackWriter writer, int version)
        {
            byte[] block = new byte[1024 * 1024];
            writer.WriteArrayHeader(version == 1 ? Blocks : 0);
            for (int i = 0; version == 1 && i < Blocks; i++)
                writer.Write(block);
        }

        public void ReadSnapshot(ref MessagePackReader reader, int version) => reader.Skip();

        public bool ChangesStateAt(int version) => true;

        public UInt128 ComputeStateHash(int version) => 0;
    }
}
