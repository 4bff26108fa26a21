using System.Runtime.InteropServices;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Keeps commands out of a leader's log while its machine has enough to apply. Owned by the shard.</summary>
/// <remarks>
/// An entry is executed even if its caller has given up, and later commands, linearizable queries and leaders wait for it. Under a lasting
/// overload, the machine would work only for such callers. A command that waits here can still be refused as not executed.
/// </remarks>
internal sealed class CommandQueue(NodeContext node, RaftCore core, CallCost cost, Completions completions)
{
    /// <summary>However slow the commands are, the next ones are replicated while one runs.</summary>
    private const int BacklogMin = 4;

    /// <summary>A command needs this many times its expected wait, because the machine's speed varies.</summary>
    private const double WaitMargin = 1.25;

    private const long NewestFirstMs = 1000;
    private const string Slow = "Commands arrive faster than they are replicated and applied";
    private const string Late = $"{Slow}, and this one's turn wouldn't come in time.";
    private readonly List<NodeRequest> _waiting = [];
    private long _bytes;
    private long _waitingSinceMs;
    private long _newestFirstUntilMs = long.MinValue;

    /// <summary>The number of waiting commands.</summary>
    public int Count => _waiting.Count;

    /// <summary>Half an election timeout is far more than a commit takes, so the machine doesn't run out of entries.</summary>
    private long BacklogMax => Math.Max(BacklogMin, cost.CallsWithin(node.Options.Raft.ElectionTimeoutMinMs * 1000L / 2));

    private long Backlog => (long)(core.Status.Last.Index - core.Status.Applied);

    /// <summary>Leaves room for the large commands of other groups, which share the node's limit.</summary>
    private long BytesMax => node.Options.PendingBytesMax / 4;

    /// <summary>Replaces the commands that have arrived with those whose turn it is.</summary>
    public void Exchange(List<NodeRequest> commands)
    {
        (long backlog, long backlogMax) = (Backlog, BacklogMax);
        long room = backlogMax - backlog;
        int wanted = _waiting.Count + commands.Count;
        if (_waiting.Count == 0 && wanted <= room)
            return;
        if (_waiting.Count == 0)
            _waitingSinceMs = core.Clock.MonotonicMs;

        // A few at a time would take a sync each.
        if (room < Math.Min(backlogMax / 8, wanted))
            room = 0;
        _waiting.EnsureCapacity(wanted); // a failure in the loop would leave calls in both lists
        int passed = 0;
        for (int at = 0; at < commands.Count; at++)
        {
            // Sessions don't run the machine. Many commands may wait for an opening, and nobody repeats a refused closing.
            NodeRequest command = commands[at];
            if (command.Kind != RequestKind.Command)
                commands[passed++] = command;
            else
                AddOrRefuse(command, backlog, hasRoom: _waiting.Count < room);
        }

        commands.RemoveRange(passed, commands.Count - passed);
        int count = (int)Math.Min(room, _waiting.Count);
        Release(from: core.Clock.MonotonicMs < _newestFirstUntilMs ? _waiting.Count - count : 0, count, commands);
    }

    /// <summary>Puts all waiting commands in front of those that have arrived.</summary>
    public void ReleaseAll(List<NodeRequest> commands) => Release(from: 0, _waiting.Count, commands);

    /// <summary>Refuses the commands that were cancelled, or that the machine wouldn't reach before their deadlines.</summary>
    public void RefuseLate()
    {
        // After a pause or a slow command, it takes some commits to correct the estimate of the machine's speed.
        bool isLasting = core.Clock.MonotonicMs - _waitingSinceMs >= node.Options.Raft.ElectionTimeoutMinMs;
        (long backlog, int kept) = (Backlog, 0);
        for (int at = 0; at < _waiting.Count; at++)
        {
            NodeRequest command = _waiting[at];
            bool isCancelled = command.IsAbandoned;
            if (!isCancelled && !IsLate(command, ahead: backlog + (isLasting ? kept : 0)))
            {
                _waiting[kept++] = command;
                continue;
            }

            _bytes -= command.Payload.Length;
            if (isCancelled)
                RefuseCancelled(command);
            else
                Refuse(command, Late);
        }

        _waiting.RemoveRange(kept, _waiting.Count - kept);
    }

    /// <summary>Frees the room that a burst has left.</summary>
    public void TrimExcess()
    {
        if (_waiting.Capacity > BurstEnd.KeptItems)
            _waiting.TrimExcess();
    }

    private void AddOrRefuse(NodeRequest command, long backlog, bool hasRoom)
    {
        if (IsLate(command, ahead: backlog))
        {
            Refuse(command, Late);
        }
        else if (!hasRoom && _bytes > 0 && _bytes + command.Payload.Length > BytesMax)
        {
            Refuse(command, $"{Slow}, and too many bytes of them wait.");
        }
        else
        {
            _waiting.Add(command);
            _bytes += command.Payload.Length;
        }
    }

    private void Release(int from, int count, List<NodeRequest> commands)
    {
        ReadOnlySpan<NodeRequest> released = CollectionsMarshal.AsSpan(_waiting).Slice(from, count);
        commands.InsertRange(0, released);
        foreach (NodeRequest command in released)
            _bytes -= command.Payload.Length;
        _waiting.RemoveRange(from, count);
    }

    private bool IsLate(NodeRequest command, long ahead) =>
        core.Clock.MonotonicMs + (WaitMargin * (ahead + 1) * cost.AverageUs / 1000) >= command.DeadlineMs;

    /// <summary>Callers give up before their deadlines. The oldest commands would be cancelled just after entering the log.</summary>
    private void RefuseCancelled(NodeRequest command)
    {
        _newestFirstUntilMs = core.Clock.MonotonicMs + NewestFirstMs;
        completions.Refuse(command, ReplyStatus.DeadlineExceeded, "The caller cancelled the command while it waited.");
    }

    private void Refuse(NodeRequest command, string why) =>
        completions.Refuse(command, ReplyStatus.Overloaded, why, node.Options.Raft.CheckQuorum ? ReplyCodes.LeaderBusy : null);
}
