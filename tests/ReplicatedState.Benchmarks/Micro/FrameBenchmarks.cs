using System.Buffers;
using BenchmarkDotNet.Attributes;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Benchmarks;

/// <summary>A frame between nodes with one Append, and its checksum. Entries have 256 bytes, and times are for one of them.</summary>
public class FrameBenchmarks
{
    private const int Entries = 64;
    private readonly FrameHeader _header = new(FrameHeader.VersionMin, FrameKind.Messages, Guid.Empty, 1, new RaftId(1), new RaftId(2));
    private readonly InboundFramePool _inbound = new(new SlabPool(keptBytesMax: 1 << 20));
    private readonly ReadOnlySequence<byte> _encoded;

    private readonly Message _append = new()
    {
        Kind = MessageKind.Append,
        Term = 1,
        Entries = Enumerable.Range(1, Entries)
            .Select(static index => new Entry((ulong)index, 1, EntryKind.Command, 0, Payload.Of(new byte[256]))).ToArray(),
    };

    public FrameBenchmarks()
    {
        using FrameBuffer frame = Encode();
        _encoded = new ReadOnlySequence<byte>(frame.Written.ToArray());
    }

    [Benchmark(OperationsPerInvoke = Entries)]
    public void EncodeFrame() => Encode().Dispose();

    [Benchmark(OperationsPerInvoke = Entries)]
    public void DecodeFrame()
    {
        FrameHeader header = FrameHeader.Open(_encoded, int.MaxValue, out ReadOnlySequence<byte> body);
        InboundFrame frame = _inbound.Rent();
        frame.Decode(body, header.From, header.To);
        frame.SharedBy(1);
        frame.Release();
    }

    private FrameBuffer Encode()
    {
        FrameBuffer frame = FrameHeader.RentFrame();
        MessageCodec.Write(frame, _append);
        _header.Seal(frame);
        return frame;
    }
}
