using MessagePack;
using ReplicatedState.Consensus;
using ReplicatedState.Events;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Watches: a call that asks for events from a position on is answered as soon as there is one. Events are replicated and have the same
/// positions on every node, so any node can answer.
/// </summary>
internal sealed class Watches(
    NodeContext node,
    ClusterGroup group,
    GroupMachineSlot machine,
    CatchingUp catchingUp,
    PendingWatches pending,
    PendingReads reads,
    Completions completions)
{
    /// <summary>How long a watch waits before it gets an empty reply; half of the call's remaining time, if that is less.</summary>
    private const int WaitMsMax = 10_000;

    private readonly List<NodeRequest> _taken = [];
    private Func<NodeRequest, int>? _answer;
    private bool _wasBusy;

    /// <summary>Whether a query on another thread has kept watches from their events. Its end wakes nobody.</summary>
    public bool AreHeldUp => _wasBusy && !machine.IsLent;

    /// <summary>Answers a watch if its events exist already, or refuses it. False if the shard has to handle it. Any thread.</summary>
    public bool TryAnswerAtOnce(NodeRequest call)
    {
        EventRequest watch;
        try
        {
            watch = EventRequest.Read(call.Payload.Memory);
        }
        catch (InvalidCommandException invalid)
        {
            completions.Refuse(call, ReplyStatus.InvalidCommand, invalid.Message);
            return true;
        }

        if (FlawOf(watch.From) is { } flaw)
        {
            completions.Refuse(call, ReplyStatus.InvalidConsistency, flaw);
            return true;
        }

        return !watch.From.IsNow && TryAnswer(call, watch);
    }

    /// <summary>Takes an admitted watch that has no event yet, or whose machine is busy.</summary>
    public void Take(NodeRequest call, long nowMs)
    {
        EventRequest watch = EventRequest.Read(call.Payload.Memory);
        if (watch.From.IsNow)
            reads.Add(call, ReadMode.Linearizable); // now is what a linearizable query would see
        else if (!TryAnswer(call, watch))
            pending.Add(call, watch.EventId, nowMs + WaitMsOf(call, nowMs));
    }

    /// <summary>Answers the watches whose events have been emitted. Does nothing while the machine is lent or busy.</summary>
    public void AnswerReady()
    {
        _wasBusy = false;
        if (machine.Machine is not { } current || !pending.HasNews(current))
            return;
        using MachineHold hold = machine.TryHold();
        _wasBusy = hold.IsBusy;
        if (!hold.IsBusy)
            pending.AnswerReady(current, _answer ??= Answer);
    }

    /// <summary>
    /// Ends watches that have waited long, with an empty reply. A linearizable read comes first, to show that this node isn't cut off from
    /// the leader.
    /// </summary>
    public void Expire(long nowMs)
    {
        pending.TakeDue(nowMs, _taken);
        foreach (NodeRequest call in _taken)
            reads.Add(call, ReadMode.Linearizable);
        _taken.Clear();
    }

    /// <summary>Whether a watch only asks where now is. A backup or a migration's trial also waits for this node's own state.</summary>
    public static bool NeedsOnlyIndex(NodeRequest call) => !call.IsBoundToReplica && EventRequest.Read(call.Payload.Memory).From.IsNow;

    /// <summary>
    /// Gives such a watch its position on a node that is far behind. If it timed out instead, its next attempt would get a later position,
    /// and miss the events in between.
    /// </summary>
    public void BeginAfter(NodeRequest call, ulong committed)
    {
        using FrameBuffer body = FrameBuffer.Rent();
        var writer = new MessagePackWriter(body);
        EventLog.WritePageHeader(ref writer, events: 0, new EventOffset(committed + 1, 0));
        writer.Flush();
        completions.Complete(call, new NodeReply { Status = ReplyStatus.Ok, Body = body.Written.Span, Index = committed });
    }

    /// <summary>Answers a watch with the events that there are, or with none, and returns the size of the reply. Any thread.</summary>
    public int Answer(NodeRequest call)
    {
        EventRequest watch = EventRequest.Read(call.Payload.Memory);
        if (!watch.From.IsNow)
            watch = watch with { From = new EventPosition(watch.From.Group, watch.From.Epoch, call.WatchedTo) };
        return Answer(call, watch, evenWithNothing: true)!.Value;
    }

    /// <summary>A client behind a load balancer stays with a node that applies nothing, and each page would wait anew.</summary>
    private long WaitMsOf(NodeRequest call, long nowMs) =>
        call.IsThroughGateway && catchingUp.StalledMs >= node.Options.Raft.ElectionTimeoutMaxMs
            ? 0
            : Math.Min(WaitMsMax, (call.DeadlineMs - nowMs) / 2);

    /// <summary>Neither the shard nor a stream's reader may wait for a busy machine.</summary>
    private bool TryAnswer(NodeRequest call, in EventRequest watch)
    {
        call.WatchedTo = watch.From.Offset;
        using MachineHold hold = machine.TryHold();
        return !hold.IsBusy && Answer(call, watch, evenWithNothing: false) is not null;
    }

    private int? Answer(NodeRequest call, in EventRequest watch, bool evenWithNothing)
    {
        using FrameBuffer body = FrameBuffer.Rent();
        ReplyStatus status = machine.ReadEvents(
            watch, call.ReplySizeMax, body, out string? message, out EventPosition oldest, out ulong applied, out bool isEmpty);
        if (status == ReplyStatus.Ok && isEmpty && !evenWithNothing)
        {
            // The machine may drop the events of other types before the next look.
            if (call.WatchedTo.Index <= applied)
                call.WatchedTo = new EventOffset(applied + 1, 0);
            return null;
        }

        // An empty reply follows a linearizable read, so every position that this group has given is reached.
        if (status == ReplyStatus.Ok && watch.From.Group != 0 && watch.From.Index > applied + 1)
        {
            completions.Refuse(
                call,
                ReplyStatus.InvalidConsistency,
                $"The position {watch.From} is beyond what group {group.Id} has committed ({applied}): it is another cluster's, or the "
                + "cluster was restored from an older state. Read the state anew, and watch from there.");
            return 0;
        }

        completions.Complete(call, new NodeReply
        {
            Status = status,
            Body = body.Written.Span,
            Index = applied,
            Message = message,
            Code = status == ReplyStatus.TooFarBehind
                ? (oldest with { Group = group.Id.Value, Epoch = node.Identity.Epoch }).ToString()
                : null,
        });
        return body.Length;
    }

    private string? FlawOf(EventPosition position)
    {
        if (position.Group == 0)
            return null;
        if (position.Group != group.Id.Value)
            return $"The position {position} is one among the events of group {position.Group}, "
                + $"and the watch asks group {group.Id} ('{group.Name}').";
        uint epoch = node.Identity.Epoch;
        return position.Epoch == epoch
            ? null
            : $"The position {position} is of epoch {position.Epoch}, and this node's is {epoch}: the cluster was restored or "
                + "recovered by force, and events that were seen may be gone. Read the state anew, and watch from there.";
    }
}
