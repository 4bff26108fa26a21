using System.Runtime.InteropServices;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Sends the messages of a shard's cores, and holds back those that no call waits for.</summary>
/// <remarks>
/// Two kinds would double the messages under load: an Append that only tells the commit index, and a round of heartbeats to a member that
/// the last round didn't need. They wait for up to 2 ms, and are dropped if a newer message of their kind follows by then. A newer round
/// waits anew, but the member gets one every tick. Raft tolerates all this, because a network may delay and drop any message.
/// </remarks>
internal sealed class ShardOutbox(FrameAssembler frames, int tickMs)
{
    private const int HoldMsMax = 2;
    private readonly Dictionary<(GroupId Group, RaftId To, MessageKind Kind), Held> _held = [];

    /// <summary>When the held messages are sent, by the monotonic clock.</summary>
    public long DueMs
    {
        get
        {
            long dueMs = long.MaxValue;
            foreach (Held held in _held.Values)
                dueMs = Math.Min(dueMs, held.DueMs);
            return dueMs;
        }
    }

    /// <summary>Takes a message of a core.</summary>
    public void Add(in Message message, RaftCore core)
    {
        if (LaneIfHeld(message, core) is { } lane)
        {
            Hold(message, lane, core.Clock.MonotonicMs);
            return;
        }

        if (message.Kind is MessageKind.Append or MessageKind.Heartbeat)
            _held.Remove((message.Group, message.To, message.Kind));
        else if (_held.Remove((message.Group, message.To, MessageKind.Append), out Held commit))
            frames.Add(commit.Message, commit.Lane); // a follower's read, and a transfer of leadership, need the commit index at once
        frames.Add(message);
    }

    /// <summary>Sends the messages, and the held ones if they are due.</summary>
    public void Flush(long nowMs)
    {
        if (nowMs >= DueMs)
        {
            foreach (Held held in _held.Values)
                frames.Add(held.Message, held.Lane);
            _held.Clear();
        }

        frames.Flush();
    }

    /// <summary>A full or broken lane has lost frames: the cores go back to probing what arrived.</summary>
    public void ReportUnreachable(List<GroupReplica> groups)
    {
        for (int i = 0; i < frames.Unreachable.Count; i++)
        {
            foreach (GroupReplica group in groups)
                group.Parts.Core.ReportUnreachable(frames.Unreachable[i]);
        }

        frames.ForgetUnreachable();
    }

    private void Hold(in Message message, Lane lane, long nowMs)
    {
        ref Held held = ref CollectionsMarshal.GetValueRefOrAddDefault(_held, (message.Group, message.To, message.Kind), out bool isHeld);
        if (!isHeld)
            (held.DueMs, held.LatestMs) = (nowMs + HoldMsMax, nowMs + Math.Max(HoldMsMax, tickMs));
        else if (message.ReadRound > held.Message.ReadRound)
            held.DueMs = Math.Min(nowMs + HoldMsMax, held.LatestMs); // the last round has ended without this member
        (held.Message, held.Lane) = (message, lane);
    }

    private static Lane? LaneIfHeld(in Message message, RaftCore core)
    {
        if (!message.Entries.IsEmpty || core.ProgressOf(message.To) is not { } member)
            return null;
        return message.Kind switch
        {
            // If it overtook entries that are under way, the follower would reject it, and the leader would send them again.
            MessageKind.Append when member.State == ProgressState.Replicate =>
                member.Match < message.Log.Index ? Lane.Bulk : Lane.Control,
            MessageKind.Append when message.Log.Index >= member.Next => Lane.Bulk, // a repeated probe

            // The members that have answered the last round are a quorum.
            MessageKind.Heartbeat when core.IsConfirmingReads && member.ConfirmedRound + 1 < message.ReadRound => Lane.Control,
            _ => null,
        };
    }

    private record struct Held(Message Message, Lane Lane, long DueMs, long LatestMs);
}
