using ReplicatedState.Runtime.Memory;

namespace ReplicatedState.Runtime.Wire;

/// <summary>A pool of frames to decode into. Safe for concurrent use; keeps a limited number.</summary>
internal sealed class InboundFramePool(SlabPool slabs)
{
    /// <summary>Few, because each frame keeps room for the most entries that it has held.</summary>
    private const int KeptMax = 16;

    private readonly Lock _gate = new();
    private readonly Stack<InboundFrame> _frames = new();

    public InboundFrame Rent()
    {
        lock (_gate)
        {
            if (_frames.TryPop(out InboundFrame? frame))
                return frame;
        }

        return new InboundFrame(this, slabs);
    }

    public void Return(InboundFrame frame)
    {
        lock (_gate)
        {
            if (_frames.Count < KeptMax)
                _frames.Push(frame);
        }
    }
}
