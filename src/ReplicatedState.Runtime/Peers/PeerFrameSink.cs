using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Peers;

/// <summary>
/// Takes the frames of one stream from another node: checks their sender and their cluster, and passes them on. Runs on transport threads.
/// </summary>
internal sealed class PeerFrameSink(
    NodeContext node,
    ClusterView view,
    PeerRegistry peers,
    Handshake handshake,
    IFrameRouter router,
    RaftId from,
    PeerClaim claim,
    PeerProof? proof)
    : IFrameSink
{
    private bool _knownAsMember;
    private bool _isClosed;

    /// <inheritdoc/>
    public void OnFrame(ReadOnlySequence<byte> frame)
    {
        if (node.IsStopped)
            return;
        if (claim.IsOver)
            throw new WireFormatException($"Another node has the id {from} since; this stream belongs to the one at {claim.Address}.")
            {
                IsUnwelcome = true
            };
        if (view.State.Removed.Contains(from))
            throw new WireFormatException($"Node {from} was removed from the cluster.") { IsUnwelcome = true };
        FrameHeader header = FrameHeader.Open(frame, TransportOptions.MessageBytesMax, out ReadOnlySequence<byte> body);
        if (header.From != from)
            throw new WireFormatException($"A stream of node {from} carries a frame of node {header.From}.");
        NodeIdentity identity = node.Identity;
        if (header.To != identity.RaftId)
            throw new WireFormatException($"A frame for node {header.To} arrived at node {identity.RaftId}.");
        if (header.Kind == FrameKind.Formation)
        {
            router.Route(header, body);
            return;
        }

        // A node without a cluster ignores all other frames. It gets the cluster by an offer.
        if (identity.ClusterGuid is not { } cluster)
            return;
        if (header.Cluster != cluster || header.Epoch != identity.Epoch)
            throw new WireFormatException(
                $"A frame of the cluster {header.Cluster}, epoch {header.Epoch}, arrived in the cluster {cluster}, "
                + $"epoch {identity.Epoch}.");
        if (!_knownAsMember || header.Kind == FrameKind.Hello)
        {
            // The node may have become a member after its greeting.
            peers.Find(from)?.HasJoined(cluster);
            handshake.Heard.HasJoined(from, cluster);
            _knownAsMember = true;
        }

        if (header.Kind != FrameKind.Hello)
        {
            router.Route(header, body);
            return;
        }

        // The node's greeting has changed since the stream was opened.
        Greeting greeting = Greeting.Read(FrameKind.Hello, frame);
        if (handshake.Judge(greeting, proof) is null)
            handshake.Heard.Remember(greeting);
    }

    /// <inheritdoc/>
    public void OnClosed()
    {
        // The groups needn't know, because their timeouts detect a node that is gone.
        if (!Interlocked.Exchange(ref _isClosed, true))
            claim.OnStreamClosed();
    }
}
