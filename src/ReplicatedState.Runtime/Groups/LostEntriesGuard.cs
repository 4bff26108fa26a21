using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Handles a disk that was restored from an older copy or has lost synced writes. A record on the disk makes every later start on it fail.
/// The node stops itself after a pause in which the leader can learn the reason.
/// </summary>
internal sealed class LostEntriesGuard(NodeContext node, ClusterView view, DistrustFiles files, SupervisorQueue supervisor)
{
    private bool _hasLostEntries;
    private long _stopAtMs = long.MaxValue;
    private string _sentence = "";

    /// <summary>
    /// True once the disk was found to hold less than the node has acknowledged. From then on the node neither votes nor acknowledges,
    /// until it stops. Any thread.
    /// </summary>
    public bool HasLostEntries => Volatile.Read(ref _hasLostEntries);

    /// <summary>A leader was told of entries that this node's log doesn't hold. Any thread.</summary>
    public void OnLostEntries(ClusterGroup group, LostEntries lost)
    {
        string sentence = $"This disk holds less than this node acknowledged: group {group.Id} ('{group.Name}') ends at entry {lost.Last}, "
            + $"and '{view.NameOf(lost.Leader)}', which leads, was told that {lost.Acknowledged} is here. It was restored from a backup, "
            + $"or lost synced writes. What it promised can't be relied on. {Advice.ReplaceNode}";
        Volatile.Write(ref _hasLostEntries, true);
        supervisor.Post(() =>
        {
            supervisor.WaitForDisk(() => files.KeepLostEntries(sentence));
            if (_stopAtMs == long.MaxValue)
                (_stopAtMs, _sentence) = (node.Clock.MonotonicMs + node.Options.Raft.ElectionTimeoutMinMs, sentence);
        });
    }

    /// <summary>Stops the node when the pause is over; true if it did. Only the supervisor calls this.</summary>
    public bool StopIfDue(long nowMs)
    {
        if (nowMs < _stopAtMs)
            return false;
        node.Fail(_sentence, null);
        return true;
    }
}
