using System.Net.Sockets;
using System.Runtime.CompilerServices;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Tcp;

namespace ReplicatedState.Client.Grpc;

/// <summary>Passes the bytes of an HTTP/2 connection through, and closes it if none arrive for a time.</summary>
/// <remarks>
/// HttpClient's own timeout waits for the answer to its ping, although on a slow link that is behind a large reply which keeps arriving.
/// It also stops pinging at a GOAWAY frame, although the open streams go on (dotnet/runtime#120179). Closing a connection that is only
/// quiet after that costs a reconnect, which the frame has asked for anyway.
/// </remarks>
internal sealed class SilenceWatch : Stream
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly Stream _connection;
    private readonly Socket? _socket;
    private readonly TimeSpan _silenceMax;
    private readonly IDisposable _checking;
    private int _checks;
    private volatile bool _isSilent;

    public SilenceWatch(Stream connection, Socket? socket, TimeSpan silenceMax, TimeProvider time)
    {
        (_connection, _socket, _silenceMax) = (connection, socket, silenceMax);
        _checking = SharedTimer.Subscribe(time, CheckInterval, Check);
    }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            int count = await _connection.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            Volatile.Write(ref _checks, 0);
            return count;
        }
        catch (Exception) when (_isSilent)
        {
            throw Silent();
        }
    }

    /// <summary>HttpClient reports the failure that comes first, which may be that of a blocked write.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            await _connection.WriteAsync(buffer, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception) when (_isSilent)
        {
            throw Silent();
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => _connection.FlushAsync(cancellationToken);

    public override void Flush() => _connection.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _checking.Dispose();
            _connection.Dispose();
        }

        base.Dispose(disposing);
    }

    private static IOException Silent() => new("The connection is silent.", new TimeoutException());

    /// <summary>Silence is counted in checks, so a pause of this process doesn't count against the other end.</summary>
    private void Check()
    {
        if (CheckInterval * (Interlocked.Increment(ref _checks) - 1) < _silenceMax || NodeSocket.HasUnreadBytes(_socket))
            return;
        _isSilent = true;
        Dispose();
    }
}
