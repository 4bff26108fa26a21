using System.Runtime.CompilerServices;

namespace ReplicatedState.Client.Grpc;

/// <summary>Passes the bytes of an HTTP/2 connection through, and closes it if it falls silent after a GOAWAY frame.</summary>
/// <remarks>
/// HttpClient stops pinging at that frame, although the open streams go on (dotnet/runtime#120179). Proxies send it when they drain. If the
/// connection died after that, a lane would write into it for ever. Closing one that is only quiet costs a reconnect, which the frame has
/// asked for anyway.
/// </remarks>
internal sealed class GoAwayWatch(Stream connection, TimeSpan silenceMax, TimeProvider time) : Stream
{
    private const int HeaderBytes = 9;
    private const int LengthBytes = 3;
    private const byte GoAway = 7;

    private ITimer? _silence;
    private int _headerRead;
    private int _payloadLeft;
    private bool _isGoingAway;
    private volatile bool _isSilent;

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
            int count = await connection.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            if (_isGoingAway || FindsGoAway(buffer.Span[..count]))
                RestartSilence();
            return count;
        }
        catch (Exception) when (_isSilent)
        {
            throw new IOException("The connection is silent.", new TimeoutException());
        }
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        connection.WriteAsync(buffer, cancellationToken);

    public override Task FlushAsync(CancellationToken cancellationToken) => connection.FlushAsync(cancellationToken);

    public override void Flush() => connection.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _silence?.Dispose(); // one that a last read creates meanwhile only closes the connection again
            connection.Dispose();
        }

        base.Dispose(disposing);
    }

    /// <summary>A frame's header has three bytes of length, then its type. Reads can end anywhere.</summary>
    private bool FindsGoAway(ReadOnlySpan<byte> bytes)
    {
        for (int at = 0; at < bytes.Length && !_isGoingAway;)
        {
            if (_headerRead < HeaderBytes)
            {
                byte next = bytes[at++];
                if (_headerRead < LengthBytes)
                    _payloadLeft = (_payloadLeft << 8) | next;
                _isGoingAway = _headerRead++ == LengthBytes && next == GoAway;
                continue;
            }

            int skipped = Math.Min(_payloadLeft, bytes.Length - at);
            at += skipped;
            _payloadLeft -= skipped;
            if (_payloadLeft == 0)
                _headerRead = 0;
        }

        return _isGoingAway;
    }

    private void RestartSilence()
    {
        if (_silence is null)
            _silence = time.CreateTimer(static watch => ((GoAwayWatch)watch!).CloseSilent(), this, silenceMax, Timeout.InfiniteTimeSpan);
        else
            _silence.Change(silenceMax, Timeout.InfiniteTimeSpan);
    }

    private void CloseSilent()
    {
        _isSilent = true;
        connection.Dispose();
    }
}
