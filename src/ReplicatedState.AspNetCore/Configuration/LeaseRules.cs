namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Combines and checks the keys about leases and elections.</summary>
internal static class LeaseRules
{
    private const int MaxClockDriftPermilleMax = 100;

    /// <summary>How long after a message from the leader a voter grants no vote to another candidate; zero if leases are off.</summary>
    public static TimeSpan PromiseOf(ConsensusOptions options)
    {
        TimeSpan set = options.Raft.LeaderLeaseTimeout;
        bool isOn = options.Advanced.EnableLeasedReads ?? set > TimeSpan.Zero;
        return !isOn ? TimeSpan.Zero : set > TimeSpan.Zero ? set : options.Raft.ElectionTimeoutMin;
    }

    /// <summary>Whether a candidate asks in a pre-vote whether it would win.</summary>
    public static bool PreVoteOf(ConsensusOptions options) => options.Raft.PreVote && options.Election.PreVote != false;

    /// <summary>The longest election timeout.</summary>
    public static TimeSpan ElectionTimeoutMaxOf(ConsensusOptions options) =>
        options.Election.RandomizedTimeout == false ? options.Raft.ElectionTimeoutMin : options.Raft.ElectionTimeoutMax;

    public static void Validate(ConsensusOptions options, ConfigurationReport report)
    {
        ValidateLease(options, report);
        ElectionSection election = options.Election;
        if (election.RandomizedTimeout == false && options.Raft.ElectionTimeoutMax > options.Raft.ElectionTimeoutMin)
            report.Warn(
                "election.randomized_timeout: false makes every election timeout as long as raft.election_timeout_min: "
                + "nodes may campaign against each other");
        if (election.PreVote == true && !options.Raft.PreVote)
            report.Refuse("election.pre_vote is true and raft.pre_vote is false: they are one setting, so write it once");
        if (election.Priority < 0)
            report.Refuse($"election.priority: {election.Priority} is less than 0");
        if (election.Priority > 0 && !election.PriorityElection)
            report.Warn($"election.priority: {election.Priority} counts only with election.priority_election: true");
        if (election.LeaderStickiness < TimeSpan.Zero)
            report.Refuse("election.leader_stickiness must not be negative");
        else if (election.LeaderStickiness > TimeSpan.Zero && election.LeaderStickiness < options.Raft.ElectionTimeoutMin)
            report.Refuse(
                $"election.leader_stickiness: {Duration.Format(election.LeaderStickiness)} is less than raft.election_timeout_min, "
                + $"{Duration.Format(options.Raft.ElectionTimeoutMin)}, the time for which voters ignore other candidates in any case: "
                + "lower raft.election_timeout_min, or remove this key");
        if (!election.Enabled && options.OtherNodes == 0)
            report.Refuse("election.enabled: false isn't possible without peers: the node could never become leader");
    }

    private static void ValidateLease(ConsensusOptions options, ConfigurationReport report)
    {
        RaftSection raft = options.Raft;
        TimeSpan set = raft.LeaderLeaseTimeout;
        if (set < TimeSpan.Zero)
            report.Refuse("raft.leader_lease_timeout must not be negative");
        if (raft.MaxClockDriftPermille is < 0 or > MaxClockDriftPermilleMax)
            report.Refuse($"raft.max_clock_drift_permille: {raft.MaxClockDriftPermille} is not within 0 and {MaxClockDriftPermilleMax}");
        if (set > TimeSpan.Zero && options.Advanced.EnableLeasedReads == false)
            report.Refuse(
                $"raft.leader_lease_timeout: {Duration.Format(set)} asks for leases, and advanced.enable_leased_reads: "
                + "false turns them off");
        TimeSpan promise = PromiseOf(options);
        if (promise <= TimeSpan.Zero)
            return;
        if (!raft.CheckQuorum)
            report.Refuse(
                "raft.leader_lease_timeout needs raft.check_quorum: without it, voters could elect another leader while a lease is valid");
        if (set > raft.ElectionTimeoutMin)
            report.Refuse(
                $"raft.leader_lease_timeout: {Duration.Format(set)} is more than raft.election_timeout_min, "
                + $"{Duration.Format(raft.ElectionTimeoutMin)}: after a leader fails, no other node could be elected until "
                + "its lease has expired");
        else if (promise <= raft.HeartbeatInterval)
            report.Warn(
                $"raft.leader_lease_timeout: {Duration.Format(promise)} is not more than a heartbeat_interval of "
                + $"{Duration.Format(raft.HeartbeatInterval)}: most leases will expire before the next heartbeat renews them");
    }
}
