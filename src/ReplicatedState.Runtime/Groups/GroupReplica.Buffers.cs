using ReplicatedState.Runtime.Peers;

namespace ReplicatedState.Runtime.Groups;

// Frees the memory that the group's load doesn't need any more.
internal sealed partial class GroupReplica
{
    private readonly BurstEnd _burstEnd = new();

    private void TrimBuffers(long nowMs)
    {
        Parts.Log.OnTick(Parts.Machine.Applied, nowMs);

        // Only a later leader could use such entries, so all groups together keep as many as one may cache.
        if (_services.Memory.EntryBytes >= _services.Node.Options.Raft.LogCacheBytes)
            Parts.Log.Expire(LastUnneededIndex(nowMs));
        Parts.Payloads.OnTick(nowMs, _services.Memory.IsTight);
        if (!_burstEnd.IsDue(Parts.Log.LastIndex, nowMs))
            return;
        _core.TrimExcess();
        _effects.Clear(); // they were carried out when they were taken
        _effects.TrimExcess();
        Parts.Log.TrimExcess();
        Parts.Proposals.TrimExcess();
        Parts.Reads.TrimExcess();
        Parts.Apply.TrimExcess();
    }

    /// <summary>The last entry that is applied here, and stored by every follower that answers.</summary>
    /// <remarks>The newest applied one is needed: after a truncation behind it, the core would read it from the store.</remarks>
    private ulong LastUnneededIndex(long nowMs)
    {
        ulong last = Math.Max(1, Parts.Machine.Applied) - 1;
        foreach (Peer peer in _services.Peers.All)
        {
            if (_core.ProgressOf(peer.Id) is { } follower && Parts.Reports.IsAround(peer.Id, nowMs))
                last = Math.Min(last, follower.Match);
        }

        return last;
    }
}
