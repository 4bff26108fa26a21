using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Peers;

/// <summary>The streams of <c>peer.proto</c>.</summary>
internal static class LaneNames
{
    public static StreamName Of(Lane lane) => new("replicatedstate.peer.v1.Peer", lane.ToString());

    /// <summary>The lane of a stream; null if the path names none.</summary>
    public static Lane? Find(string? path) =>
        Enum.GetValues<Lane>().Where(lane => Of(lane).Path == path).ToArray() is [var found] ? found : null;
}
