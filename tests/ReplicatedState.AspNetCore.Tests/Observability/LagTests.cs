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
        var group = new GroupStatus(
            new GroupId(1), "kv", "kv", 1, RaftRole.Follower, RaftId.None, null, null, Term: 1, Commit: 7 + unapplied, Applied: 7,
            1, 7 + unapplied, 0, 0, 0, 0, null, null, Configuration: null!, CommittedConfiguration: null!, [])
        {
            HasCaughtUp = true,
            BehindMs = behindMs,
        };

        Assert.Equal(isBehind, NodeHealth.LagOf(group) is not null);
    }
}
