using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Lets a replica in quarantine pass its log on, if no other voter can be elected without it.</summary>
/// <remarks>
/// Such a replica doesn't campaign, but it refuses its vote to candidates with shorter logs. The group could so stay without a leader
/// although a majority is up. If no leader comes after a refusal, the replica campaigns. Once elected, it transfers leadership to the
/// candidate that it refused. Only its log is used for that, never its state.
/// </remarks>
internal sealed class LogHandover(NodeContext node, RaftCore core, ReplicaTrust trust, DistrustSentences sentences, Succession succession)
{
    private RaftId _refused;
    private bool _isWarned;
    private long _campaignAtMs;

    /// <summary>The core has handled a message.</summary>
    public void OnStepped(in Message message)
    {
        if (!_refused.IsNone)
        {
            if (message.Kind is MessageKind.Append or MessageKind.Heartbeat)
                End();
        }
        else if (message.Kind is MessageKind.PreVote or MessageKind.Vote && Blocks(message))
        {
            OnRefused(message);
        }
    }

    /// <summary>Lets the core campaign, if no leader has come since the refusal.</summary>
    public void Look(long nowMs)
    {
        if (!_refused.IsNone && nowMs >= _campaignAtMs)
            core.AllowLeading(true);
    }

    /// <summary>This node has become the leader. If the transfer fails, the core steps down after an election timeout.</summary>
    public void OnElected()
    {
        if (_refused.IsNone)
            return;
        if (trust.IsInQuarantine)
            succession.TransferTo(_refused, "it is in quarantine, and was elected only to pass its log on");
        End();
    }

    private bool Blocks(in Message request) =>
        trust.IsInQuarantine
        && core.Role == RaftRole.Follower
        && core.Status.Configuration.IsVoter(request.From)
        && !core.Status.Last.IsNotAheadOf(request.Log);

    private void OnRefused(in Message request)
    {
        if (request.Log.Index + 1 >= core.Status.FirstIndex)
        {
            // Another voter may have a log that is long enough. It gets the time to campaign first.
            (_refused, _campaignAtMs) = (request.From, core.Clock.MonotonicMs + (2L * node.Options.Raft.ElectionTimeoutMaxMs));
        }
        else if (!_isWarned)
        {
            _isWarned = true;
            node.Log.Refused(sentences.NoHandover());
        }
    }

    private void End()
    {
        _refused = RaftId.None;
        core.AllowLeading(!trust.IsInQuarantine);
    }
}
