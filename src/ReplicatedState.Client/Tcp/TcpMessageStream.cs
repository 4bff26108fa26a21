using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using Grpc.Core;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Tcp;

/// <summary>Either end of a connection of the TCP transport: frames, and the pings that detect a dead connection.</summary>
/// <remarks>A write reaches the socket on the caller's thread, and a message is handled on the thread that has read it.</remarks>
internal abstract class TcpMessageStream(PipeReader input, PipeWriter output, ConnectionSettings settings) : IMessageStream, IDisposable
{
    /// <summary>A write blocks for so long behind a ping, because an asynchronous wait would continue behind the pool's backlog.</summary>
    private const int SignalWaitMsMax = 5;

    private readonly SemaphoreSlim _writing = new(1);
    private IDisposable? _keepAlive;
    private Status? _end;
    private int _silentChecks;
    private bool _hasWritten;
    private bool _hasReceived;
    private bool _isPingWaiting;
    private volatile bool _isReading;
    private volatile bool _hasTimedOut;

    public Metadata Headers { get; private set; } = Metadata.Empty;

    /// <summary>The largest message that this end accepts, in bytes.</summary>
    public int ReceivedBytesMax { get; set; }

    /// <summary>Called by the read for each ping and pong.</summary>
    public Action? OnSignal { get; set; }

    /// <summary>The socket below the pipes, if there is one.</summary>
    protected virtual Socket? Socket => null;

    /// <summary>
    /// At most a second, whatever the settings: the other end may expect signs of life more often than this one. At least a tenth, because
    /// silence is counted in checks, and timers don't keep much shorter periods.
    /// </summary>
    private TimeSpan CheckInterval => TimeSpan.FromTicks(
        Math.Clamp(settings.KeepAlive?.Interval.Ticks ?? long.MaxValue, TimeSpan.TicksPerSecond / 10, TimeSpan.TicksPerSecond));

    /// <summary>Waits for the other end's headers, and starts the pings.</summary>
    public async Task ReadHeadersAsync(CancellationToken cancellation)
    {
        await ReadFrameAsync(TcpFrameKind.Headers, receiver: null, toEnd: false, cancellation).ConfigureAwait(false);
        _keepAlive = SharedTimer.Subscribe(settings.Time, CheckInterval, Check);
    }

    public ValueTask<bool> ReadAsync(IMessageReceiver receiver, CancellationToken cancellation) =>
        ReadFrameAsync(TcpFrameKind.Message, receiver, toEnd: false, cancellation);

    /// <summary>One loop reads all messages, so that waiting for the next one allocates nothing.</summary>
    public virtual Task ReadAllAsync(IMessageReceiver receiver, CancellationToken cancellation) =>
        ReadFrameAsync(TcpFrameKind.Message, receiver, toEnd: true, cancellation).AsTask();

    public ValueTask WriteAsync(IOutgoingMessage message, CancellationToken cancellation = default) =>
        WriteFrameAsync(TcpFrameKind.Message, message, cancellation);

    /// <summary>Closes the connection at once.</summary>
    public void Dispose()
    {
        _keepAlive?.Dispose();
        Abort();
    }

    /// <summary>Closes the connection, which ends the read and the write that are under way. Any thread.</summary>
    protected abstract void Abort();

    /// <summary>Handles pings and pongs after the other end's last message. Fails when the connection is closed.</summary>
    protected Task ReadSignalsAsync(CancellationToken cancellation)
    {
        _end = null;
        return ReadFrameAsync(TcpFrameKind.Pong, receiver: null, toEnd: true, cancellation).AsTask();
    }

    /// <summary>Ends all writing, so that the owner of the pipes may complete them.</summary>
    protected Task StopWritingAsync()
    {
        _keepAlive?.Dispose();
        return _writing.WaitAsync();
    }

    /// <summary>Sends a frame, and disposes its body.</summary>
    protected async Task WriteControlAsync(TcpFrameKind kind, WireMessage body, CancellationToken cancellation)
    {
        using (body)
            await WriteFrameAsync(kind, body, cancellation).ConfigureAwait(false);
    }

    private async ValueTask<bool> ReadFrameAsync(
        TcpFrameKind expected, IMessageReceiver? receiver, bool toEnd, CancellationToken cancellation)
    {
        while (_end is null)
        {
            ReadResult read;
            try
            {
                _isReading = true;
                read = await input.ReadAsync(cancellation).ConfigureAwait(false);
            }
            catch (Exception) when (_hasTimedOut)
            {
                throw Closed();
            }
            finally
            {
                _isReading = false;
            }

            Volatile.Write(ref _silentChecks, 0);
            TcpFrameKind? kind = Handle(read, expected, receiver, out int length);
            if (kind is null or TcpFrameKind.Message)
                Volatile.Write(ref _hasReceived, true);
            if (kind is TcpFrameKind.Ping or TcpFrameKind.Pong)
                OnSignal?.Invoke();
            if (kind == expected && !toEnd)
                return true;
            if (kind is null && length > 0)
                receiver?.OnPartOfMessage();
            if (kind is null && length > ClientProtocol.BatchSizeTarget && receiver is IPacedReceiver paced)
                await paced.WaitForTurnAsync(length, cancellation).ConfigureAwait(false);
        }

        return _end.Value.StatusCode == StatusCode.OK ? false : throw new RpcException(_end.Value);
    }

    /// <summary>Handles the first frame and returns its kind; null if it is incomplete, with the length that it announces.</summary>
    private TcpFrameKind? Handle(in ReadResult read, TcpFrameKind expected, IMessageReceiver? receiver, out int length)
    {
        length = 0;
        if (!TcpProtocol.TryRead(read.Buffer, ReceivedBytesMax, out TcpFrameKind kind, out ReadOnlySequence<byte> body))
        {
            length = TcpProtocol.AnnouncedLength(read.Buffer);
            input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            return read.IsCompleted ? throw Closed() : null;
        }

        switch (kind)
        {
            case TcpFrameKind.Message when kind == expected:
                receiver!.OnMessage(body);
                break;
            case TcpFrameKind.Headers when kind == expected:
                Headers = TcpProtocol.DecodeHeaders(body);
                break;
            case TcpFrameKind.End when expected == TcpFrameKind.Message:
                _end = TcpProtocol.DecodeStatus(body);
                break;
            case TcpFrameKind.Ping:
                _ = SignalAsync(TcpFrameKind.Pong);
                break;
            case not TcpFrameKind.Pong:
                throw new InvalidDataException($"A frame of kind {kind} arrived in place of one of kind {expected}.");
        }

        input.AdvanceTo(body.End);
        return kind;
    }

    private IOException Closed() => new("the connection was closed", _hasTimedOut ? new TimeoutException() : null);

    private async ValueTask WriteFrameAsync(TcpFrameKind kind, IOutgoingMessage body, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        if (!_writing.Wait(SignalWaitMsMax, CancellationToken.None))
            await _writing.WaitAsync(cancellation).ConfigureAwait(false);
        await WriteAndReleaseAsync(kind, body, cancellation).ConfigureAwait(false);
    }

    private async ValueTask WriteAndReleaseAsync(TcpFrameKind kind, IOutgoingMessage? body, CancellationToken cancellation)
    {
        try
        {
            if (body is not null)
                Volatile.Write(ref _hasWritten, true);
            if ((await SendAsync(kind, body, cancellation).ConfigureAwait(false)).IsCompleted)
                throw Closed();
            if (kind == TcpFrameKind.Message && Volatile.Read(ref _isPingWaiting) && Interlocked.Exchange(ref _isPingWaiting, false))
                await SendAsync(TcpFrameKind.Ping, body: null, cancellation).ConfigureAwait(false);
        }
        catch (Exception) when (_hasTimedOut)
        {
            throw Closed();
        }
        catch
        {
            Abort(); // a part of the frame may have left, and no other can follow that
            throw;
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>A pipe over a stream passes the memory of <see cref="PipeWriter.WriteAsync"/> on without a copy.</summary>
    private ValueTask<FlushResult> SendAsync(TcpFrameKind kind, IOutgoingMessage? body, CancellationToken cancellation)
    {
        if (body?.WithRoomBefore(TcpProtocol.HeaderSize) is { IsEmpty: false } frame)
        {
            TcpProtocol.Seal(frame.Span, kind);
            return output.WriteAsync(frame, cancellation);
        }

        TcpProtocol.Write(output, kind, body);
        return output.FlushAsync(cancellation);
    }

    /// <summary>Sends a ping or a pong. During a write that is needless, because its bytes show as well that this end is alive.</summary>
    /// <param name="kind">Which of the two.</param>
    /// <param name="wantsAnswer">Whether the other end is silent. It may never ping by itself, so the write sends the ping.</param>
    private async Task SignalAsync(TcpFrameKind kind, bool wantsAnswer = false)
    {
        if (!_writing.Wait(0))
        {
            // A ping that waited for the lock would hold it in the pool's queue, and heartbeats with it.
            if (wantsAnswer)
                Volatile.Write(ref _isPingWaiting, true);
            return;
        }

        try
        {
            await WriteAndReleaseAsync(kind, body: null, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (ConnectionFailure.IsOne(e))
        {
            // The read fails too, and reports it.
        }
    }

    /// <summary>
    /// Silence is counted in checks during a read, so a pause of this process doesn't count against the other end. An end that only
    /// receives messages, or doesn't read, sends a pong unasked: the other's ping may wait behind a long message.
    /// </summary>
    private void Check()
    {
        int silentChecks = _isReading ? Interlocked.Increment(ref _silentChecks) - 1 : 0;
        bool hasWritten = Interlocked.Exchange(ref _hasWritten, false);
        bool mayMissPings = Interlocked.Exchange(ref _hasReceived, false) || !_isReading;
        if (silentChecks > 0)
            OnSilence(silentChecks);
        else if (mayMissPings && !hasWritten)
            _ = SignalAsync(TcpFrameKind.Pong);
    }

    private void OnSilence(int checks)
    {
        if (settings.KeepAlive is not var (interval, timeout))
            return;
        TimeSpan sinceFirstPing = CheckInterval * (checks - Math.Ceiling(interval / CheckInterval));
        if (sinceFirstPing >= timeout && NodeSocket.HasUnreadBytes(Socket))
        {
            Volatile.Write(ref _silentChecks, 0);
            _ = SignalAsync(TcpFrameKind.Ping);
        }
        else if (sinceFirstPing >= timeout)
        {
            _hasTimedOut = true;
            Abort();
        }
        else if (sinceFirstPing >= TimeSpan.Zero)
        {
            _ = SignalAsync(TcpFrameKind.Ping, wantsAnswer: true);
        }
    }
}
