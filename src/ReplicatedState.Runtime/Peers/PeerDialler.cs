using System.Buffers;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Peers;

/// <summary>Greets one peer on the streams that this node opens to it, and keeps the peer's answer. Runs on transport threads.</summary>
internal sealed class PeerDialler(
    NodeContext node, ClusterView view, Handshake handshake, SupervisorQueue supervisor, IFrameRouter router, Peer peer) : IPeerDialler
{
    /// <inheritdoc/>
    public void WriteHello(Lane lane, IBufferWriter<byte> into) =>
        (handshake.Own() with { ExpectedName = peer.Name }).Write(FrameKind.Hello, into, peer.Id);

    /// <inheritdoc/>
    public bool OnWelcome(Lane lane, ReadOnlySequence<byte> welcome) => OnWelcome(lane, welcome, proof: null);

    /// <inheritdoc/>
    public bool OnWelcome(Lane lane, ReadOnlySequence<byte> welcome, PeerProof? proof)
    {
        Greeting answer;
        try
        {
            answer = Greeting.Read(FrameKind.Welcome, welcome);
        }
        catch (WireFormatException malformed)
        {
            return Refuse($"What answers at {peer.Address} is no node of this protocol: {malformed.Message}");
        }

        if (NoteRefusal(answer, proof) is { } refused)
        {
            // Only a leader that has heard this node can readmit it, and the configured peers may not include that leader.
            if (answer.Refusal!.StartsWith(Handshake.Wiped, StringComparison.Ordinal) && handshake.Judge(answer, proof) is null)
                handshake.Heard.RememberHearsay(answer);
            return Refuse(refused);
        }

        if (handshake.Judge(answer, proof) is { } objection)
            return Refuse(objection);
        if (answer.Name != peer.Name)
            return Refuse($"The node at {peer.Address} is called '{answer.Name}', and '{peer.Name}' was expected there. "
                + "Check the configuration, unless the nodes have just changed their addresses.");
        if (!peer.Id.IsNone && peer.Id != answer.Node && view.MemberOf(peer.Id) is not null)
        {
            // A wiped node has no cluster. One that has this cluster's identity was readmitted.
            string ids = $"'{answer.Name}' at {peer.Address} is known with the RaftId {peer.Id}, and answers with {answer.Node}";
            return Refuse(answer.Cluster is null
                ? $"{Handshake.Wiped} node {ids}."
                : $"Node {ids}: it was readmitted, and this node accepts it when it has applied that change.");
        }

        // An open stream keeps its first answer, so a founder is dialled again until the answer contains its choice.
        if (node.Options.UsesDiscovery && node.Identity.ClusterGuid is null && answer is { Cluster: null, PeerNames.Count: 0 })
        {
            peer.IsMissed("it hasn't chosen the founders yet; its own log says why.");
            return false;
        }

        peer.Id = answer.Node;
        if (lane == Lane.Control)
        {
            handshake.Refusals.Forget(peer.Name);
            peer.IsUp(answer);
            handshake.Heard.Remember(answer);
            supervisor.CheckNow();
        }

        return true;
    }

    /// <inheritdoc/>
    public void OnNotOpened(Lane lane, string reason)
    {
        if (lane == Lane.Bulk)
            peer.EntryLaneBrokeAtMs = node.Clock.MonotonicMs;
        if (lane != Lane.Control)
            return;
        peer.Refusal = null;
        peer.IsMissed(reason);
    }

    /// <inheritdoc/>
    public void OnDisconnected(Lane lane)
    {
        if (lane == Lane.Control)
            peer.IsDown(node.Clock.MonotonicMs);
        else if (lane == Lane.Bulk)
            peer.EntryLaneBrokeAtMs = node.Clock.MonotonicMs;

        // Proxies close the idle lane for snapshots. That loses no entries, and a probe would repeat all that are under way.
        if (!peer.Id.IsNone && lane != Lane.Snapshot)
            router.OnUnreachable(peer.Id);
    }

    /// <summary>Records what an answer means for this node's place in the cluster, and returns its refusal as a message.</summary>
    private string? NoteRefusal(Greeting answer, PeerProof? proof)
    {
        NodeIdentity identity = node.Identity;
        bool isOfThisCluster =
            answer.Cluster is not null && answer.Cluster == identity.ClusterGuid && answer.ClusterLabel == node.Options.ClusterLabel;
        bool saysRemoved = answer.Refusal?.StartsWith(Handshake.Removed, StringComparison.Ordinal) == true;

        // Two survivors that were both recovered have removed each other. Either may hold the only good copy.
        bool isRival = saysRemoved && handshake.StartedAsSurvivor && (handshake.IsRecovering || view.State.Removed.Contains(answer.Node));
        string? message = answer.Refusal is null ? null
            : isRival ? $"Nodes '{node.Options.Name}' and '{answer.Name}' have removed each other, as after a forced recovery of both. "
                + "Keep one of them. Stop the other, empty its data directory, and add it as a new member."
            : $"Node '{answer.Name}' at {peer.Address} refuses this node: {answer.Refusal}";
        peer.SaysRemoved = saysRemoved && !isRival;
        peer.IsOfLaterEpoch = isOfThisCluster && answer.Epoch > identity.Epoch && proof?.Proves(answer.Name) != false;

        // A node that has missed a recovery says nothing about this one, which must stay ready.
        peer.Refusal = isOfThisCluster && answer.Epoch < identity.Epoch ? null : message;
        return message;
    }

    private bool Refuse(string why)
    {
        peer.IsMissed(why);
        handshake.Refusals.Tell(peer.Name, why);
        return false;
    }
}
