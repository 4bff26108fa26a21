using System.Buffers;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Tests.Node.Harness;

/// <summary>Counts what a node sends.</summary>
internal sealed class CountingTransport(ITransport inner) : ITransport
{
    private readonly (long Frames, long Bytes)[] _byKind = new (long, long)[byte.MaxValue];

    public long Frames => _byKind.Sum(kind => kind.Frames);

    public long Bytes => _byKind.Sum(kind => kind.Bytes);

    /// <summary>What the simulated network has allocated for the frames, within the node's turns.</summary>
    public long Allocated { get; private set; }

    /// <summary>What the node has allocated to check, decode and pass on the frames that it received.</summary>
    public long AllocatedToReceive { get; private set; }

    /// <summary>Lets a test report what only a real transport notices.</summary>
    public List<IPeerDialler> Diallers { get; } = [];

    public long FramesOf(FrameKind kind) => _byKind[(int)kind].Frames;

    public long BytesOf(FrameKind kind) => _byKind[(int)kind].Bytes;

    public void Start(ITransportReceiver receiver) => inner.Start(new Receiver(this, receiver));

    public IPeerLink Connect(string address, IPeerDialler dialler)
    {
        Diallers.Add(dialler);
        return new Link(this, inner.Connect(address, dialler));
    }

    public void Dispose() => inner.Dispose();

    private sealed class Receiver(CountingTransport counts, ITransportReceiver inner) : ITransportReceiver
    {
        public bool OnHello(Lane lane, ReadOnlySequence<byte> hello, IBufferWriter<byte> welcome, out IFrameSink? sink) =>
            OnHello(lane, hello, proof: null, welcome, out sink);

        public bool OnHello(Lane lane, ReadOnlySequence<byte> hello, PeerProof? proof, IBufferWriter<byte> welcome, out IFrameSink? sink)
        {
            bool isAccepted = inner.OnHello(lane, hello, proof, welcome, out sink);
            sink = sink is null ? null : new Sink(counts, sink);
            return isAccepted;
        }
    }

    private sealed class Sink(CountingTransport counts, IFrameSink inner) : IFrameSink
    {
        public void OnFrame(ReadOnlySequence<byte> frame)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            inner.OnFrame(frame);
            counts.AllocatedToReceive += GC.GetAllocatedBytesForCurrentThread() - before;
        }

        public void OnClosed() => inner.OnClosed();
    }

    private sealed class Link(CountingTransport counts, IPeerLink inner) : IPeerLink
    {
        public string Address => inner.Address;

        public bool TrySend(Lane lane, FrameBuffer frame)
        {
            ref (long Frames, long Bytes) sent = ref counts._byKind[frame.Written.Span[4]];
            sent = (sent.Frames + 1, sent.Bytes + frame.Length);
            long before = GC.GetAllocatedBytesForCurrentThread();
            bool isSent = inner.TrySend(lane, frame);
            counts.Allocated += GC.GetAllocatedBytesForCurrentThread() - before;
            return isSent;
        }

        public void Encourage() => inner.Encourage();

        public void Dispose() => inner.Dispose();
    }
}
