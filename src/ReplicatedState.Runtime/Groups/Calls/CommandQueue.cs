using System.Runtime.InteropServices;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Keeps commands out of a leader's log while it has enough to commit or to apply. Owned by the shard.</summary>
/// <remarks>
/// An entry is executed even if its caller has given up, and later commands, linearizable queries and leaders wait for it. Under a lasting
/// overload, the group would work only for such callers. A command that waits here can still be refused as not executed.
/// </remarks>
internal sealed class CommandQueue(
    NodeContext node,
    RaftCore core,
    ApplyLoop apply,
    CatchingUp catchingUp,
    CommitWindow window,
    VoterLag lag,
    AdmissionLimit admission,
    Completions completions)
{
    /// <summary>However slow the commands are, the next ones are replicated while one runs.</summary>
    private const int BacklogMin = 4;

    /// <summary>A command needs this many times its expected wait, because the speeds vary.</summary>
    private const double WaitMargin = 1.25;

    private const string NoRoomForResult = "Commands return large results faster than their clients receive them.";

    private readonly List<NodeRequest> _waiting = [];
    private readonly CallerPatience _patience = new();
    private long _bytes;
    private long _fullSinceMs;
    private long _fullUntilMs = long.MinValue;

    /// <summary>The number of waiting commands.</summary>
    public int Count => _waiting.Count;

    /// <summary>The average of all entries includes what the commands' own times don't: queries, and entries without a command.</summary>
    private long BacklogMax => Math.Max(BacklogMin, (long)(apply.Costs.BacklogUsMax / apply.EntryUs));

    private long Backlog => (long)(core.Status.Last.Index - core.Status.Applied);

    /// <summary>Whether commands have had to wait for an election timeout, without a break of that length.</summary>
    /// <remarks>After a pause or a slow command, it takes some commits to correct the estimates. So they count fully only then.</remarks>
    private bool IsLasting =>
        core.Clock.MonotonicMs < _fullUntilMs && core.Clock.MonotonicMs - _fullSinceMs >= node.Options.Raft.ElectionTimeoutMinMs;

    /// <summary>Names the stage at which most of the backlog waits, unless the machine has work anyway.</summary>
    private string Cause =>
        !catchingUp.HasCaughtUp && apply.Through > core.Status.Applied ? "The leader still applies its log after its start."
        : lag.SlowsMachine || window.AwaitsVoter ? "Commands arrive faster than the group can take them while a voter catches up."
        : window.AwaitsOthers ? "The commands of all instances arrive faster than the disks or the network can commit them."
        : Backlog == 0 ? "Too many commands have arrived at once."
        : !apply.IsOnWorker && 2 * (long)(core.Status.Last.Index - window.Committed) > Backlog
            ? "Commands arrive faster than the disks or the network can commit them."
            : "Commands arrive faster than the machine applies them.";

    /// <summary>Replaces the commands that have arrived with those whose turn it is.</summary>
    public void Exchange(List<NodeRequest> commands)
    {
        ReadOnlySpan<NodeRequest> arrived = CollectionsMarshal.AsSpan(commands);
        (long backlog, long backlogMax, bool isLasting) = (Backlog, BacklogMax, IsLasting);
        (int wanted, long wantedBytes) = (_waiting.Count + arrived.Length, _bytes + CommitWindow.SizeOf(arrived));
        (long room, long roomBytes) = (backlogMax - backlog, window.RoomFor(wantedBytes));
        double roomUs = apply.Costs.RoomUs;

        // A few at a time would take a sync each.
        room = room < Math.Min(backlogMax / 8, wanted) ? 0 : Math.Min(room, lag.Room);
        if (!isLasting && _waiting.Count == 0 && wanted <= room && wantedBytes <= roomBytes && apply.Costs.UsOf(arrived) < roomUs
            && !apply.Costs.HasLargeResult(arrived))
            return;

        _waiting.EnsureCapacity(wanted); // a failure in the loop would leave calls in both lists
        (int passed, double waitMs) = (0, isLasting ? WaitMs(0, apply.Costs.BacklogUs) : 0);
        for (int at = 0; at < commands.Count; at++)
        {
            // Sessions don't run the machine. Many commands may wait for an opening, and nobody repeats a refused closing.
            // An empty log takes even a late command, because only its entry can correct a wrong estimate.
            NodeRequest command = commands[at];
            bool hasRoom = _waiting.Count < room && _bytes < roomBytes;
            if (command.Kind != RequestKind.Command)
                commands[passed++] = command;
            else if ((backlog > 0 && IsLate(command, backlog, waitMs)) || !(hasRoom || Fits(command)))
                Refuse(command);
            else
                Add(command);
        }

        commands.RemoveRange(passed, commands.Count - passed);
        ReleaseNext(room, roomBytes, roomUs, commands);
        if (_waiting.Count > 0)
            NoteFull();
    }

    /// <summary>The core has accepted a batch of calls.</summary>
    public void OnAppended(ulong firstIndex, ReadOnlySpan<NodeRequest> calls)
    {
        long bytes = CommitWindow.SizeOf(calls);
        lag.OnAppended(calls.Length, bytes);
        window.OnAppended(firstIndex + (ulong)calls.Length - 1, bytes);
        apply.Costs.OnAppended(firstIndex, calls);
    }

    /// <summary>Puts all waiting commands in front of those that have arrived.</summary>
    public void ReleaseAll(List<NodeRequest> commands) => Release(from: 0, _waiting.Count, commands);

    /// <summary>The same if this node doesn't lead, hands its leadership over, or ends the group.</summary>
    public void StepDown(List<NodeRequest> commands)
    {
        ReleaseAll(commands);
        apply.Costs.ForgetBacklog();
    }

    /// <summary>Refuses the commands that were cancelled, or that wouldn't be applied before their deadlines.</summary>
    public void RefuseLate()
    {
        (long nowUs, bool isLasting, int kept) = (node.Clock.MonotonicUs, IsLasting, 0);
        (long ahead, long bytesAhead, double usAhead) = (Backlog, 0, apply.Costs.BacklogUs);
        for (int at = 0; at < _waiting.Count; at++)
        {
            NodeRequest command = _waiting[at];
            (long bytes, double us) = (bytesAhead + CommitWindow.SizeOf(command), usAhead + apply.Costs.UsOf(command));
            bool isCancelled = command.IsAbandoned;
            if (!isCancelled && !IsLate(command, ahead, isLasting ? WaitMs(bytes, us) : 0))
            {
                _waiting[kept++] = command;
                if (isLasting && _patience.IsPatient(command, nowUs))
                    (ahead, bytesAhead, usAhead) = (ahead + 1, bytes, us);
                continue;
            }

            CountBytes(-CommitWindow.SizeOf(command));
            if (isCancelled)
                RefuseCancelled(command, nowUs);
            else
                Refuse(command);
        }

        _waiting.RemoveRange(kept, _waiting.Count - kept);
    }

    /// <summary>Frees the room that a burst has left.</summary>
    public void TrimExcess()
    {
        if (_waiting.Capacity > BurstEnd.KeptItems)
            _waiting.TrimExcess();
    }

    /// <summary>A queue may take half of the room that all queues have left, so the flooded ones leave some for another.</summary>
    private bool Fits(NodeRequest command)
    {
        // Large commands leave a quarter of the node's limit to arriving ones. Small ones get more, so that large ones don't shut them out.
        double nodeBytesMax = node.Options.PendingBytesMax * (command.Payload.Length > AdmissionLimit.SmallBytesMax ? 0.75 : 1.5);
        return _bytes == 0 || _bytes + CommitWindow.SizeOf(command) <= (nodeBytesMax - admission.QueuedBytes) / 2;
    }

    private void Add(NodeRequest command)
    {
        _waiting.Add(command);
        CountBytes(CommitWindow.SizeOf(command));
    }

    private void CountBytes(long bytes)
    {
        if (bytes == 0)
            return; // as in every turn of a follower
        _bytes += bytes;
        admission.AddQueued(bytes);
    }

    private void ReleaseNext(long room, long roomBytes, double roomUs, List<NodeRequest> commands)
    {
        (long nowUs, long backlog, int oldest, int newest) = (node.Clock.MonotonicUs, Backlog, 0, _waiting.Count);
        long roomForResults = node.Options.ResultBacklogBytesMax - apply.Costs.BacklogResultBytes;
        HashSet<NodeRequest>? withoutRoom = null;
        while (oldest < newest && room > 0 && (roomUs > 0 || backlog < BacklogMin))
        {
            if (roomBytes <= 0)
            {
                window.AwaitRoom();
                break;
            }

            bool isPatient = _patience.IsPatient(_waiting[oldest], nowUs);
            NodeRequest next = _waiting[isPatient ? oldest : newest - 1];
            int resultBytes = apply.Costs.ResultBytesOf(next);
            if (resultBytes > 0 && roomForResults <= 0 && backlog > 0)
                break;
            (oldest, newest) = isPatient ? (oldest + 1, newest) : (oldest, newest - 1);

            // If it waited for its caller, a slow client would hold up the commands of all others.
            if (resultBytes > 0 && !next.HasRoomForLargeResult)
            {
                (withoutRoom ??= []).Add(next);
                continue;
            }

            (room, backlog, roomForResults) = (room - 1, backlog + 1, roomForResults - resultBytes);
            (roomBytes, roomUs) = (roomBytes - CommitWindow.SizeOf(next), roomUs - apply.Costs.UsOf(next));
        }

        Release(from: newest, _waiting.Count - newest, commands);
        Release(from: 0, oldest, commands);
        if (withoutRoom is not null)
            RefuseForResults(withoutRoom, commands);
    }

    private void RefuseForResults(HashSet<NodeRequest> refused, List<NodeRequest> released)
    {
        released.RemoveAll(refused.Contains);
        foreach (NodeRequest command in refused)
            Shed(command, NoRoomForResult);
    }

    private void Release(int from, int count, List<NodeRequest> commands)
    {
        ReadOnlySpan<NodeRequest> released = CollectionsMarshal.AsSpan(_waiting).Slice(from, count);
        commands.InsertRange(0, released);
        CountBytes(-CommitWindow.SizeOf(released));
        _waiting.RemoveRange(from, count);
    }

    /// <summary>The time until the log and some more bytes are committed, or some work is applied, whichever is longer.</summary>
    private double WaitMs(long moreBytes, double applyUs) => Math.Max(window.MsUntilCommitted(moreBytes), applyUs / 1000);

    /// <summary>Whether a command would miss its deadline after some average entries, or after a wait.</summary>
    private bool IsLate(NodeRequest command, long commands, double waitMs) =>
        core.Clock.MonotonicMs + (WaitMargin * Math.Max((commands + 1) * apply.EntryUs / 1000, waitMs)) >= command.DeadlineMs;

    private void NoteFull()
    {
        long nowMs = core.Clock.MonotonicMs;
        if (nowMs >= _fullUntilMs)
            _fullSinceMs = nowMs;
        _fullUntilMs = nowMs + node.Options.Raft.ElectionTimeoutMinMs;
    }

    private void RefuseCancelled(NodeRequest command, long nowUs)
    {
        _patience.OnCancelled(command, nowUs);
        if (IsLasting)
            completions.WarnOfOverload(Cause);
        completions.Refuse(command, ReplyStatus.DeadlineExceeded, "The caller cancelled the command while it waited.");
    }

    private void Refuse(NodeRequest command)
    {
        NoteFull();
        Shed(command, Cause);
    }

    private void Shed(NodeRequest command, string why) =>
        completions.Shed(command, why, node.Options.Raft.CheckQuorum ? ReplyCodes.LeaderBusy : null);
}
