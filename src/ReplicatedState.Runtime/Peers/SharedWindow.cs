using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Peers;

/// <summary>Divides the unacknowledged entries to one peer evenly among the groups that have many for it. Any thread.</summary>
/// <remarks>All groups send on one lane. If their windows overflow it, each of them reads and encodes its entries again.</remarks>
internal sealed class SharedWindow
{
    /// <summary>Half of what a lane queues, because each group can exceed its share by one message.</summary>
    private const long BytesMax = 8 * 1024 * 1024;

    /// <summary>A group with less under way, and nothing left to send, doesn't reduce the shares.</summary>
    private const long BusyBytesMin = 64 * 1024;

    private readonly Lock _gate = new();
    private readonly HashSet<GroupId> _busy = new(capacity: 1);

    /// <summary>Notes what a group needs, and returns its share in bytes.</summary>
    /// <param name="group">The group.</param>
    /// <param name="member">The group's view of the peer; null if it sends the peer no entries.</param>
    /// <param name="lastIndex">The end of the group's log.</param>
    public long Claim(GroupId group, in PeerProgress? member, ulong lastIndex)
    {
        // A peer that is down counts too, so that the shares are small before it returns.
        bool isBusy = member is { State: not ProgressState.Snapshot } sent
            && (sent.Next <= lastIndex || sent.InflightBytes >= BusyBytesMin);
        lock (_gate)
        {
            _ = isBusy ? _busy.Add(group) : _busy.Remove(group);
            return BytesMax / Math.Max(1, _busy.Count);
        }
    }

    /// <summary>Frees the share of a group that has ended.</summary>
    public void Release(GroupId group)
    {
        lock (_gate)
            _busy.Remove(group);
    }
}
