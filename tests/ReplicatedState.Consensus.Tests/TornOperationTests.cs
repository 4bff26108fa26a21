using ReplicatedState.Consensus.Tests.Harness;

namespace ReplicatedState.Consensus.Tests;

/// <summary>A store writes the parts of an operation in order, hard state first, and a crash may leave any prefix of them.</summary>
public sealed class TornOperationTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_a_stored_commit_index_lets_a_restarted_node_apply_again_all_that_it_had_applied(bool storesCommit)
    {
        var cluster = new TestCluster(3, config => config with { StoresCommit = storesCommit });
        TestNode leader = cluster.Elect(1);
        leader.Propose("x");
        leader.DiskIsSlow = true;
        cluster.Settle();
        while (!leader.Applied.Contains("x"))
            leader.SyncOne();

        leader.Crash();
        leader.Pump();

        Assert.Equal(storesCommit, leader.Applied.Contains("x"));
    }

    [Fact]
    public void A_crash_between_hard_state_and_truncation_commits_no_entry_that_was_to_be_truncated()
    {
        var cluster = new TestCluster(3);
        TestNode torn = cluster.Elect(1);
        ulong agreed = torn.Status.HardState.Commit;
        cluster.Isolate(1);
        torn.Propose("stale");
        cluster.TakeMessages();
        TestNode leader = cluster.ElectAfter(2, ticks: 12);
        leader.Propose("fresh");
        cluster.Settle();
        Assert.Contains("fresh", leader.Applied);

        cluster.Heal();
        torn.DiskIsSlow = true;
        for (int i = 0; i < 20 && torn.NextToSync is not { TruncateFrom: not null }; i++)
        {
            while (torn.NextToSync is { TruncateFrom: null })
                torn.SyncOne();
            cluster.Tick();
        }

        Assert.Equal(agreed + 1, torn.NextToSync?.TruncateFrom);
        torn.CrashAfterTheHardState();

        Assert.Equal(agreed, torn.Status.HardState.Commit);
        torn.DiskIsSlow = false;
        cluster.Tick(times: 40);
        Assert.Equal(["fresh"], torn.Applied);
    }

    [Fact]
    public void A_crash_between_hard_state_and_snapshot_commits_no_entry_that_was_to_be_replaced()
    {
        var cluster = new TestCluster(3);
        TestNode torn = cluster.Elect(1);
        ulong agreed = torn.Status.HardState.Commit;
        cluster.Isolate(1);
        for (int i = 0; i < 5; i++)
            torn.Propose($"stale {i}");
        cluster.TakeMessages();
        TestNode leader = cluster.ElectAfter(2, ticks: 12);
        leader.Propose("fresh");
        cluster.Settle();

        var snapshot = new SnapshotMeta(leader.Status.HardState.Commit, leader.Status.HardState.Term, cluster.Configuration, 1, 1);
        torn.Step(new Message
        {
            Kind = MessageKind.Append,
            From = leader.Id,
            To = torn.Id,
            Term = leader.Status.HardState.Term,
            Log = leader.Status.Last
        });
        Assert.Equal(RaftRole.Follower, torn.Status.Role);
        torn.DiskIsSlow = true;
        Assert.True(torn.Core.OnSnapshotReceived(leader.Id, snapshot));
        torn.Pump();
        while (torn.NextToSync is { Snapshot: null })
            torn.SyncOne();
        Assert.Equal(snapshot, torn.NextToSync?.Snapshot);
        torn.CrashAfterTheHardState();
        Assert.Equal(agreed, torn.Status.HardState.Commit);
    }
}
