using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Peers;

/// <summary>Answers the streams that other nodes open to this one. Runs on transport threads.</summary>
internal sealed class StreamReceiver(
    NodeContext node,
    ClusterView view,
    PeerRegistry peers,
    Handshake handshake,
    AddressBook book,
    SupervisorQueue supervisor,
    IFrameRouter router) : ITransportReceiver
{
    /// <inheritdoc/>
    public bool OnHello(Lane lane, ReadOnlySequence<byte> hello, IBufferWriter<byte> welcome, out IFrameSink? sink) =>
        OnHello(lane, hello, proof: null, welcome, out sink);

    /// <inheritdoc/>
    public bool OnHello(Lane lane, ReadOnlySequence<byte> hello, PeerProof? proof, IBufferWriter<byte> welcome, out IFrameSink? sink)
    {
        sink = null;
        string? refusal;
        RaftId from = default;
        string name = "";
        PeerClaim? claim = null;
        try
        {
            Greeting greeting = Greeting.Read(FrameKind.Hello, hello);
            book.Meet(greeting, proof);
            if (greeting.Refusal is not null)
            {
                // An AddressProbe only asks who is here.
                handshake.Own(greeting.Refusal).Write(FrameKind.Welcome, welcome);
                return false;
            }

            (from, name) = (greeting.Node, greeting.Name);
            refusal = node.IsStopped ? node.StopSentence : handshake.Judge(greeting, proof);
            if (refusal is null)
            {
                claim = handshake.Heard.Remember(greeting);
                if (lane == Lane.Control)
                {
                    supervisor.CheckNow();
                    peers.Encourage(greeting.Name);
                }
            }
        }
        catch (WireFormatException malformed)
        {
            refusal = malformed.Message;
        }

        handshake.Own(refusal).Write(FrameKind.Welcome, welcome);
        if (refusal is not null)
        {
            handshake.Refusals.Tell(name, refusal);
            return false;
        }

        claim!.OnStreamOpened();
        sink = new PeerFrameSink(node, view, peers, handshake, router, from, claim, proof);
        return true;
    }
}
