using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime;

/// <summary>Describes the cluster's members as this node sees them.</summary>
internal static class MemberStatuses
{
    /// <summary>The members, in the order of their names.</summary>
    public static List<MemberStatus> Of(NodeParts parts)
    {
        var members = new List<MemberStatus>();
        foreach (Member member in parts.View.State.Members.Values.OrderBy(static member => member.Name, StringComparer.Ordinal))
        {
            bool self = member.Id == parts.Node.Identity.RaftId;
            Peer? peer = self ? null : parts.Peers.Find(member.Id);
            string? displaced = self || peer is not null ? null : WhyDisplaced(member, parts);
            members.Add(new MemberStatus(
                member.Name, member.Id, member.PeerAddress, member.HttpAddress, self, self || peer is { IsConnected: true })
            {
                Machines = member.Machines,
                BehaviorLevel = member.KnownBehaviorLevel,
                Standing = member.Standing,
                Labels = member.Labels,
                ClientAddress = parts.ClientAddresses.Of(member.Name),
                Reconnects = peer?.Reconnects ?? 0,
                IsUnreachable = peer?.IsSilent(parts.Node.Clock.MonotonicMs) ?? displaced is not null,
                Trouble = peer is { IsConnected: false } ? TroubleOf(peer, parts) : displaced,
            });
        }

        return members;
    }

    /// <summary>A readmitted member isn't dialled while its former id runs at its address.</summary>
    private static string? WhyDisplaced(Member member, NodeParts parts)
    {
        RaftId? running = member.Name == parts.Node.Options.Name && member.PeerAddress == parts.Node.Options.PeerAddress
            ? parts.Node.Identity.RaftId
            : parts.Peers.At(member.Name, member.PeerAddress) is { IsConnected: true } peer ? peer.Id : null;

        // Records that lag know only the former id, and the running one is then the new one.
        return member.Standing != MemberStanding.Leaving
            && running is { } former
            && parts.View.MemberOf(former) is { Standing: MemberStanding.Leaving }
                ? $"it was readmitted with the id {member.Id}, but runs with the data directory of its former id {former}. "
                    + "Keep it running until the other voters have a leader without it. "
                    + "Then start it with the readmitted directory, or move this one aside and readmit it again"
                : null;
    }

    /// <summary>The member may run at a new address, which only discovery could tell.</summary>
    private static string? TroubleOf(Peer peer, NodeParts parts) =>
        peer.Trouble is { } trouble && parts.Node.Options.UsesDiscovery && parts.Addresses.Trouble is { } discovery
            ? $"{trouble.TrimEnd('.')}; {discovery}"
            : peer.Trouble;
}
