using ReplicatedState.Consensus.Tests.Harness;

namespace ReplicatedState.Consensus.Tests.Traps;

public sealed class MembershipTraps(ITestOutputHelper output) : TrapTests(output)
{
    private static readonly ConfigChange Exchange = new(
        [
            new MemberChange(Id(2), MemberRole.None),
            new MemberChange(Id(3), MemberRole.None),
            new MemberChange(Id(4), MemberRole.Voter),
            new MemberChange(Id(5), MemberRole.Voter)
        ],
        ConfigTransition.JointUntilLeft);

    [Fact, Trap("45", "ChangeBeforeCommitInTerm")]
    public void Membership_changes_of_two_successive_leaders_do_not_create_disjoint_majorities() => Play(() =>
    {
        // Ongaro's schedule: 1 adds 5 and reaches nobody else; 2, elected without it, removes 1; then 1 comes back.
        var cluster = new TestCluster(4, config => config with { PreVote = false, CheckQuorum = false, MayAddVotersUnseen = true });
        cluster.AddEmpty(5);
        TestNode first = cluster.Elect(1);
        cluster.ConnectOnly(1, 5);
        first.ProposeConfig(ConfigChange.Promote(Id(5)));
        cluster.Settle();

        cluster.Drop = m => m.Kind == MessageKind.Append || m.From.Value is 1 or 5 || m.To.Value is 1 or 5;
        TestNode second = cluster.Elect(2);
        second.ProposeConfig(ConfigChange.Remove(Id(1)));
        cluster.ConnectOnly(2, 3);
        cluster.Tick(2);
        bool isCommitted = second.Status.HardState.Commit == second.Status.Last.Index;

        first.Crash();
        cluster.ConnectOnly(1, 4, 5);
        for (int i = 0; i < 3; i++)
        {
            first.Core.Campaign();
            first.Pump();
            cluster.Settle();
        }

        Assert.False(isCommitted && first.IsLeader, "a leader that lacks what 2 and 3 have committed");
    });

    [Fact, Trap("M1", "ChangeBeforePreviousCommitted")]
    public void A_minority_cannot_become_a_majority_by_removing_the_other_voters_one_by_one() => Play(() =>
    {
        TestCluster cluster = Plain(nodes: 5);
        TestNode leader = cluster.Elect(1);
        cluster.ConnectOnly(1, 2);
        foreach (int other in (int[])[3, 4, 5])
        {
            leader.ProposeConfig(ConfigChange.Remove(Id(other)));
            cluster.Settle();
        }

        leader.Propose("minority");
        cluster.Settle();
        Assert.DoesNotContain("minority", leader.Applied);
    });

    [Fact, Trap("14", "OutgoingVotersIgnoredInCommits")]
    public void Incoming_voters_commit_nothing_without_the_outgoing_ones() => Play(() =>
    {
        TestCluster cluster = Joint();
        cluster.ConnectOnly(1, 4, 5);
        cluster[1].Propose("x");
        cluster.Settle();
        Assert.DoesNotContain("x", cluster[1].Applied);
    });

    [Fact, Trap("14", "OutgoingVotersIgnoredInElections")]
    public void Incoming_voters_elect_nobody_without_the_outgoing_ones() => Play(() =>
    {
        TestCluster cluster = Joint();
        cluster.ConnectOnly(4, 5);
        cluster[4].Core.Campaign();
        cluster[4].Pump();
        cluster.Settle();
        Assert.False(cluster[4].IsLeader);
    });

    [Fact, Trap("48", "JointConfigurationLostAtRestart")]
    public void Both_majorities_are_needed_after_a_restart_too() => Play(() =>
    {
        TestCluster cluster = Joint();
        cluster[4].Crash();
        cluster[5].Crash();
        Assert.True(cluster[4].Status.Configuration.IsJoint);
    });

    [Fact, Trap("47", "LeavesJointAgain")]
    public void Leaving_a_joint_configuration_is_proposed_only_once() => Play(() =>
    {
        TestCluster cluster = WithLearners();
        cluster.Change(1, Exchange with { Transition = ConfigTransition.Joint });
        cluster.Tick(3);
        Assert.Equal(
            ["voters=(1 4 5)&&(1 2 3) autoleave", "voters=(1 4 5)"],
            cluster[1]
                .ConfigEntries()
                .Select(entry => entry.Configuration.ToString())
                .SkipWhile(configuration => !configuration.EndsWith("autoleave", StringComparison.Ordinal)));
    });

    [Fact, Trap("35", "RemovedLeaderCountsItself")]
    public void A_leader_that_removes_itself_does_not_count_its_own_copy() => Play(() =>
    {
        TestCluster cluster = Plain();
        TestNode leader = cluster.Elect(1);
        cluster.Isolate(3);
        leader.ProposeConfig(ConfigChange.Remove(Id(1)));
        cluster.Settle();
        Assert.True(leader.Status.HardState.Commit < leader.ConfigIndex, "of the voters that stay, 2 alone has it");
    });

    [Fact, Trap("51", "PromotedUnseen")]
    public void A_learner_with_an_empty_log_is_not_promoted() => Play(() =>
    {
        TestCluster cluster = Plain();
        TestNode leader = cluster.Elect(1);
        cluster.Change(1, ConfigChange.AddLearner(Id(3)));
        cluster.AddEmpty(4);
        cluster.Isolate(4);
        cluster.Change(1, ConfigChange.AddLearner(Id(4), promoteWhenCaughtUp: true));
        cluster.Tick(3);
        Assert.False(leader.Status.Configuration.IsVoter(Id(4)));
        Assert.Equal(ConfigRefusal.NotCaughtUp, leader.ProposeConfig(ConfigChange.Promote(Id(4))).Reason);
    });

    [Fact, Trap("S11")]
    public void Acknowledgements_of_a_removed_member_do_not_count()
    {
        // Four voters become three. Counting the removed member's copy would give the leader two of three.
        TestCluster cluster = Plain(nodes: 4);
        TestNode leader = cluster.Elect(1);
        cluster.Change(1, ConfigChange.Remove(Id(4)));
        Assert.Null(leader.Core.ProgressOf(Id(4)));
        cluster.ConnectOnly(1);
        LogPosition own = new(leader.Propose("x").FirstIndex, leader.Status.HardState.Term);
        leader.Step(new Message
        {
            Kind = MessageKind.AppendResponse,
            From = Id(4),
            To = Id(1),
            Term = own.Term,
            Log = new LogPosition(own.Index, 0)
        });
        Assert.DoesNotContain("x", leader.Applied);
    }

    [Fact, Trap("9", "LearnerAheadOfVoters")]
    public void A_promotion_that_a_short_lived_leader_has_missed_blocks_no_election() => Play(() =>
    {
        // Only 1 has the promotion of 4. 2 is elected without it, reaches only the learners, and dies.
        TestCluster cluster = WithLearners();
        cluster.ConnectOnly();
        cluster.Change(1, ConfigChange.Promote(Id(4)));
        cluster.Drop = static m => m.From == Id(1) || m.To == Id(1) || (m.To == Id(3) && m.Kind == MessageKind.Append);
        cluster.Elect(2);
        cluster[1].Crash();

        cluster.ConnectOnly(1, 3, 4, 5);
        cluster.Tick(200);

        TestNode leader = Assert.Single(cluster.Nodes, static node => node.IsLeader && node.Id != Id(2));
        Assert.Equal(leader.Status.Last.Index, cluster[5].Status.HardState.Commit);
    });

    /// <summary>1, 2 and 3 are being replaced by 1, 4 and 5.</summary>
    private static TestCluster Joint()
    {
        TestCluster cluster = WithLearners();
        cluster.Change(1, Exchange);
        Assert.Equal("voters=(1 4 5)&&(1 2 3)", cluster[4].Status.Configuration.ToString());
        return cluster;
    }

    private static TestCluster WithLearners()
    {
        TestCluster cluster = Plain();
        cluster.Elect(1);
        cluster.AddEmpty(4);
        cluster.AddEmpty(5);
        cluster.Change(1, new ConfigChange([new MemberChange(Id(4), MemberRole.Learner), new MemberChange(Id(5), MemberRole.Learner)]));
        cluster.Tick(2);
        return cluster;
    }
}
