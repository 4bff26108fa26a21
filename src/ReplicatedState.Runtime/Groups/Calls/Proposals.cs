using System.Runtime.InteropServices;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Space;
using ReplicatedState.Runtime.Telemetry;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Proposes admitted calls and the node's own entries. All calls that arrive for the group within a turn are appended together.
/// </summary>
internal sealed class Proposals(
    NodeContext node,
    RaftCore core,
    GroupMachineSlot machine,
    DiskSpace space,
    MemberReports reports,
    MemoryBudget memory,
    CommandChecks checks,
    PayloadWriter payloads,
    CommandQueue queue,
    CommitWindow window,
    ProposalWaiters waiters,
    Completions completions,
    EntryTelemetry telemetry)
{
    private const long BatchBytesMax = 1024 * 1024;
    private readonly List<NodeRequest> _arrived = [];
    private readonly List<(EntryKind Kind, byte[] Payload)> _own = [];
    private readonly TransferPause _pause = new(node, core, completions);
    private ProposalData[] _batch = [];
    private long _unknownAtMs = long.MaxValue;

    /// <summary>True while entries of the node itself wait for the end of the turn.</summary>
    public bool HasOwn => _own.Count > 0;

    /// <summary>Whether calls wait for the end of a transfer of leadership, as of the last <see cref="Propose"/>.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>Takes an admitted call that changes the state.</summary>
    public void Take(NodeRequest request)
    {
        _pause.Add(request.Payload.Length);
        if (core.Role == RaftRole.Leader && waiters.TryJoin(request, core.Status.HardState.Term))
            request.ReleasePayload();
        else if (checks.LackOfRoom(request) is { } lack)
            completions.Refuse(request, ReplyStatus.Overloaded, lack);
        else
            _arrived.Add(request);
    }

    /// <summary>Proposes an entry of the node itself, for which no call waits. It is dropped unless this node leads.</summary>
    public void TakeOwn(EntryKind kind, byte[] payload) => _own.Add((kind, payload));

    /// <summary>Passes everything that has arrived to the core, or refuses it.</summary>
    public void Propose()
    {
        ProposeOwn();
        window.Update();
        bool leads = core.Role == RaftRole.Leader;
        bool stays = leads && core.Status.TransferTarget.IsNone;
        if (!stays)
            queue.StepDown(_arrived);
        IsPaused = _pause.Holds(_arrived.Count);
        if (IsPaused || _arrived.Count + queue.Count == 0)
            return;
        if (leads && node.IsLeaving)
        {
            // No successor has taken over, and the node may stop before it learns the outcome.
            Refuse(ReplyStatus.NodeStopped, node.StopSentence);
            return;
        }

        if (leads && (space.Refusal ?? reports.LackOfSpace ?? memory.Refusal) is { } lack)
        {
            Refuse(ReplyStatus.Overloaded, lack);
            return;
        }

        if (leads && machine.HaltReason is { } reason)
        {
            // A client gives up on a halted machine, but the successor can take its call.
            Refuse(core.Status.TransferTarget.IsNone ? ReplyStatus.MachineHalted : ReplyStatus.NoLeader, reason);
            return;
        }

        if (stays)
            queue.Exchange(_arrived);
        if (leads && _arrived.Count > 0)
        {
            checks.RefuseCommandsAhead(_arrived);
            checks.RefuseLongCommands(_arrived);
        }

        int from = 0;
        try
        {
            for (int count; from < _arrived.Count; from += count)
            {
                (count, long bytes) = BatchAt(from);
                if (core.RefusalOfBatch(bytes) is { } refusal)
                    RefuseBatch(from, count, refusal); // before it is copied: an overloaded leader refuses each command many times
                else
                    ProposeBatch(from, count);
            }
        }
        finally
        {
            _arrived.RemoveRange(0, from); // if a later batch fails, the stopping node must not end these calls twice
        }
    }

    /// <summary>Refuses the calls that weren't proposed yet, and leaves the group's room to the others, because it ends.</summary>
    public void Abandon(string why)
    {
        queue.StepDown(_arrived);
        Refuse(ReplyStatus.NodeStopped, why);
        window.Clear();
    }

    /// <summary>Frees the room that a burst has left.</summary>
    public void TrimExcess()
    {
        if (_arrived.Capacity > BurstEnd.KeptItems)
            _arrived.TrimExcess();
        queue.TrimExcess();
        window.TrimExcess();
        waiters.TrimExcess();
    }

    /// <summary>
    /// The role or the leader has changed. A call that waits on a former leader is completed by what is applied later, but it waits no
    /// longer than an election takes.
    /// </summary>
    public void OnLeaderChanged(bool leads, long nowMs)
    {
        if (leads)
        {
            // Without further commands, nothing would ever be applied beyond the end of the log.
            waiters.EndFrom(core.Status.Last.Index + 1);
            _unknownAtMs = long.MaxValue;
        }
        else if (waiters.Count > 0 && _unknownAtMs == long.MaxValue)
        {
            _unknownAtMs = nowMs + node.Options.Raft.ElectionTimeoutMaxMs;
        }
    }

    /// <summary>Ends the calls that have waited too long for a leader or for their entry.</summary>
    public void Expire(long nowMs)
    {
        for (int at = _arrived.Count - 1; at >= 0; at--)
        {
            if (_arrived[at] is var late && late.DeadlineMs > nowMs)
                continue;
            _arrived.RemoveAt(at);
            completions.Refuse(late, ReplyStatus.DeadlineExceeded, "The deadline passed while leadership was being handed over.");
        }

        queue.RefuseLate();
        waiters.ExpireAt(nowMs);
        if (nowMs < _unknownAtMs)
            return;
        _unknownAtMs = long.MaxValue;
        waiters.Abandon("Leadership was lost before the command was committed; whether it will be executed is not known.");
    }

    private void Refuse(ReplyStatus status, string why)
    {
        queue.ReleaseAll(_arrived);
        foreach (NodeRequest request in _arrived)
            completions.Refuse(request, status, why);
        _arrived.Clear();
    }

    /// <summary>The core takes or refuses a batch as a whole. So a large command goes alone, and small ones still get in.</summary>
    private (int Count, long Bytes) BatchAt(int from)
    {
        int countMax = Math.Min(node.Options.Raft.ReplicationBatchSize, _arrived.Count - from);
        int count = 1;
        long bytes = _arrived[from].Payload.Length;
        while (count < countMax && bytes + _arrived[from + count].Payload.Length <= BatchBytesMax)
            bytes += _arrived[from + count++].Payload.Length;
        return (count, bytes);
    }

    private void ProposeBatch(int from, int count)
    {
        waiters.MakeRoomFor(count);
        if (_batch.Length < count)
            _batch = new ProposalData[Math.Max(count, node.Options.Raft.ReplicationBatchSize)];
        for (int i = 0; i < count; i++)
            _batch[i] = CallEntries.Encode(_arrived[from + i], payloads);
        ProposeResult result = core.Propose(_batch.AsSpan(0, count));

        // If the core accepted the entries, it holds references of its own.
        foreach (ref readonly ProposalData proposal in _batch.AsSpan(0, count))
            proposal.Payload.Release();
        Array.Clear(_batch, 0, count);
        if (result.Outcome != ProposeOutcome.Accepted)
        {
            RefuseBatch(from, count, result);
            return;
        }

        Span<NodeRequest> calls = CollectionsMarshal.AsSpan(_arrived).Slice(from, count);
        telemetry.OnAppended(result.FirstIndex, calls);
        queue.OnAppended(result.FirstIndex, calls);
        for (int i = 0; i < count; i++)
        {
            _arrived[from + i].ReleasePayload();
            waiters.Add(result.FirstIndex + (ulong)i, result.Term, _arrived[from + i]);
        }
    }

    private void RefuseBatch(int from, int count, in ProposeResult refusal)
    {
        foreach (NodeRequest request in CollectionsMarshal.AsSpan(_arrived).Slice(from, count))
        {
            if (refusal.Outcome == ProposeOutcome.NotLeader)
                completions.NotLeader(request);
            else if (refusal.Reason == BusyReason.LeadershipTransfer)
                completions.Refuse(request, ReplyStatus.Overloaded, "Leadership is being handed over.");
            else
                completions.Shed(request, Describe(refusal.Reason), node.Options.Raft.CheckQuorum ? ReplyCodes.LeaderBusy : null);
        }
    }

    private void ProposeOwn()
    {
        foreach ((EntryKind kind, byte[] payload) in _own)
        {
            // If the entry is dropped here, the leader proposes it again as long as it is missing. Such copies must not fill the disk.
            if (machine.HaltReason is null && (kind != EntryKind.Command || reports.LackOfSpace is null))
                core.Propose([new ProposalData(kind, Payload.Of(payload))]);
        }

        _own.Clear();
    }

    private static string Describe(BusyReason reason) => reason switch
    {
        BusyReason.UncommittedBytes => "Too many commands are waiting to be replicated.",
        BusyReason.UnappliedBytes => "Too many commands are waiting to be applied.",
        _ => "The leader takes no commands at the moment.",
    };
}
