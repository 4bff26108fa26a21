using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Peers;

/// <summary>
/// The frames that wait on one lane, limited in bytes. Frames that arrive during a write are sent together in the next message. Safe for
/// concurrent use.
/// </summary>
internal sealed class LaneQueue(TransportSettings options)
{
    private const int MessageSizeMax = 256 * 1024;

    private readonly Lock _gate = new();
    private readonly Queue<FrameBuffer> _waiting = new();
    private readonly WakeSignal _signal = new();
    private long _queuedBytes;
    private int _messageSizeTarget;
    private bool _open;
    private bool _isPaused;
    private bool _isFull;

    /// <summary>
    /// Starts to accept frames. They are combined into messages that the peer accepts; a frame that is larger by itself gets its own
    /// message.
    /// </summary>
    public void Open(int frameSizeMax)
    {
        lock (_gate)
        {
            _messageSizeTarget = Math.Min(MessageSizeMax, frameSizeMax);
            _open = true;
        }
    }

    /// <summary>Drops the waiting frames, and accepts no more until it is opened again.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _open = false;
            _queuedBytes = 0;
            while (_waiting.TryDequeue(out FrameBuffer? frame))
                frame.Dispose();
        }

        _signal.Set();
    }

    /// <summary>Ends the present stream's writing. Frames are still accepted, and wait for the next stream.</summary>
    public void Pause()
    {
        lock (_gate)
            _isPaused = true;
        _signal.Set();
    }

    /// <summary>Lets the next stream write.</summary>
    public void Resume()
    {
        lock (_gate)
            _isPaused = false;
    }

    /// <summary>Queues a frame. Returns false if it was dropped.</summary>
    public bool TryAdd(FrameBuffer frame)
    {
        lock (_gate)
        {
            // A frame that exceeds the limit by itself is accepted if no other frame waits. After a refusal, a leader sends all its
            // unacknowledged entries again. So the queue empties first, or it would fill with copies of the frames that it holds.
            _isFull = _queuedBytes > 0 && (_isFull || _queuedBytes + frame.Length > options.LaneQueueBytesMax);
            if (!_open || _isFull)
            {
                frame.Dispose();
                return false;
            }

            _queuedBytes += frame.Length;
            _waiting.Enqueue(frame);
        }

        _signal.Set();
        return true;
    }

    /// <summary>Waits until there may be frames, or the queue is closed or paused.</summary>
    public ValueTask WaitAsync() => _signal.WaitAsync();

    /// <summary>Moves as many frames into the message as are sent together. Returns false if none waits.</summary>
    public bool TryFill(FramesMessage message, out bool isOver)
    {
        lock (_gate)
        {
            isOver = !_open || _isPaused;
            while (!isOver
                && _waiting.TryPeek(out FrameBuffer? frame)
                && (message.Size == 0 || message.Size + FramesMessage.SizeOf(frame) <= _messageSizeTarget))
            {
                message.Add(_waiting.Dequeue());
                _queuedBytes -= frame.Length;
            }

            return message.Size > 0;
        }
    }
}
