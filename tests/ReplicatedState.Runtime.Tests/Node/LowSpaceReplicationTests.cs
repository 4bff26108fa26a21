using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Replication and leadership while disks are nearly full.</summary>
public sealed class LowSpaceReplicationTests
{
    [Fact]
    public void A_follower_without_space_refuses_entries_with_a_reason_and_still_votes()
    {
        TestCluster cluster = SmallDisks.Formed(3);
        TestNode full = cluster.Nodes.First(node => !node.Leads());
        full.Space.Free = 999;
        cluster.RunUntil(() => full.Running!.Status.IsSpaceLow);
        ulong before = full.Group()!.LastIndex;
        TestCall write = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => write.IsComplete && RefusalOf(cluster, full) is not null);
        Assert.Equal(ReplyStatus.Ok, write.Status);
        cluster.RunFor(2000);
        Assert.Equal(before, full.Group()!.LastIndex);
        Assert.Contains($"Node {full.Name} takes no writes", RefusalOf(cluster, full), StringComparison.Ordinal);

        // Callers are redirected to the leader.
        TestCall astray = full.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => astray.IsComplete);
        Assert.Equal(ReplyStatus.NotLeader, astray.Status);

        // No candidate could win without its vote.
        TestNode old = cluster.Leader;
        old.Kill();
        cluster.RunUntil(() => cluster.HasOneLeader);
        Assert.NotEqual(full, cluster.Leader);
        cluster.RunUntil(() => RefusalOf(cluster, full) is not null);

        full.Space.Free = 20_000;
        cluster.RunUntil(() => RefusalOf(cluster, full) is null && full.Group()!.LastIndex > before);
        old.Start();
        cluster.AssertReplicasBecomeEqual();
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void A_leader_without_space_answers_queries_until_a_majority_has_space_and_then_transfers_leadership()
    {
        TestCluster cluster = SmallDisks.Formed(3);
        TestNode old = cluster.Leader;
        TestNode other = cluster.Nodes.First(node => node != old);
        (old.Space.Free, other.Space.Free) = (999, 999);
        cluster.RunFor(10_000);
        TestCall read = old.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => read.IsComplete);
        Assert.Equal((true, ReplyStatus.Ok), (old.Leads(), read.Status));

        other.Space.Free = 20_000;
        cluster.RunUntil(() => cluster.HasOneLeader && cluster.Leader != old);
        TestCall write = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => write.IsComplete);
        Assert.Equal(ReplyStatus.Ok, write.Status);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Where_no_voter_has_space_leadership_stays_and_queries_are_answered(bool readIndex)
    {
        TestCluster cluster = SmallDisks.Formed(3);
        TestNode leader = cluster.Leader;
        leader.Running!.Adjust(leader.Options with { Advanced = leader.Options.Advanced with { ReadIndex = readIndex } });
        foreach (TestNode node in cluster.Nodes)
            node.Space.Free = 999;
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Running!.Status.IsSpaceLow));
        ulong term = leader.Group()!.Term;
        cluster.RunFor(5000);
        Assert.True(leader.Leads());
        Assert.Equal(term, leader.Group()!.Term);
        TestCall read = leader.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => read.IsComplete);
        Assert.Equal(ReplyStatus.Ok, read.Status);
    }

    [Fact]
    public void Where_no_voter_has_space_a_change_of_the_records_is_not_appended_again_and_again()
    {
        TestCluster cluster = SmallDisks.Formed(3);
        TestNode leader = cluster.Nodes.Single(static node => node.Leads("system"));
        TestNode changed = cluster.Nodes.First(node => node != leader);
        cluster.Nodes.ForEach(static node => node.Space.Free = 999);
        cluster.RunFor(5000);
        changed.Kill();
        changed.Options = changed.Options with { Labels = [new("zone", "east")] };
        changed.Start();
        cluster.RunFor(5000);
        ulong last = leader.Group("system")!.LastIndex;

        cluster.RunFor(30_000);

        Assert.Equal(last, leader.Group("system")!.LastIndex);
        cluster.Nodes.ForEach(static node => node.Space.Free = 20_000);
        cluster.RunUntil(() => leader.Running!.RunningParts.View.State.MemberNamed(changed.Name)!.Labels.ContainsKey("zone"));
    }

    [Fact]
    public void Where_no_voter_has_space_a_new_leader_answers_linearizable_queries()
    {
        TestCluster cluster = SmallDisks.Formed(3);
        cluster.Run(Tally.Add("a", 7));
        cluster.AssertReplicasBecomeEqual();
        cluster.Nodes.ForEach(node => node.Space.Free = 999);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Running!.Status.IsSpaceLow));

        cluster.Leader.Kill();
        cluster.RunUntil(() => cluster.HasOneLeader);
        TestCall read = cluster.Leader.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => read.IsComplete);

        Assert.Equal((ReplyStatus.Ok, 7), (read.Status, read.Number));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leader_refuses_commands_that_no_majority_has_space_for(bool isOtherDown)
    {
        TestCluster cluster = SmallDisks.Formed(3);
        TestNode[] followers = [.. cluster.Nodes.Where(node => !node.Leads())];
        Array.ForEach(followers, node => node.Space.Free = 999);
        if (isOtherDown)
            followers[1].Kill();
        cluster.RunFor(5000);

        TestCall refused = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => refused.IsComplete);

        Assert.Equal(ReplyStatus.Overloaded, refused.Status);
        Assert.Contains("takes no writes", refused.Message, StringComparison.Ordinal);
        followers[0].Space.Free = 20_000;
        cluster.RunFor(2000);
        Assert.Equal(5, cluster.Run(Tally.Add("a", 5)).Number);
    }

    [Fact]
    public void A_voter_without_space_that_has_missed_an_election_lets_the_next_leader_answer_queries()
    {
        TestCluster cluster = SmallDisks.Formed(3);
        cluster.Run(Tally.Add("a", 7));
        cluster.AssertReplicasBecomeEqual();
        cluster.Nodes.ForEach(node => node.Space.Free = 999);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Running!.Status.IsSpaceLow));
        TestNode first = cluster.Leader;
        first.Kill();
        cluster.RunUntil(() => cluster.HasOneLeader);
        cluster.RunFor(1000);

        cluster.Leader.Kill();
        first.Start();
        cluster.RunUntil(() => cluster.HasOneLeader);
        TestCall read = cluster.Leader.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => read.IsComplete);

        Assert.Equal((ReplyStatus.Ok, 7), (read.Status, read.Number));
    }

    [Fact]
    public void A_follower_without_space_lets_one_probe_of_each_leader_pass()
    {
        TestNode follower = SmallDisks.Formed(3).Nodes.First(node => !node.Leads());
        var filter = new LowSpaceFilter(follower.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.Core);
        ulong[] terms = [5, 5, 6, 6, 5];

        bool[] dropped = [.. terms.Select(term => filter.Drops(new Message { Kind = MessageKind.Append, Term = term, Log = new(100, 5) }))];

        Assert.Equal([false, true, false, true, true], dropped);
    }

    [Fact]
    public void A_follower_without_space_knows_its_lag_from_the_messages_that_it_drops()
    {
        TestCluster cluster = SmallDisks.Formed(3);
        TestNode full = cluster.Nodes.First(node => !node.Leads());
        TestNode other = cluster.Nodes.Last(node => !node.Leads());
        full.Space.Free = 999;
        cluster.RunFor(5000);
        other.Actors.Hold(static name => name == "storage");
        TestCall write = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunFor(700); // the one rejection precedes the commit
        other.Actors.Release();
        cluster.RunUntil(() => write.IsComplete);

        cluster.RunFor(3000);

        Assert.InRange(full.Group()!.BehindMs, 1000, 3500);
    }

    [Fact]
    public void A_timer_gets_no_entry_until_a_majority_has_space()
    {
        TestCluster cluster = SmallDisks.Formed(3);
        TestNode[] followers = [.. cluster.Nodes.Where(node => !node.Leads())];
        cluster.Run(Tally.Schedule(afterMs: 10_000, Tally.Add("a", 7)));
        Array.ForEach(followers, node => node.Space.Free = 999);
        cluster.RunFor(5000);
        ulong last = cluster.Leader.Group()!.LastIndex;

        cluster.RunFor(10_000);

        Assert.Equal(last, cluster.Leader.Group()!.LastIndex);
        followers[0].Space.Free = 20_000;
        cluster.RunUntil(() => cluster.Leader.Group()!.Applied > last);
        Assert.Equal(7, cluster.Run(Tally.Add("a", 0)).Number);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_follower_without_space_is_sent_the_same_entries_once_in_ten_seconds(bool changesLeader)
    {
        const int CommandBytes = 200_000;
        TestCluster cluster = SmallDisks.Formed(3);
        TestNode full = cluster.Nodes.First(node => !node.Leads());
        TestNode other = cluster.Nodes.Last(node => !node.Leads());
        full.Space.Free = 999;
        cluster.RunUntil(() => full.Running!.Status.IsSpaceLow);
        cluster.Run(Tally.Add(new string('a', CommandBytes), 1));
        if (changesLeader)
            cluster.Leader.Carry(GroupOperationKind.TransferLeadership, other.Name);
        cluster.RunFor(2000);
        long before = cluster.Leader.Transport.Bytes;

        cluster.RunFor(10_000);

        Assert.Equal(changesLeader, other.Leads());
        Assert.InRange(cluster.Leader.Transport.Bytes - before, 1, 2 * CommandBytes);
        full.Space.Free = 20_000;
        cluster.AssertReplicasBecomeEqual();
    }

    private static string? RefusalOf(TestCluster cluster, TestNode follower) => cluster.Nodes
        .Where(node => node.Leads())
        .SelectMany(node => node.Group()!.Peers)
        .FirstOrDefault(peer => peer.Name == follower.Name)?.Refusal;
}
