using System.IO.Pipelines;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Transport.Tcp;

/// <summary>An accepted socket as a connection of Kestrel. Its own thread reads it, until it turns out to be no lane of a peer.</summary>
internal sealed class TcpPortConnection : DefaultConnectionContext, IDuplexPipe, IConnectionSocketFeature
{
    // HTTP/2 completes the input, and still writes afterwards. An idle connection waits with a read of no bytes, so it holds no buffer.
    private static readonly StreamPipeReaderOptions Reading =
        new(bufferSize: ClientProtocol.BatchSizeTarget, leaveOpen: true, useZeroByteReads: true);

    private static readonly StreamPipeWriterOptions Writing = new(leaveOpen: true);
    private readonly Socket _socket;

    /// <summary>Unlike the source of the base class it is never disposed, because a timer may abort a connection that has ended.</summary>
    private readonly CancellationTokenSource _closed = new();
    private ReadingThread? _thread;

    public TcpPortConnection(Socket socket)
    {
        _socket = socket;
        socket.NoDelay = true;
        (LocalEndPoint, RemoteEndPoint, ConnectionClosed) = (socket.LocalEndPoint, socket.RemoteEndPoint, _closed.Token);

        // An abort doesn't complete the pipes: that would return their buffers to the pool while a read may still use them.
        var stream = new SocketStream(this);
        (Input, Output, Transport) = (PipeReader.Create(stream, Reading), PipeWriter.Create(stream, Writing), this);
        Features.Set(this);
        Features.Set<IConnectionSocketFeature>(this);
    }

    public Socket Socket => _socket;

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    /// <summary>Gives the connection a thread, before its first read.</summary>
    public bool TryReadOnOwnThread(Action onEnd)
    {
        var thread = new ReadingThread(_socket, onEnd);
        _thread = thread.TryStart() ? thread : null;
        return _thread is not null;
    }

    /// <summary>Leaves all further reads to the thread pool.</summary>
    public void ReadOnPool() => _thread?.End();

    /// <summary>Marks the connection as one that carries entries and nothing urgent.</summary>
    public void AllowWaitingForDisk() => _thread?.MayWaitForDisk = true;

    public override void Abort(ConnectionAbortedException abortReason)
    {
        ReadOnPool();
        try
        {
            // Without it, closing a socket that a thread waits for resets the connection, and the last frame may be lost.
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The connection has ended already.
        }

        _socket.Dispose();
        _ = _closed.CancelAsync();
    }

    public override ValueTask DisposeAsync()
    {
        Abort();
        return base.DisposeAsync();
    }

    private sealed class SocketStream(TcpPortConnection connection) : NetworkStream(connection._socket)
    {
        /// <summary>The few connections with a thread wait with their buffer, which saves a system call for each message.</summary>
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            connection._thread is not { IsEnded: false } thread ? base.ReadAsync(buffer, cancellationToken)
            : buffer.IsEmpty ? default
            : ReadOnAsync(thread, buffer, cancellationToken);

        /// <summary>Kestrel expects that only reads report the end of a connection, and logs a failed write as its own error.</summary>
        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            try
            {
                await base.WriteAsync(buffer, cancellationToken).ConfigureAwait(false);
            }
            catch (IOException)
            {
                connection.Abort();
            }
        }

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
        private async ValueTask<int> ReadOnAsync(ReadingThread thread, Memory<byte> buffer, CancellationToken cancellation)
        {
            using (cancellation.UnsafeRegister(static thread => ((ReadingThread)thread!).Interrupt(), thread))
                await thread.WaitAsync().ConfigureAwait(false);
            return await base.ReadAsync(buffer, cancellation).ConfigureAwait(false);
        }
    }
}
