using ReplicatedState.Consensus;
using static ReplicatedState.Testing.CoreLevel.Violations;

namespace ReplicatedState.Testing.CoreLevel;

/// <summary>
/// Checks the duties of a node that don't concern safety, by the messages that an observer saw it receive and send. A node that hears from
/// its leader doesn't help to replace it. It grants votes that it owes, and answers messages that need an answer. A leader that hears from
/// no quorum steps down. Leadership is transferred only to a node with the complete log. A core that violates these rules loses no data. It
/// loses availability, but too rarely for a bound on liveness to detect it.
/// </summary>
internal sealed class AvailabilityInvariants
{
    private readonly CoreNode[] _nodes;
    private readonly Memory[] _memories;
    private CoreStatus _before;
    private RaftId _asking;
    private bool _isAnswered;
    private bool _isGranted;

    public AvailabilityInvariants(CoreNode[] nodes)
    {
        _nodes = nodes;
        _memories = [.. nodes.Select(_ => new Memory(nodes.Length))];
    }

    /// <summary>A node has started, and has heard from no other node since then.</summary>
    public void Restarted(CoreNode node) => _memories[node.Number] = new Memory(_nodes.Length);

    /// <summary>A node stood still, and its quorum timer was reset.</summary>
    public void Stalled(CoreNode node)
    {
        Memory memory = _memories[node.Number];
        memory.QuorumDueFrom = memory.Ticks;
    }

    /// <summary>Records whether a node may lead.</summary>
    public void MayLead(CoreNode node, bool allowed)
    {
        Memory memory = _memories[node.Number];
        memory.MustNotLeadFrom = allowed ? null : memory.MustNotLeadFrom ?? memory.Ticks;
    }

    /// <summary>Called before a message is delivered to a core.</summary>
    public void BeforeDelivery(CoreNode node, in Message message)
    {
        _asking = RaftId.None;
        if (message.Kind is not (MessageKind.PreVote or MessageKind.Vote or MessageKind.PreVoteResponse))
            return;
        _before = node.Core!.Status;
        _asking = message.From;
        _isAnswered = _isGranted = false;
    }

    /// <summary>Called after the core has processed the message.</summary>
    public void AfterDelivery(CoreNode node, in Message message)
    {
        _asking = RaftId.None;
        Memory memory = _memories[node.Number];
        switch (message.Kind)
        {
            case MessageKind.PreVote or MessageKind.Vote:
                CheckVoteRequest(node, message, memory, node.Core!.Status);
                break;
            case MessageKind.PreVoteResponse:
                CheckPreVoteResponse(node, message, memory, node.Core!.Status);
                break;
            case MessageKind.Append or MessageKind.Heartbeat when message.Term == node.Seen.Term:
                (memory.HeardLeader, memory.HeardLeaderAt) = (message.From, memory.Ticks);
                break;
            case MessageKind.AppendResponse or MessageKind.HeartbeatResponse when message.Term == node.Seen.Term:
                memory.Hear(message.Term, (int)message.From.Value - 1);
                break;
        }
    }

    /// <summary>Called when a core sends a message, which may still have to wait for the disk.</summary>
    public void OnSend(CoreNode node, in Message message)
    {
        if (message.To == _asking)
        {
            _isAnswered = true;
            _isGranted |= message is { Kind: MessageKind.PreVoteResponse or MessageKind.VoteResponse, Reject: false };
        }

        if (message is { Kind: MessageKind.AppendResponse, Reject: true })
            Holds(message.Log.Index > node.Seen.Commit, "refusal", node, "rejects an Append that follows an entry which it has committed");
        CoreNode target = _nodes[(int)message.To.Value - 1];
        if (message.Kind == MessageKind.TimeoutNow && target.DurableHardState.Term <= message.Term)
            Holds(
                target.Durable.Last == node.Log.Last,
                "transfer",
                node,
                $"transfers leadership to {target}, whose log ends at {target.Durable.Last} instead of {node.Log.Last}");
    }

    /// <summary>Called after a tick of a node.</summary>
    public void Ticked(CoreNode node)
    {
        Memory memory = _memories[node.Number];
        memory.Ticks++;
        CoreConfig config = node.Config;
        CoreStatus status = node.Core!.Status;
        if (memory.MustNotLeadFrom is { } from && status.Role == RaftRole.Leader)
            Holds(
                memory.Ticks - Math.Max(from, memory.QuorumDueFrom) <= 2 * config.ElectionTicksMin,
                "distrust",
                node,
                "still leads, two election timeouts after it was forbidden to lead");
        if (!config.CheckQuorum || status.Role != RaftRole.Leader || memory.Ticks - memory.QuorumDueFrom <= 2 * config.ElectionTicksMin)
            return;
        long since = memory.Ticks - (2 * config.ElectionTicksMin);
        Holds(
            Majorities.Have(
                status.Configuration, voter => voter == node.Id || memory.HasHeard(status.HardState.Term, (int)voter.Value - 1, since)),
            "quorum", node, "still leads, although no quorum has answered it for two election timeouts");
    }

    /// <summary>Called after every step of a node.</summary>
    public void AfterStep(CoreNode node)
    {
        CoreStatus status = node.Core!.Status;
        if (status.Role != RaftRole.Leader)
            return;
        Memory memory = _memories[node.Number];
        ulong term = status.HardState.Term;
        Holds(status.Last.Term == term, "own entry", node, "leads without an entry of its own term");
        Holds(
            memory.MustNotLeadFrom is null || memory.LedTerm == term, "distrust", node, "becomes leader, although it is forbidden to lead");
        bool isNew = memory.LedTerm != term || !ReferenceEquals(memory.Configuration, status.Configuration);
        bool handsOver = status.TransferTarget != memory.TransferTarget && !status.TransferTarget.IsNone;
        if (isNew || handsOver)
            memory.QuorumDueFrom = memory.Ticks; // a new quorum, or a timer that was reset
        (memory.LedTerm, memory.Configuration, memory.TransferTarget) = (term, status.Configuration, status.TransferTarget);
    }

    /// <summary>Checks the answer to a request that a client sent to a leader during a leadership transfer.</summary>
    public static void RefusesDuringTransfer(CoreNode node, bool isRefused) =>
        Holds(isRefused, "transfer", node, "accepts a proposal or a read during a leadership transfer");

    private void CheckVoteRequest(CoreNode node, in Message message, Memory memory, in CoreStatus after)
    {
        HardState held = _before.HardState;
        bool hearsAnother = node.Config.CheckQuorum && _before.Role == RaftRole.Follower && !_before.Leader.IsNone
            && _before.Leader != message.From
            && memory.HeardLeader == _before.Leader && memory.Ticks - memory.HeardLeaderAt < node.Config.ElectionTicksMin;
        if (hearsAnother && message.Term > held.Term && !message.LeadershipTransfer)
            Holds(
                !_isGranted && (held.Term, held.Vote) == (after.HardState.Term, after.HardState.Vote),
                "stickiness",
                node,
                "supports another candidate while it hears its leader");
        if (message.Kind == MessageKind.PreVote && message.Term < held.Term)
            Holds(_isAnswered, "answer", node, "doesn't answer the pre-vote request of a node in an older term");
        if (message.Kind == MessageKind.Vote && message.Term < held.Term && !_before.Configuration.IsVoter(message.From))
            Holds(
                _isAnswered,
                "answer",
                node,
                "doesn't answer the vote request of a candidate in an older term, although it never requests that candidate's vote");
        if (message.Term > held.Term && _before.Role == RaftRole.Follower && _before.Leader == message.From)
            Holds(_isAnswered, "answer", node, "doesn't answer the vote request of the leader that it follows");
        bool owesVote = message.Kind == MessageKind.Vote && after.HardState.Term == message.Term && after.Role == RaftRole.Follower
            && after.Leader.IsNone
            && node.Config.AbstainTicks == 0 && after.Configuration.IsMember(message.From) && !IsBehind(message.Log, node.Log.Last);
        Holds(
            !owesVote || !after.HardState.Vote.IsNone,
            "vote",
            node,
            "refuses its vote, although it hasn't voted in the term, knows no leader, and the candidate's log is up to date");
    }

    private void CheckPreVoteResponse(CoreNode node, in Message message, Memory memory, in CoreStatus after)
    {
        if (_before.Role != RaftRole.PreCandidate)
            return;
        ulong asked = _before.HardState.Term + 1;
        if (!message.Reject && message.Term == asked)
            memory.PreVote(asked, message.From);
        if (after.Role is RaftRole.Follower or RaftRole.PreCandidate)
            return;
        Holds(
            Majorities.Have(_before.Configuration, voter => voter == node.Id || memory.HasPreVote(asked, voter)),
            "pre-vote", node, "campaigns without a quorum of pre-votes for the term");
    }

    private static bool IsBehind(LogPosition candidate, LogPosition own) =>
        candidate.Term != own.Term ? candidate.Term < own.Term : candidate.Index < own.Index;

    /// <summary>What the observer remembers of a node since its last start.</summary>
    private sealed class Memory(int nodes)
    {
        private readonly long[] _heardAt = new long[nodes];
        private readonly HashSet<RaftId> _preVotes = [];
        private ulong _heardTerm;
        private ulong _preVoteTerm;

        public long Ticks { get; set; }

        public RaftId HeardLeader { get; set; }

        public long HeardLeaderAt { get; set; }

        public ulong LedTerm { get; set; }

        public Configuration? Configuration { get; set; }

        public RaftId TransferTarget { get; set; }

        /// <summary>The tick from which on it must not lead; null if it may.</summary>
        public long? MustNotLeadFrom { get; set; }

        /// <summary>The tick from which on a leader must hear from its quorum.</summary>
        public long QuorumDueFrom { get; set; }

        public void Hear(ulong term, int node)
        {
            if (_heardTerm != term)
                Array.Fill(_heardAt, long.MinValue);
            _heardTerm = term;
            _heardAt[node] = Ticks;
        }

        public bool HasHeard(ulong term, int node, long since) => _heardTerm == term && _heardAt[node] >= since;

        public void PreVote(ulong term, RaftId voter)
        {
            if (_preVoteTerm != term)
                _preVotes.Clear();
            _preVoteTerm = term;
            _preVotes.Add(voter);
        }

        public bool HasPreVote(ulong term, RaftId voter) => _preVoteTerm == term && _preVotes.Contains(voter);
    }
}
