using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Administration;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Tests.Snapshots;

/// <summary>A node or a group ends while the snapshot worker has work for it.</summary>
public sealed class InterruptedSnapshotTests
{
    private const string Other = "other";
    private static readonly MachineRegistration First = new(TestCluster.Machine, StateMachineDefinition.Of<Tally>());
    private static readonly MachineRegistration Second = new(Other, StateMachineDefinition.Of<RetirementTests.AddedTally>());

    [Fact]
    public void A_start_deletes_the_snapshot_that_a_newer_one_had_replaced_before_a_crash()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;
        string directory = $"/data/snap/{node.Group()!.Group}";
        cluster.Run(Tally.Add("a", 1));
        cluster.Snapshot(node);
        cluster.Run(Tally.Add("a", 1));
        node.OnOpeningFile = _ => node.Actors.Hold(static name => name == "snapshots"); // after the turn that writes the file
        cluster.Snapshot(node);
        node.Kill();
        node.OnOpeningFile = null;
        node.Actors.Release();
        Assert.Equal(2, node.Disk.ListFiles(directory).Count);

        node.Start();
        cluster.RunFor(5000);

        Assert.EndsWith($"-{node.Group()!.SnapshotIndex}.snap", Assert.Single(node.Disk.ListFiles(directory)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_has_stopped_begins_no_further_snapshot_file()
    {
        TestCluster cluster = SnapshotSpaceTests.WithStraggler(out TestNode node);
        var observer = new TransferObserver(cluster);
        node.Actors.Hold(static name => name == "snapshots");
        node.Start();
        cluster.RunUntil(() => observer.Seen.DistinctBy(static seen => seen.Message.Group).Count() >= 2);
        cluster.RunFor(100);
        HashSet<string?> written = [];
        node.OnOpeningFile = path =>
        {
            written.Add(Path.GetDirectoryName(path));
            node.Running!.RunningParts.Node.Fail("A test stops the node.", null);
        };

        node.Actors.Release();
        cluster.RunFor(1000);

        Assert.Single(written);
    }

    [Fact]
    public void The_retirement_of_a_machine_ends_the_transfer_of_its_snapshot()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { TrailingLogs = 0 }, machines: [First, Second]);
        TestNode straggler = cluster.Nodes.First(static node => !node.Leads(Other));
        straggler.Kill();
        TestNode leader = cluster.Nodes.First(static node => node.Leads(Other));
        TestCall[] calls = [.. Enumerable.Range(0, 40).Select(i => leader.Command(Tally.Add($"{i,400}", 1), machine: Other))];
        cluster.RunUntil(() => calls.All(static call => call.IsComplete));
        cluster.RunFor(1000);
        foreach (TestNode node in cluster.Nodes.Except([straggler]))
            cluster.Await(node.Administer(AdministrationAction.TakeSnapshot, group: Other));
        cluster.RunFor(1000);
        string directory = $"/data/snap/{leader.Group(Other)!.Group}";
        var observer = new TransferObserver(cluster);
        foreach (TestNode node in cluster.Nodes.Except([straggler]))
            node.Kill();
        foreach (TestNode node in cluster.Nodes)
        {
            node.Machines = [First];
            node.Options = node.Options with
            {
                Transport = node.Options.Transport with { SnapshotChunkBytes = 1024, SnapshotBytesPerSecond = 1024 },
            };
            node.Start();
        }

        cluster.RunUntil(() => observer.Count(SnapshotMessageKind.Chunk) > 2);

        cluster.Await(leader.Administer(AdministrationAction.RetireMachine, group: Other));
        cluster.RunUntil(() => cluster.Nodes.TrueForAll(static node => node.Group(Other) is null));
        cluster.RunFor(100);
        observer.Seen.Clear();
        cluster.RunFor(10_000);

        Assert.Empty(observer.Seen);
        Assert.Empty(straggler.Disk.ListFiles(directory));
    }
}
