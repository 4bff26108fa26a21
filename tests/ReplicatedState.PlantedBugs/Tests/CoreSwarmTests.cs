using ReplicatedState.Consensus;
using ReplicatedState.Simulation.Tests;
using ReplicatedState.Testing;
using ReplicatedState.Testing.CoreLevel;

namespace ReplicatedState.PlantedBugs.Tests;

/// <summary>
/// Known bugs of other engines, planted in the core. The swarm must find each within a few seeds, by the invariant that it violates.
/// </summary>
public sealed class CoreSwarmTests
{
    private const ulong SeedsMax = 60;
    private const ulong LeaseSeedsMax = 200;

    [Fact]
    public void An_acknowledgement_before_the_disk_has_the_entries_is_found() =>
        Assert.Contains("I13", FirstFind("AckBeforeDurable"), StringComparison.Ordinal);

    [Fact]
    public void A_vote_that_is_not_persisted_is_found() => Assert.Contains("I13", FirstFind("VoteNotPersisted"), StringComparison.Ordinal);

    [Fact]
    public void A_quorum_that_is_too_small_by_one_is_found() => Assert.Matches("I1:|I5:|I9:", FirstFind("QuorumOffByOne"));

    [Fact]
    public void A_vote_for_a_candidate_whose_log_is_behind_is_found() =>
        Assert.Contains("I3", FirstFind("NoLogCheckOnVote"), StringComparison.Ordinal);

    [Fact]
    public void Committing_an_entry_of_an_earlier_term_by_counting_replicas_is_found() =>
        Assert.Contains("I8", FirstFind("CommitOldTermByCount"), StringComparison.Ordinal);

    [Fact]
    public void A_lease_that_outlives_a_suspension_of_the_host_is_found() =>
        Assert.Matches("I18:|staleness:", FirstFind("LeaseOutlivesStall", CoreSimulationProfile.SuspendedLeases));

    [Fact]
    public void A_lease_read_before_the_first_commit_of_the_term_is_found() =>
        Assert.Contains("I10", FirstFind("LeaseBeforeCommit"), StringComparison.Ordinal);

    [Fact]
    public void A_lease_that_starts_when_the_response_arrives_is_found() =>
        Assert.Contains("I18", FirstFind("LeaseFromReceipt", CoreSimulationProfile.PartitionedLeases), StringComparison.Ordinal);

    [Fact]
    public void A_lease_that_outlives_TimeoutNow_is_found() =>
        Assert.Contains("I18", FirstFind("LeaseOutlivesTransfer", CoreSimulationProfile.LeasesHandedOver), StringComparison.Ordinal);

    [Fact]
    public void A_node_that_votes_right_after_a_restart_is_found() =>
        Assert.Contains("I18", FirstFind("NoAbstentionAfterRestart", CoreSimulationProfile.QuickRestarts), StringComparison.Ordinal);

    [Fact]
    public void An_unanswered_vote_request_of_an_earlier_term_is_found() =>
        Assert.StartsWith("answer", FirstFind("OldVoteUnanswered"), StringComparison.Ordinal);

    [Fact]
    public void A_member_that_does_not_report_lost_entries_is_found() =>
        Assert.StartsWith("backup", FirstFind("LostEntriesUnnoticed"), StringComparison.Ordinal);

    [Fact]
    public void Counting_entries_that_a_member_has_lost_is_found() =>
        Assert.StartsWith("I5", FirstFind("LostEntriesCounted"), StringComparison.Ordinal);

    [Fact]
    public void A_quarantined_leader_that_keeps_leading_is_found() =>
        Assert.StartsWith("distrust", FirstFind("DivergedLeaderStays"), StringComparison.Ordinal);

    [Fact]
    public void Committing_by_counting_replicas_is_found_in_the_schedule_of_figure_8()
    {
        var violation = Assert.Throws<SimulationViolationException>(() =>
            Planted.With("CommitOldTermByCount", Figure8Tests.PlayUntilTheOldEntryIsOnAMajority));
        Assert.Equal("I8", violation.Invariant);
    }

    [Fact]
    public void A_quorum_that_a_learners_log_keeps_from_electing_a_leader_is_found()
    {
        Play();
        Assert.Equal("electable", Assert.Throws<SimulationViolationException>(() => Planted.With("LearnerAheadOfVoters", Play)).Invariant);

        static DirectedCluster Play()
        {
            var cluster = new DirectedCluster(4, new CoreConfig { Self = new RaftId(1), PreVote = false, CheckQuorum = false });
            cluster.Campaign(1);
            cluster.DeliverAmong(1, 2, 3, 4);
            cluster.Change(1, new ConfigChange([new MemberChange(new RaftId(4), MemberRole.Learner)]));
            cluster.DeliverAmong(1, 2, 3, 4);
            cluster.Change(1, ConfigChange.Promote(new RaftId(4)));
            cluster.DeliverAmong();
            cluster.Campaign(2);
            cluster.DeliverVotes(2, 3);
            cluster.DeliverAmong(2, 4);
            return cluster;
        }
    }

    /// <summary>The first violation that only the planted bug causes. The same seed without the bug must violate nothing.</summary>
    private static string FirstFind(string bug, Func<CoreSimulationOptions, CoreSimulationOptions>? adjust = null)
    {
        ulong seedsMax = adjust is null ? SeedsMax : LeaseSeedsMax;
        adjust ??= static options => options;
        for (ulong seed = 1; seed <= seedsMax; seed++)
        {
            SimulationResult planted = Planted.With(bug, () => CoreSimulation.Run(seed, adjust));
            if (planted.Violation is null)
                continue;
            Assert.Null(CoreSimulation.Run(seed, adjust).Violation);
            return planted.Violation;
        }

        throw new Xunit.Sdk.XunitException($"{bug} was not found within {seedsMax} seeds.");
    }
}
