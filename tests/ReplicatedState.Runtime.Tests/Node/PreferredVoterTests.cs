using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Administration;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>A voter with a higher priority must not cost the others one election after the other.</summary>
public sealed class PreferredVoterTests
{
    private static readonly int TimeoutMs = TestCluster.Raft.ElectionTimeoutMaxMs;

    /// <summary>Its vote requests wait for the disk. They come too late to win, and depose the leader.</summary>
    [Fact]
    public void One_whose_disk_is_too_slow_for_an_election_deposes_leaders_ever_more_rarely()
    {
        TestCluster cluster = LedBy(out TestNode slow);
        var admin = new ClusterAdmin(slow.Running!);
        admin.SetDrained(true);
        cluster.RunUntil(() => cluster.IsSettled && !slow.Leads());
        admin.SetDrained(false);
        int before = Transfers();

        for (int timeouts = 0; timeouts < 400; timeouts += 2)
        {
            slow.Actors.Hold(static name => name == "storage");
            cluster.RunFor(2 * TimeoutMs);
            slow.Actors.Release();
            cluster.RunFor(1);
        }

        // 4 + 8 + 16 + 32 + 64 + 128 timeouts lie between seven attempts, in each of the two groups.
        Assert.InRange(Transfers() - before, 2, 2 * 7);
        cluster.RunUntil(() => slow.Leads(), 400 * TimeoutMs);

        int Transfers() => cluster.Nodes.Sum(static node => node.Log.Count("ranks higher"));
    }

    [Fact]
    public void One_that_is_cut_off_whenever_it_leads_gets_leadership_back_ever_later()
    {
        TestCluster cluster = LedBy(out TestNode flapping);

        foreach (int timeouts in (int[])[4, 8, 16, 32])
        {
            Isolate(cluster, flapping);
            cluster.RunUntil(() => !flapping.Leads());
            long lostAtMs = cluster.Clock.MonotonicMs;
            cluster.RunUntil(() => cluster.HasOneLeader);
            cluster.Network.Heal();
            cluster.RunUntil(() => flapping.Leads(), 40 * TimeoutMs);
            Assert.InRange(cluster.Clock.MonotonicMs - lostAtMs, timeouts * TimeoutMs, (timeouts + 3) * TimeoutMs);
        }

        Assert.Equal(4, flapping.Log.Count("(tally): this node has lost leadership or an election"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void One_long_outage_does_not_delay_its_return(bool preVote)
    {
        TestCluster cluster = LedBy(out TestNode preferred, TestCluster.Raft with { PreVote = preVote });
        Isolate(cluster, preferred);
        cluster.RunFor(70 * TimeoutMs);

        cluster.Network.Heal();

        cluster.RunUntil(() => preferred.Leads(), 10 * TimeoutMs);
    }

    [Fact]
    public void One_that_has_transferred_leadership_keeps_its_priority()
    {
        TestCluster cluster = LedBy(out TestNode preferred);

        for (int i = 0; i < 4; i++)
        {
            preferred.Carry(GroupOperationKind.TransferLeadership);
            cluster.RunUntil(() => !preferred.Leads());
            cluster.RunUntil(() => preferred.Leads(), 3 * TimeoutMs);
            cluster.RunFor(TimeoutMs);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void One_that_leads_the_system_group_is_removed_after_a_single_transfer(int asked)
    {
        TestCluster cluster = LedBy(out TestNode leaving);
        cluster.RunUntil(() => leaving.Leads("system"));
        cluster.RunFor(TimeoutMs);
        ulong term = leaving.Group("system")!.Term;

        TestNode.Order removal = cluster.Nodes[asked].Administer(AdministrationAction.RemoveMember, leaving.Name);
        cluster.RunUntil(() => removal.Outcome is not null);

        Assert.Equal((AdministrationStatus.Done, term + 1), (removal.Outcome!.Status, cluster.Nodes[asked].Group("system")!.Term));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_whose_removal_waits_for_another_voter_does_not_get_leadership_back(bool isSuccessorDrained)
    {
        TestCluster cluster = LedBy(out TestNode leaving);
        (TestNode next, TestNode behind) = (cluster.Nodes[0], cluster.Nodes[2]);
        cluster.Network.Judge = (_, to, lane, _) => to == behind.Address && lane == Lane.Bulk ? FrameFate.Lost : FrameFate.Arrives;
        for (int i = 0; i < 200; i++)
            MembershipSteps.Add(cluster, "a", 1);
        next.Administer(AdministrationAction.RemoveMember, leaving.Name);
        cluster.RunUntil(() => next.Leads());
        ulong term = next.Group()!.Term;
        new ClusterAdmin(next.Running!).SetDrained(isSuccessorDrained);

        cluster.RunFor(20 * TimeoutMs);

        Assert.Equal(term, next.Group()!.Term);
        cluster.Network.Judge = static (_, _, _, _) => FrameFate.Arrives;
        cluster.RunUntil(() => next.Group()!.CommittedConfiguration.Voters.Length == 2);
    }

    private static void Isolate(TestCluster cluster, TestNode node) =>
        cluster.Network.Isolate(node.Address, cluster.Nodes.Where(other => other != node).Select(static other => other.Address));

    private static TestCluster LedBy(out TestNode preferred, RaftOptions? raft = null)
    {
        var cluster = new TestCluster(3, raft: raft ?? TestCluster.Raft);
        TestNode node = preferred = cluster.Nodes[1];
        node.Options = node.Options with { Raft = node.Options.Raft with { Priority = 5 } };
        cluster.Nodes.ForEach(static each => each.Start());
        cluster.RunUntil(() => cluster.IsSettled && node.Leads());
        cluster.RunFor(TimeoutMs);
        return cluster;
    }
}
