using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Encodings;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Two binaries with the same machine version but different encodings build different states from the same log, for example when a field
/// was added to a record without a new version. The node that got its binary last reports the difference and doesn't run the machine. It
/// votes and stores, so the others continue.
/// </summary>
internal sealed class EncodingAgreement(
    NodeContext node,
    ClusterGroup group,
    ClusterView view,
    RaftCore core,
    GroupMachineSlot machine,
    StateMachineManifest? manifest,
    PeerRegistry peers,
    Handshake handshake,
    EncodingNews news)
{
    private MachineVersion _own;
    private (int Heard, RaftId Leader, Configuration? Members, ulong Connected) _judgedBy;
    private long _patienceMs;
    private bool _awaitsOthers;

    /// <summary>How another member's binary encodes the machine differently, as a message; null if all known members agree.</summary>
    public string? Difference { get; private set; }

    /// <summary>
    /// A binary that is new to the data applies nothing until it knows that the other members' encodings agree. Machines without an
    /// encoding hash are never held back.
    /// </summary>
    public void Begin()
    {
        if (manifest is not { EncodingHash: not 0 })
            return;
        uint oldest = view.State.Groups.Values.Where(other => other.Machine == group.Machine).Append(group).Min(static one => one.Id.Value);
        if (handshake.Encodings.ForgetRetired(manifest.Name, oldest))
            news.Tell();
        if (handshake.Encodings.WhyMisread(manifest) is { } misread)
        {
            // No other member can change this result, so none is asked.
            string sentence = $"Group {group.Id} ('{group.Name}') doesn't run on '{node.Options.Name}', "
                + $"because this binary would read its data wrong: {ApplicationText.Shorten(misread)}. The node votes and stores. "
                + "Put the members back in their places and restart. A new order needs a type of another name.";
            machine.Differ(sentence);
            node.Log.EncodingDiffers(sentence);
            return;
        }

        _own = handshake.Describe(manifest);
        machine.Hold(!_own.IsEstablished);
    }

    /// <summary>
    /// Compares this binary's encoding with those of the members that have been heard. Does nothing if nothing has changed.
    /// </summary>
    public void Compare()
    {
        if (_own.EncodingHash == 0)
            return;
        CoreStatus status = core.Status;
        Configuration members = status.Configuration;
        long nowMs = core.Clock.MonotonicMs;
        (int, RaftId Leader, Configuration, ulong) by = (handshake.Heard.Changes, status.Leader, members, ConnectedVoters(members));
        if (by.Leader != _judgedBy.Leader)
            _patienceMs = nowMs + (3L * node.Options.Raft.ElectionTimeoutMaxMs);
        if (by == _judgedBy && !(_awaitsOthers && nowMs >= _patienceMs))
            return;
        _judgedBy = by;
        bool isVoter = members.IsVoter(node.Identity.RaftId);
        int heard = isVoter ? 1 : 0;
        var others = new List<EncodingWitness>();
        foreach (Greeting member in handshake.Heard.Latest)
        {
            if (member.Node == node.Identity.RaftId || !members.IsVoter(member.Node))
                continue;
            heard++;
            MachineVersion theirs = member.Machines.FirstOrDefault(theirs => theirs.Name == _own.Name);
            if (theirs.Version == _own.Version && theirs.EncodingHash != 0)
                others.Add(new EncodingWitness(member.Node, theirs, peers.Find(member.Node) is { IsConnected: true }));
        }

        // The message names the first one: members that run the machine come before members that have halted too.
        List<(RaftId Node, MachineVersion Machine)> differing =
            [.. others
                .Where(other => other.Machine.EncodingHash != _own.EncodingHash)
                .OrderByDescending(static other => other.Machine.IsEstablished)
                .Select(static other => (other.Node, other.Machine))];
        EncodingJudgement judgement = EncodingRule.Judge(_own, others, members.Voters.Length, status.Leader, isVoter);

        // A member that wasn't heard yet may run the machine with another encoding, so this replica waits for it. A leader that is halted
        // for that reason transfers leadership to the member meanwhile.
        _awaitsOthers = judgement == EncodingJudgement.Runs && !_own.IsEstablished && heard < members.Voters.Length && nowMs < _patienceMs;
        if (judgement == EncodingJudgement.Halts)
            Halt(differing[0]);
        else if (judgement == EncodingJudgement.Runs && !_awaitsOthers)
            Run(differing);
    }

    /// <summary>One bit for each voter, in their order: set if the voter is connected.</summary>
    private ulong ConnectedVoters(Configuration members)
    {
        ulong connected = 0;
        foreach (RaftId voter in members.Voters)
            connected = (connected << 1) | (peers.Find(voter) is { IsConnected: true } ? 1UL : 0);
        return connected;
    }

    private void Halt((RaftId Node, MachineVersion Machine) other)
    {
        string name = view.NameOf(other.Node);
        string sentence = $"Group {group.Id} ('{group.Name}') doesn't run on '{node.Options.Name}', "
            + $"because the binary differs from that of '{name}' although both have version {_own.Version} of the machine '{_own.Name}': "
            + $"{ApplicationText.Shorten(EncodingDifference.Describe(_own, other.Machine, name))}. "
            + "The node votes and stores, and the others go on. Install the binary that they have and restart; "
            + "or leave released types as they are, and add new ones with Since in a new machine version (docs/upgrades.md).";
        if (sentence == machine.Difference)
            return;
        if (_own.IsEstablished)
        {
            // This node must not vouch for its encoding again, least of all after a restart in which it is heard first.
            _own = _own with { IsEstablished = false };
            handshake.Encodings.Forget(_own.Name);
            news.Tell();
        }

        machine.Differ(sentence);
        Difference = sentence;
        node.Log.EncodingDiffers(sentence);
    }

    private void Run(List<(RaftId Node, MachineVersion Machine)> differing)
    {
        if (!_own.IsEstablished || handshake.Encodings.NewestGroupOf(_own.Name) < group.Id.Value)
        {
            _own = _own with { IsEstablished = true };
            handshake.Encodings.Learn(manifest!, group.Id);
            news.Tell();
        }

        machine.Differ(null);
        machine.Hold(false);
        string? sentence = null;
        if (differing.Count > 0)
        {
            string name = view.NameOf(differing[0].Node);
            sentence = $"The binary of '{name}' differs from that of '{node.Options.Name}' although both have version {_own.Version} of "
                + $"the machine '{_own.Name}': {ApplicationText.Shorten(EncodingDifference.Describe(_own, differing[0].Machine, name))}. "
                + $"The group '{group.Name}' goes on here, and not there until both have the same.";
        }

        if (sentence == Difference)
            return;
        Difference = sentence;
        if (sentence is not null)
            node.Log.EncodingDiffers(sentence);
    }
}
