using MessagePack;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Reads by lease and by session in a node's process. The node answers them without a call only from a recent state.</summary>
public sealed class OwnReadTests
{
    private readonly TestCluster _cluster = TestCluster.Formed(
        3,
        raft: TestCluster.Raft with { LeasePromiseMs = TestCluster.Raft.ElectionTimeoutMinMs },
        machines: [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<PausingTally>())]);

    private readonly TestNode _leader;

    public OwnReadTests()
    {
        _leader = _cluster.Leader;
        _cluster.Run(Tally.Add("a", 7));

        // The machines have to prove that they are quick.
        for (int i = 0; i < 100; i++)
        {
            TestCall[] calls = [.. _cluster.Nodes.Select(static node => node.Query(Tally.TotalOf("a")))];
            _cluster.RunUntil(() => calls.All(static call => call.IsComplete));
        }

        _cluster.RunFor(50);
        Assert.Equal(7, Ask(_leader, ReadConsistency.Lease));
    }

    private TestNode Follower => _cluster.Nodes.First(node => node != _leader);

    [Fact]
    public void A_follower_has_no_lease() => Assert.Null(Ask(Follower, ReadConsistency.Lease));

    [Fact]
    public void A_paused_leader_loses_its_lease()
    {
        PauseLeader();

        Assert.Null(Ask(_leader, ReadConsistency.Lease));
    }

    [Fact]
    public void A_lease_that_expires_during_the_query_does_not_cover_its_result()
    {
        PausingTally.PauseOnce(PauseLeader);

        Assert.Null(Ask(_leader, ReadConsistency.Lease));
    }

    [Fact]
    public void A_lease_covers_no_state_behind_the_commit_index()
    {
        _leader.Actors.Hold(static name => name == "storage");
        _leader.Command(Tally.Add("a", 1));
        _cluster.RunUntil(() => Ask(Follower, ReadConsistency.Local) == 8);

        Assert.Equal(7, Ask(_leader, ReadConsistency.Local));
        Assert.Null(Ask(_leader, ReadConsistency.Lease));
    }

    [Fact]
    public void A_session_is_answered_only_from_a_state_that_has_reached_its_token()
    {
        GroupStatus group = Follower.Group()!;
        var seen = new SessionToken(group.Group.Value, Follower.Running!.RunningParts.Node.Identity.Epoch, group.Applied);

        Assert.Equal(7, Ask(Follower, ReadConsistency.AtLeast(seen)));
        Assert.Null(Ask(Follower, ReadConsistency.AtLeast(seen with { Index = seen.Index + 1 })));
        Assert.Null(Ask(Follower, ReadConsistency.AtLeast(seen with { Epoch = seen.Epoch + 1 })));
        Assert.Null(Ask(Follower, ReadConsistency.AtLeast(seen with { Group = seen.Group + 1 })));
    }

    private void PauseLeader()
    {
        _leader.Actors.Hold(static _ => true);
        _cluster.RunFor(TestCluster.Raft.ElectionTimeoutMinMs);
    }

    private static long? Ask(TestNode node, ReadConsistency consistency)
    {
        Queries queries = node.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.Queries;
        if (!queries.TryAnswerOwn(Tally.TotalOf("a"), consistency, out _, out ReplyBuffer body))
            return null;
        using (body)
            return new MessagePackReader(body.Bytes).ReadInt64();
    }
}
