using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Apply.Harness;

namespace ReplicatedState.Runtime.Tests.Node.Harness;

/// <summary>A follower that stops between two of its leader's snapshots. The state has 100 KB, the size of 100 commands.</summary>
internal sealed class StoppedFollower
{
    private readonly TestCluster _cluster;
    private readonly TestNode _follower;
    private int _commands;

    public StoppedFollower(TestCluster cluster)
    {
        (_cluster, Leader, _follower) = (cluster, cluster.Leader, cluster.Nodes.First(static node => !node.Leads()));
        WriteUntil(() => _commands > 300);
        WriteUntilSnapshot();
        int halfway = _commands + 70;
        WriteUntil(() => _commands > halfway);
        _follower.Kill();
        cluster.RunFor(5000);
    }

    /// <summary>With these options, the state counts as large.</summary>
    public static RaftOptions Raft => TestCluster.Raft with { TrailingLogs = 1, SnapshotLogBytes = 10_000 };

    public TestNode Leader { get; }

    /// <summary>Writes until the leader has another snapshot, and one command more.</summary>
    public void WritePastSnapshot()
    {
        WriteUntilSnapshot();
        WriteUntil(static () => true);
    }

    /// <summary>Starts the follower after a while, and returns whether it has needed a snapshot to catch up.</summary>
    public bool NeedsSnapshot()
    {
        _cluster.RunFor(3000);
        _follower.Start();
        _cluster.AssertReplicasBecomeEqual();
        return _follower.Group()!.SnapshotsInstalled > 0;
    }

    private void WriteUntilSnapshot()
    {
        ulong before = Leader.Group()!.SnapshotIndex;
        WriteUntil(() => Leader.Group()!.SnapshotIndex > before);
    }

    private void WriteUntil(Func<bool> done)
    {
        do
        {
            Assert.InRange(_commands, 0, 5000);
            Leader.Command(Tally.Add($"{_commands++ % 100,1000}", 1));
            _cluster.RunFor(20);
        }
        while (!done());
    }
}
