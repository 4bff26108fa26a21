using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Judges whether a follower can answer queries that need its leader without delay. A follower may hear a leader that it can't reach, so
/// only an answered question shows that. Owned by the shard.
/// </summary>
internal sealed class FollowerReads(NodeContext node, CatchingUp catchingUp)
{
    private const long BehindMsMax = 250;
    private const long ProbeIntervalMs = 5000;

    /// <summary>When a question last failed, or was repeated because of that; null if the last one was answered.</summary>
    private long? _unansweredAtMs;

    /// <summary>The judgement of the last tick. Any thread.</summary>
    public bool ArePrompt { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>The leader has confirmed a read.</summary>
    public void OnConfirmed() => _unansweredAtMs = null;

    /// <summary>No leader has confirmed a read.</summary>
    public void OnFailed() => _unansweredAtMs ??= node.Clock.MonotonicMs;

    /// <summary>Whether to ask the leader without a query, because clients may have left for other nodes.</summary>
    public bool IsProbeDue(long nowMs)
    {
        if (_unansweredAtMs is not { } atMs || nowMs - atMs < ProbeIntervalMs)
            return false;
        _unansweredAtMs = nowMs;
        return true;
    }

    /// <summary>A tick has passed.</summary>
    public void Look() => ArePrompt = node.Options.Advanced.ReadIndex
        && _unansweredAtMs is null
        && catchingUp.BehindMs < BehindMsMax
        && catchingUp.SilenceMs < node.Options.Raft.ElectionTimeoutMinMs;
}
