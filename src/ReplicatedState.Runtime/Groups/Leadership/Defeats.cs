using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Options;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Notices when this voter loses leadership without a transfer, or loses the election after a transfer to it. If its link flaps, or its
/// disk is too slow to store a vote in time, each further transfer to it would cost the others an election. Owned by the shard.
/// </summary>
internal sealed class Defeats(RaftOptions raft)
{
    private readonly PriorityWaiver _waiver = new(4L * raft.ElectionTimeoutMaxMs);
    private bool _hadLeader;
    private bool _isAtStake;

    /// <summary>Until when the voter's priority shouldn't count.</summary>
    public long WaivedUntilMs => _waiver.UntilMs;

    /// <summary>This leader has told a successor to campaign.</summary>
    public void OnTransfer() => _isAtStake = false;

    /// <summary>The role, the term or the leader has changed.</summary>
    public void OnSoftState(in SoftState state, long nowMs)
    {
        if (_isAtStake && state.Role != RaftRole.Leader)
            _waiver.OnYield(nowMs);

        // A transfer skips the pre-vote. Without pre-votes, this also counts the first campaign after each leader, but no further one.
        _isAtStake = state.Role == RaftRole.Leader || (state.Role == RaftRole.Candidate && _hadLeader);
        _hadLeader = !state.Leader.IsNone;
    }
}
