using System.Buffers;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Polly;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Grpc.Peers;

/// <summary>
/// The sending end of one lane to a peer. It opens the stream, sends the greeting and the queued frames, and opens the stream again when it
/// ends.
/// </summary>
internal sealed partial class LaneSender : IDisposable
{
    private const int FrameSizeLeast = 1024;
    private static readonly TimeSpan DelayAfterReset = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _stop = new();
    private readonly LaneQueue _queue;
    private readonly Lane _lane;
    private readonly string _address;
    private readonly CallInvoker _invoker;
    private readonly NodeConnector _connector;
    private readonly IPeerDialler _dialler;
    private readonly GrpcTransportOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ResiliencePipeline _dialling;
    private readonly Lock _gate = new();
    private CancellationTokenSource? _dial;
    private int? _frameSizeMax;
    private bool _isWaiting;
    private bool _isRefused;
    private volatile bool _isRenewing;
    private string? _lastFailure;

    public LaneSender(
        Lane lane,
        string address,
        CallInvoker invoker,
        NodeConnector connector,
        IPeerDialler dialler,
        GrpcTransportOptions options,
        TimeProvider time,
        ILogger logger)
    {
        _lane = lane;
        _address = address;
        _invoker = invoker;
        _connector = connector;
        _dialler = dialler;
        _options = options;
        _time = time;
        _logger = logger;
        _queue = new LaneQueue(options);
        _dialling = Redial.Pipeline(options, time, OnDialFailed);
    }

    /// <summary>Keeps the lane open until disposed.</summary>
    public void Start()
    {
        using (DetachedFlow.Enter())
            _ = RunAsync();
    }

    /// <summary>Queues a frame. Returns false if it was dropped.</summary>
    public bool TrySend(FrameBuffer frame) => _queue.TryAdd(frame);

    /// <summary>Ends the delay before the next attempt to open the lane, if there is one.</summary>
    public void ResetBackoff()
    {
        lock (_gate)
        {
            if (_isWaiting)
                _dial?.Cancel();
        }
    }

    /// <summary>Closes the lane permanently.</summary>
    public void Dispose()
    {
        _stop.Cancel();
        _queue.Close();
    }

    private async Task RunAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await RunOnceAsync().ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                // Disposed.
            }
            catch (Exception e)
            {
                // A mistake in this program must not cut the node off for good.
                LogBroken(_logger, e, _lane, _address);
                _queue.Close();
                _dialler.OnDisconnected(_lane);
                await Task.Delay(_options.ReconnectDelayMax, _time, _stop.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Opens the lane, and serves it until it ends.</summary>
    private async Task RunOnceAsync()
    {
        using AsyncDuplexStreamingCall<FramesMessage, WireMessage> stream = await DialAsync().ConfigureAwait(false);
        if (!_isRenewing)
            LogUp(_logger, Level, _lane, _address);
        _isRenewing = false;
        _lastFailure = null;
        string reason = await ServeAsync(stream).ConfigureAwait(false);
        _stop.Token.ThrowIfCancellationRequested();
        _dialler.OnDisconnected(_lane);
        if (_isRenewing)
            return;
        LogDown(_logger, Level, _lane, _address, reason);

        // Without this delay, a peer that accepts a stream and closes it at once would be dialled in a tight loop.
        await Task.Delay(_options.ReconnectDelay, _time, _stop.Token).ConfigureAwait(false);
    }

    /// <summary>Tries to open a stream until it succeeds, with increasing delays. <see cref="ResetBackoff"/> resets the delay.</summary>
    private async Task<AsyncDuplexStreamingCall<FramesMessage, WireMessage>> DialAsync()
    {
        while (true)
        {
            using var dial = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
            lock (_gate)
                _dial = dial;
            try
            {
                return await _dialling.ExecuteAsync(
                    static async (lane, cancellation) => await lane.OpenAsync(cancellation).ConfigureAwait(false),
                    this,
                    dial.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (dial.IsCancellationRequested && !_stop.IsCancellationRequested)
            {
                // ResetBackoff ended the delay.
            }
            finally
            {
                lock (_gate)
                    _dial = null;
            }

            // Without this delay, two nodes that refuse each other's greetings could end each other's backoff in a tight loop.
            await Task.Delay(DelayAfterReset, _time, _stop.Token).ConfigureAwait(false);
        }
    }

    private void SetWaiting(bool isWaiting)
    {
        lock (_gate)
            _isWaiting = isWaiting;
    }

    private async ValueTask<AsyncDuplexStreamingCall<FramesMessage, WireMessage>> OpenAsync(CancellationToken cancellation)
    {
        SetWaiting(false);
        _isRefused = false;

        var headers = new Metadata();
        _options.Security?.AddProof(headers);

        // The call lives longer than the attempt to open it, so its token is the lane's.
        AsyncDuplexStreamingCall<FramesMessage, WireMessage> call = _invoker.AsyncDuplexStreamingCall(
            PeerProtocol.Dial(_lane), null, new CallOptions(headers, cancellationToken: _stop.Token));
        try
        {
            await GreetAsync(call.RequestStream, cancellation).ConfigureAwait(false);
            if (!await call.ResponseStream.MoveNext(cancellation).ConfigureAwait(false))
                throw new WireFormatException("The peer closed the stream without answering the greeting.");

            PeerProof? proof = _options.Security?.Check(
                _connector.CertificateNames, await call.ResponseHeadersAsync.ConfigureAwait(false));

            // Open the queue before calling OnWelcome, which may send frames at once.
            using WireMessage welcome = call.ResponseStream.Current;
            ReadOnlySequence<byte> frame = Frame(welcome, out _frameSizeMax);
            _queue.Open(_frameSizeMax ?? _options.MaxMessageSize);
            _isRefused = !_dialler.OnWelcome(_lane, frame, proof);
            if (_isRefused)
                throw new WireFormatException("This node refused the peer's answer to the greeting.");
            return call;
        }
        catch
        {
            _queue.Close();
            call.Dispose();
            throw;
        }
    }

    private async Task GreetAsync(IClientStreamWriter<FramesMessage> writer, CancellationToken cancellation)
    {
        var hello = new FramesMessage();
        FrameBuffer frame = FrameBuffer.Rent();
        _dialler.WriteHello(_lane, frame);
        hello.Add(frame);
        await writer.WriteAsync(hello, cancellation).ConfigureAwait(false);
        hello.Clear();
    }

    private static ReadOnlySequence<byte> Frame(WireMessage welcome, out int? frameSizeMax)
    {
        var reader = new FramesReader(new ReadOnlySequence<byte>(welcome.Memory), int.MaxValue);
        if (!reader.TryRead(out ReadOnlySequence<byte> frame, out FramesField field) || field != FramesField.Frame)
            throw new WireFormatException("The peer's answer to the greeting is empty.");
        frameSizeMax = reader.FrameSizeMax is { } size ? (int)Math.Clamp(size, FrameSizeLeast, int.MaxValue) : null;
        return frame;
    }

    private async Task<string> ServeAsync(AsyncDuplexStreamingCall<FramesMessage, WireMessage> stream)
    {
        // At the connection's maximum age the lane sends what is queued, ends the stream, and opens the next one at once.
        using ITimer renewal = _time.CreateTimer(
            static lane => ((LaneSender)lane!).Renew(),
            this,
            ConnectionAge.Draw(_options.Security?.ConnectionMaxAge ?? Timeout.InfiniteTimeSpan),
            Timeout.InfiniteTimeSpan);
        Task<string?> writing = WriteAsync(stream.RequestStream);
        string reason = "the peer ended the stream";
        try
        {
            // The peer sends nothing after the welcome, so this waits for the end of the stream.
            while (await stream.ResponseStream.MoveNext(_stop.Token).ConfigureAwait(false))
                stream.ResponseStream.Current.Dispose();
        }
        catch (Exception e) when (e is RpcException or HttpRequestException or OperationCanceledException or IOException)
        {
            reason = ConnectionFailure.Reason(e);
        }

        _queue.Close();
        stream.Dispose();
        return await writing.ConfigureAwait(false) ?? reason;
    }

    private void Renew()
    {
        _isRenewing = true;
        _queue.Finish();
    }

    /// <summary>Writes until the queue is closed or the stream fails. Returns the reason of the failure, or null.</summary>
    private async Task<string?> WriteAsync(IClientStreamWriter<FramesMessage> writer)
    {
        var message = new FramesMessage();

        // The control lane isn't compressed, because elections and leases wait for its messages.
        using FrameDeflater? deflater = _options.EnableCompression && _lane != Lane.Control
            ? new FrameDeflater(_options.CompressionLevel)
            : null;
        try
        {
            while (await _queue.FillAsync(message).ConfigureAwait(false))
            {
                if (_frameSizeMax is { } frameSizeMax && message.IsLargerThan(frameSizeMax))
                {
                    while (message.MoveToNextPart(frameSizeMax))
                        await writer.WriteAsync(message).ConfigureAwait(false);
                }
                else
                {
                    if (deflater is not null)
                        message.Deflate(deflater);
                    await writer.WriteAsync(message).ConfigureAwait(false);
                }

                message.Clear();
            }

            if (_isRenewing)
                await writer.CompleteAsync().ConfigureAwait(false);
            return null;
        }
        catch (Exception e)
            when (e is RpcException or HttpRequestException or OperationCanceledException or IOException or InvalidOperationException)
        {
            // A write can notice the end of a connection before gRPC does, and then throws an HTTP exception.
            message.Clear();
            return ConnectionFailure.Reason(e);
        }
    }

    private void OnDialFailed(Exception failure)
    {
        SetWaiting(true);
        string reason = ConnectionFailure.Reason(failure);
        if (!_isRefused)
            _dialler.OnNotOpened(_lane, reason);
        if (reason == _lastFailure)
            return;
        _lastFailure = reason;
        LogNotUp(_logger, Level, _lane, _address, reason);
    }

    /// <summary>The lanes to a peer come and go together, so one of them tells the operator.</summary>
    private LogLevel Level => _lane == Lane.Control ? LogLevel.Information : LogLevel.Debug;

    [LoggerMessage(EventId = 60, Message = "The {Lane} lane to {Address} is up.")]
    private static partial void LogUp(ILogger logger, LogLevel level, Lane lane, string address);

    [LoggerMessage(EventId = 61, Message = "The {Lane} lane to {Address} is down: {Reason}")]
    private static partial void LogDown(ILogger logger, LogLevel level, Lane lane, string address, string reason);

    [LoggerMessage(
        EventId = 62,
        Message = "The {Lane} lane to {Address} can't be opened. "
            + "The node keeps trying, and logs the next failure only if its reason differs. Reason: {Reason}")]
    private static partial void LogNotUp(ILogger logger, LogLevel level, Lane lane, string address, string reason);

    [LoggerMessage(
        63,
        LogLevel.Error,
        "The {Lane} lane to {Address} was closed by an unexpected error, and is opened again. Report the error.")]
    private static partial void LogBroken(ILogger logger, Exception error, Lane lane, string address);
}
