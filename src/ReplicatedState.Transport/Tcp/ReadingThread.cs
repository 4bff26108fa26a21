using System.Net.Sockets;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Transport.Tcp;

/// <summary>Waits in the kernel until a socket can be read, and continues the socket's reader.</summary>
/// <remarks>
/// A pending read of the runtime wakes its event thread, and then two threads of the pool, which spin afterwards. That costs more than the
/// handling of a message, and heartbeats wait behind the application's work. On Unix the runtime watches a socket from its first pending
/// operation on, so a connection can go from this thread to the pool, but not back. Before the thread waits again, it runs the actors that
/// the frames have woken.
/// </remarks>
internal sealed class ReadingThread(Socket socket, Action onEnd)
{
    private readonly WakeSignal _readable = new();
    private readonly object _gate = new();
    private bool _isAsked;
    private volatile bool _isEnded;

    /// <summary>Whether <see cref="End"/> was called.</summary>
    public bool IsEnded => _isEnded;

    /// <summary>Whether the thread may also sync the entries that it has read. Never where heartbeats would wait for that.</summary>
    public bool MayWaitForDisk { get; set; }

    /// <summary>Starts the thread. Returns false if the process may have no more threads.</summary>
    public bool TryStart()
    {
        try
        {
            ActorThread.NewThread("tcp reader", Run).UnsafeStart();
            return true;
        }
        catch (OutOfMemoryException)
        {
            return false;
        }
    }

    /// <summary>Completes when the socket has bytes or is closed, and after <see cref="Interrupt"/>. For a single reader.</summary>
    public ValueTask WaitAsync()
    {
        lock (_gate)
        {
            if (_isEnded)
                return ValueTask.CompletedTask;
            _isAsked = true;
            Monitor.Pulse(_gate);
        }

        return _readable.WaitAsync();
    }

    /// <summary>Ends the reader's wait. Any thread.</summary>
    public void Interrupt() => _readable.Set();

    /// <summary>Lets the thread end after its present wait for the socket. Any thread.</summary>
    public void End()
    {
        lock (_gate)
        {
            _isEnded = true;
            Monitor.Pulse(_gate);
        }
    }

    private void Run()
    {
        Handoff handoff = Handoff.Begin();
        while (TakeRequest())
        {
            try
            {
                socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                // The read reports it.
            }

            _readable.Set();
            handoff.MayBlock = MayWaitForDisk && handoff.IsPending && IsDrained();
            handoff.Run();
            handoff.MayBlock = false;
        }

        onEnd();
    }

    /// <summary>What has arrived already belongs to the same sync.</summary>
    private bool IsDrained()
    {
        try
        {
            return socket.Available == 0;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }

    private bool TakeRequest()
    {
        lock (_gate)
        {
            while (!_isAsked && !_isEnded)
                Monitor.Wait(_gate);
            (bool isAsked, _isAsked) = (_isAsked, false);
            return isAsked;
        }
    }
}
