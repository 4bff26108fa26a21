using System.Buffers;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Testing;

/// <summary>One lane. It dials until it is accepted, delivers frames in order, and dials again after the connection was lost.</summary>
internal sealed class InMemoryLane(InMemoryNetwork network, InMemoryTransport from, string address, Lane lane, IPeerDialler dialler)
    : IDisposable
{
    private const int RedialUs = 50_000;
    private const int LateUs = 5_000;
    private InMemoryTransport? _to;
    private IFrameSink? _sink;
    private long _lastArrivalUs;
    private long _freeAtUs;
    private int _underWay;
    private long _bytesUnderWay;
    private bool _isFull;
    private int _connection;
    private bool _disposed;

    public void DialLater() => network.At(network.NowUs + network.DrawDelayUs(), Dial);

    public bool TrySend(ReadOnlySpan<byte> frame)
    {
        _isFull = _underWay > 0 && (_isFull || _bytesUnderWay + frame.Length > network.LaneBytesMax);
        if (_sink is null || _isFull || _underWay >= network.LaneFramesMax)
            return false;
        FrameFate fate = network.Judge?.Invoke(from.Address, address, lane, frame) ?? FrameFate.Arrives;
        // A frame that is lost in transit counts as sent, because the sender doesn't notice the loss.
        if (network.IsCut(from.Address, address) || network.Random.Chance(network.LossPerMille))
            return true;
        if (fate == FrameFate.Breaks)
            network.At(network.NowUs + LateUs, Break);
        if (fate is FrameFate.Lost or FrameFate.Breaks)
            return true;
        byte[] copy = frame.ToArray();
        long earliestUs = network.NowUs + network.DrawDelayUs();
        long freeAtUs = Math.Max(_freeAtUs, earliestUs - network.BurstUs) + (network.TransmissionUs?.Invoke(lane, frame.Length) ?? 0);
        long arrivalUs = Math.Max(Math.Max(_lastArrivalUs, earliestUs), freeAtUs);
        if (fate == FrameFate.Late)
        {
            PlanArrival(copy, arrivalUs + LateUs);
            return true;
        }

        (_lastArrivalUs, _freeAtUs) = (arrivalUs, freeAtUs);
        PlanArrival(copy, arrivalUs);
        if (fate == FrameFate.Doubled)
            PlanArrival(copy, arrivalUs);
        return true;
    }

    /// <summary>Closes the connection. Both ends are notified, and the lane dials again.</summary>
    public void Break()
    {
        if (_sink is null)
            return;
        IFrameSink sink = _sink;
        _sink = null;
        network.LanesOpen--;
        _connection++;
        (_underWay, _bytesUnderWay) = (0, 0);
        _to?.Release(this);
        _to = null;
        sink.OnClosed();
        dialler.OnDisconnected(lane);
        if (!_disposed)
            network.At(network.NowUs + RedialUs, Dial);
    }

    public void Dispose()
    {
        _disposed = true;
        Break();
    }

    private void PlanArrival(byte[] frame, long atUs)
    {
        int connection = _connection;
        _underWay++;
        _bytesUnderWay += frame.Length;
        network.At(atUs, () => Deliver(frame, connection));
    }

    private void Dial()
    {
        if (_disposed || _sink is not null)
            return;
        if (network.ListeningAt(address) is not { Receiver: { } receiver } to
            || network.IsCut(from.Address, address)
            || network.IsCut(address, from.Address))
        {
            if (dialler.IsProbe)
                dialler.OnNotOpened(lane, "nothing answers");
            network.At(network.NowUs + RedialUs, Dial);
            return;
        }

        var hello = new ArrayBufferWriter<byte>();
        dialler.WriteHello(lane, hello);
        var welcome = new ArrayBufferWriter<byte>();
        bool accepted = receiver.OnHello(lane, InPieces(hello.WrittenMemory.ToArray()), welcome, out IFrameSink? sink);
        if (!dialler.OnWelcome(lane, InPieces(welcome.WrittenMemory.ToArray())) || !accepted)
        {
            sink?.OnClosed();
            network.At(network.NowUs + RedialUs, Dial);
            return;
        }

        _to = to;
        _sink = sink;
        network.LanesOpen++;
        to.Accept(this);
    }

    private void Deliver(byte[] frame, int connection)
    {
        if (connection != _connection || _sink is not { } sink)
            return;
        _underWay--;
        _bytesUnderWay -= frame.Length;
        network.Delivered++;
        try
        {
            sink.OnFrame(InPieces(frame));
        }
        catch (WireFormatException)
        {
            // The contract of transports requires this: the stream that carried the frame is closed.
            Break();
        }
    }

    /// <summary>Real transports deliver frames in segments that end where their buffers do, so this one uses random segments.</summary>
    private ReadOnlySequence<byte> InPieces(byte[] bytes)
    {
        if (bytes.Length < 2 || network.Random.Chance(500))
            return new ReadOnlySequence<byte>(bytes);
        int cut = network.Random.Between(1, bytes.Length - 1);
        var first = new SequencePiece(bytes.AsMemory(0, cut));
        SequencePiece last = first.Append(bytes.AsMemory(cut));
        return new ReadOnlySequence<byte>(first, 0, last, last.Memory.Length);
    }
}
