using System.Net.Sockets;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Transport.Tcp;

/// <summary>Waits in the kernel until a socket can be read, and continues the socket's reader.</summary>
/// <remarks>
/// A pending read of the runtime wakes its event thread, and then two threads of the pool, which spin afterwards. That costs more than the
/// handling of a message, and heartbeats wait behind the application's work. On Unix the runtime watches a socket from its first pending
/// operation on, so a connection can go from this thread to the pool, but not back.
/// </remarks>
internal sealed class ReadingThread(Socket socket, Action onEnd)
{
    private readonly WakeSignal _readable = new();
    private readonly object _gate = new();
    private bool _isAsked;
    private volatile bool _isEnded;

    /// <summary>Whether <see cref="End"/> was called.</summary>
    public bool IsEnded => _isEnded;

    /// <summary>Starts the thread. Returns false if the process may have no more threads.</summary>
    public bool TryStart()
    {
        try
        {
            new Thread(Run) { IsBackground = true, Name = "tcp reader" }.UnsafeStart();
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
        }

        onEnd();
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
