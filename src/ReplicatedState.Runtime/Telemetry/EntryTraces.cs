using System.Diagnostics;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Telemetry;

/// <summary>
/// Records the stages of traced commands on the leader. Their contexts wait here, by index, so that neither the log nor a message to a
/// follower holds them. Owned by the shard.
/// </summary>
internal sealed class EntryTraces(NodeContext node, RaftCore core, ClusterView view, CallTelemetry calls)
{
    /// <summary>Bounds what is kept for a follower that doesn't answer.</summary>
    private const int UnacknowledgedMax = 1024;

    private readonly Queue<Traced> _unsynced = new();
    private readonly Queue<Traced> _uncommitted = new();
    private readonly Dictionary<RaftId, Queue<Traced>> _unacknowledged = [];

    /// <summary>The leader has appended the entry of a call.</summary>
    public void OnAppended(ulong index, NodeRequest request)
    {
        if (request.Span is not { } span)
            return;
        var entry = new Traced(index, request, span, request.ArrivedUs, node.Clock.MonotonicUs);
        calls.Stage("append", span, 0, entry.AppendedUs - entry.ArrivedUs);
        _unsynced.Enqueue(entry);
        _uncommitted.Enqueue(entry);
        foreach (RaftId member in core.Status.Configuration.Members())
        {
            if (member == node.Identity.RaftId)
                continue;
            if (!_unacknowledged.TryGetValue(member, out Queue<Traced>? waiting))
                _unacknowledged[member] = waiting = new Queue<Traced>();
            if (waiting.Count < UnacknowledgedMax)
                waiting.Enqueue(entry);
        }
    }

    public void OnPersisted()
    {
        while (_unsynced.TryPeek(out Traced? entry) && entry.Index <= core.Status.Durable.Index)
            Record("sync", _unsynced.Dequeue());
    }

    public void OnAcknowledged(RaftId follower, ulong match)
    {
        if (!_unacknowledged.TryGetValue(follower, out Queue<Traced>? waiting))
            return;
        while (waiting.TryPeek(out Traced? entry) && entry.Index <= match)
            Record("replicate", waiting.Dequeue(), view.NameOf(follower));
    }

    public void OnCommitted(ulong index)
    {
        while (_uncommitted.TryPeek(out Traced? entry) && entry.Index <= index)
        {
            Record("commit", _uncommitted.Dequeue());
            // A call that has ended by its deadline may have been reused for another one.
            if (entry.Request.Span == entry.Span)
                entry.Request.CommittedUs = node.Clock.MonotonicUs;
        }
    }

    public void KeepOnly(Configuration members) => _unacknowledged.KeepOnly(members);

    /// <summary>Another leader may put other entries at the indexes that wait.</summary>
    public void OnLeaderChanged()
    {
        _unsynced.Clear();
        _uncommitted.Clear();
        _unacknowledged.Clear();
    }

    private void Record(string stage, Traced entry, string? peer = null) =>
        calls.Stage(stage, entry.Span, entry.AppendedUs - entry.ArrivedUs, node.Clock.MonotonicUs - entry.ArrivedUs, peer);

    private sealed record Traced(ulong Index, NodeRequest Request, Activity Span, long ArrivedUs, long AppendedUs);
}
