using ReplicatedState.AspNetCore.Health;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Tests.Observability;

/// <summary>When unapplied entries make a node unready.</summary>
public sealed class LagTests
{
    [Theory]
    [InlineData(50_000, 2000, false)] // a busy machine pauses for a snapshot
    [InlineData(10_001, 2001, true)]
    [InlineData(10_000, 10_000, false)]
    [InlineData(1, 10_001, true)]
    public void Many_entries_may_wait_briefly_and_few_for_longer(ulong unapplied, long behindMs, bool isBehind)
    {
        GroupStatus group = With(unapplied) with { HasCaughtUp = true, BehindMs = behindMs };

        Assert.Equal(isBehind, NodeHealth.LagOf(group) is not null);
    }

    [Theory]
    [InlineData(3, "it has applied 7 of 10 entries.")]
    [InlineData(0, "it waits to learn from its leader how many entries are committed.")]
    public void A_replica_that_has_not_caught_up_says_what_it_waits_for(ulong unapplied, string reason) =>
        Assert.Equal($"Group 'kv' restores its state: {reason}", NodeHealth.LagOf(With(unapplied)));

    [Fact]
    public void A_replica_that_reads_its_snapshot_says_so() =>
        Assert.Contains("the snapshot at entry 9.", NodeHealth.LagOf(With(3) with { ReadsSnapshotAt = 9 }), StringComparison.Ordinal);

    private static GroupStatus With(ulong unapplied) => new(
        new GroupId(1), "kv", "kv", 1, RaftRole.Follower, RaftId.None, null, null, Term: 1, Commit: 7 + unapplied, Applied: 7,
        1, 7 + unapplied, 0, 0, 0, 0, null, null, Configuration: null!, CommittedConfiguration: null!, []);
}
