using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Lets calls wait from the beginning of a transfer of leadership until the next leader is known. Commands are then redirected once, or
/// proposed if the transfer has failed. Refused ones would back off for longer than a transfer takes.
/// </summary>
internal sealed class TransferPause(NodeContext node, RaftCore core, Completions completions)
{
    private long? _endsAtMs;
    private long _bytes;

    /// <summary>A removed leader never hears from its successor.</summary>
    private bool AwaitsSuccessor =>
        core.Role != RaftRole.Leader && completions.Leader.IsNone && core.Status.Configuration.IsMember(node.Identity.RaftId);

    /// <summary>Counts a command that has arrived.</summary>
    public void Add(int bytes) => _bytes += bytes;

    /// <summary>Whether the commands wait on. There are limits, because transfers may follow each other, and other groups go on.</summary>
    public bool Holds(int commands)
    {
        if (!core.Status.TransferTarget.IsNone)
            _endsAtMs ??= core.Clock.MonotonicMs + node.Options.Raft.ElectionTimeoutMaxMs;
        else if (_endsAtMs is not null && !AwaitsSuccessor)
            _endsAtMs = null;
        if (core.Clock.MonotonicMs < _endsAtMs
            && _bytes <= node.Options.Raft.BacklogBytes
            && commands <= node.Options.PendingRequestsMax / 2)
            return true;
        _bytes = 0;
        return false;
    }
}
