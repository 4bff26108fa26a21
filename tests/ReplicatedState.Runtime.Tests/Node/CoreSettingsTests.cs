using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class CoreSettingsTests
{
    [Fact]
    public void The_longest_election_timeout_and_lease_are_not_shortened()
    {
        const int Longest = int.MaxValue;
        NodeOptions options = new TestCluster(1).Nodes[0].Options with
        {
            Raft = new RaftOptions { ElectionTimeoutMinMs = Longest, ElectionTimeoutMaxMs = Longest, LeasePromiseMs = Longest },
        };

        CoreConfig core = CoreSettings.For(options, new RaftId(1), GroupId.System);

        Assert.InRange((long)core.ElectionTicksMin * core.TickMs, Longest, long.MaxValue);
        Assert.InRange((long)core.AbstainTicks * core.TickMs, Longest, long.MaxValue);
    }
}
