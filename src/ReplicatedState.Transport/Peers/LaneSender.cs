using Grpc.Core;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Peers;

/// <summary>
/// The sending end of one lane to a peer. It opens the stream, sends the greeting and the queued frames, and opens the stream again when it
/// ends.
/// </summary>
internal sealed partial class LaneSender : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly LaneQueue _queue;
    private readonly LaneWriter _writer;
    private readonly Lane _lane;
    private readonly string _address;
    private readonly NodeDialler _node;
    private readonly IPeerDialler _dialler;
    private readonly TransportSettings _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Redial _redial;
    private readonly LoneBreaks _breaks;
    private readonly RecentReasons _loggedFailures;
    private readonly LaneSender _control;
    private int? _frameSizeMax;
    private bool _isRefused;
    private volatile bool _isUp;
    private volatile bool _hasFallenBack;
    private long _openings;

    public LaneSender(
        Lane lane, LaneSender? control, string address, NodeDialler node, IPeerDialler dialler, TransportSettings options, ILogger logger)
    {
        _lane = lane;
        _control = control ?? this;
        _address = address;
        _node = node;
        _dialler = dialler;
        _options = options;
        _time = options.Connections.Time;
        _logger = logger;
        _loggedFailures = new RecentReasons(_time);
        _queue = new LaneQueue(options);
        _writer = new LaneWriter(lane, _queue, options);
        _breaks = new LoneBreaks(options.ReconnectDelay, options.ReconnectDelayMax);

        // The other lanes are useless without the control lane, and each of their attempts would cost both nodes a handshake.
        _redial = new Redial(node, options, OpenAsync, OnDialFailed, awaitsReset: () => control is { _isUp: false });
        control?.Opened += ResetBackoff;
    }

    /// <summary>Raised when the lane is up after it was down.</summary>
    public event Action? Opened;

    /// <summary>Keeps the lane open until disposed.</summary>
    public void Start()
    {
        using (DetachedFlow.Enter())
            _ = RunAsync();
    }

    /// <summary>Queues a frame. Returns false if it was dropped.</summary>
    public bool TrySend(FrameBuffer frame) => _queue.TryAdd(frame);

    /// <inheritdoc cref="Redial.Reset"/>
    public void ResetBackoff() => _redial.Reset();

    /// <summary>Closes the lane permanently.</summary>
    public void Dispose()
    {
        _stop.Cancel();
        _queue.Close();
    }

    private async Task RunAsync()
    {
        Exception? unexpected = null;
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                // The recovery is inside too, because it can lack memory as well.
                if (unexpected is not null)
                    await RecoverAsync(unexpected).ConfigureAwait(false);
                unexpected = null;
                await RunOnceAsync().ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                // Disposed.
            }
            catch (Exception e)
            {
                // A mistake in this program must not cut the node off for good.
                unexpected = e;
            }
        }
    }

    private async Task RecoverAsync(Exception unexpected)
    {
        _hasFallenBack = _isUp = false;
        try
        {
            LogBroken(_logger, unexpected, _lane, _address);
            _queue.Close();
            _dialler.OnDisconnected(_lane);
        }
        finally
        {
            await Task.Delay(_options.ReconnectDelayMax, _time, _stop.Token).ConfigureAwait(false);
        }
    }

    /// <summary>Opens the lane, and serves it until it is down.</summary>
    private async Task RunOnceAsync()
    {
        IDialledStream stream = await _redial.DialAsync(_stop.Token).ConfigureAwait(false);
        long openedAt = _time.GetTimestamp();
        Interlocked.Increment(ref _openings);
        LogUp(_logger, Level, _lane, _address, stream.Transport);
        _loggedFailures.Clear();
        (_hasFallenBack, _isUp) = (stream.IsFallback, true);
        Opened?.Invoke();
        (IDialledStream? Next, string Reason) end = await ServeAsync(stream).ConfigureAwait(false);
        while (end.Next is { } next)
        {
            if (next.Transport != stream.Transport)
            {
                LogUp(_logger, Level, _lane, _address, next.Transport);
                _node.CloseIfUnused(); // or a connection that the lane has left would be pinged until its idle timeout
            }

            _hasFallenBack = next.IsFallback;
            end = await ServeAsync(stream = next).ConfigureAwait(false);
        }

        _hasFallenBack = _isUp = false;
        _stop.Token.ThrowIfCancellationRequested();
        _dialler.OnDisconnected(_lane);
        LogDown(_logger, Level, _lane, _address, end.Reason);

        // Without this delay, a peer that accepts a stream and closes it at once would be dialled in a tight loop.
        TimeSpan pause = _breaks.Add(_time.GetElapsedTime(openedAt), Volatile.Read(ref _control._openings));
        if (_breaks.Count == LoneBreaks.Reported)
            LogBreaking(_logger, _lane, _address, end.Reason);
        await Task.Delay(pause, _time, _stop.Token).ConfigureAwait(false);
    }

    private async ValueTask<IDialledStream> OpenAsync(CancellationToken cancellation)
    {
        try
        {
            return await GreetAsync(present: null, mayFallBack: true, cancellation).ConfigureAwait(false);
        }
        catch
        {
            _queue.Close();
            throw;
        }
    }

    private async Task<IDialledStream> GreetAsync(IDialledStream? present, bool mayFallBack, CancellationToken cancellation)
    {
        _isRefused = false;
        var headers = new Metadata();
        _options.Security?.AddProof(headers);
        var hello = new FramesMessage();
        FrameBuffer frame = FrameBuffer.Rent();
        _dialler.WriteHello(_lane, frame);
        hello.Add(frame);
        StreamName name = LaneNames.Of(_lane);

        // The peer counts as connected while the control lane is up, so this lane doesn't wait for a transport that has just failed.
        Task<IDialledStream> opening = present is not null ? _node.RenewAsync(present, name, headers, hello, mayFallBack, cancellation)
            : _control._hasFallenBack ? _node.FallBackAsync(name, headers, hello, cancellation)
            : _node.OpenAsync(name, headers, hello, cancellation);
        IDialledStream stream = await opening.ConfigureAwait(false);
        hello.Clear();
        try
        {
            var welcome = new Welcome();
            if (!await stream.ReadAsync(welcome, cancellation).ConfigureAwait(false))
                throw new WireFormatException("The peer closed the stream without answering the greeting.");
            PeerProof? proof = _options.Security?.Check(stream.CertificateNames, stream.Headers);

            // Open the queue before calling OnWelcome, which may send frames at once.
            _frameSizeMax = welcome.FrameSizeMax;
            _queue.Open(_frameSizeMax ?? _options.MaxMessageSize);
            _isRefused = !_dialler.OnWelcome(_lane, welcome.Frame, proof);
            return _isRefused ? throw new WireFormatException("One of the two nodes refused the other.") : stream;
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    /// <summary>Serves a stream until it ends. Returns the one that goes on without a lost frame, or else why the lane is down.</summary>
    private async Task<(IDialledStream? Next, string Reason)> ServeAsync(IDialledStream stream)
    {
        using var serving = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        _queue.Resume();
        Task<IDialledStream?> renewal = RenewAsync(stream, serving.Token);
        Task<string?> writing = _writer.RunAsync(stream, _frameSizeMax, serving.Token);
        string? failure = null;
        try
        {
            await StreamDrain.RunAsync(stream, _stop.Token).ConfigureAwait(false); // the peer sends nothing after the welcome
        }
        catch (Exception e) when (ConnectionFailure.IsOne(e))
        {
            failure = ConnectionFailure.Reason(e);
        }
        finally
        {
            serving.Cancel();
            _queue.Pause();
            stream.Dispose();
        }

        // The peer ends a stream without an error when it has read all of it, so the next one's frames overtake none.
        string? writeFailure = await writing.ConfigureAwait(false);
        IDialledStream? next = await renewal.ConfigureAwait(false);
        if (failure is null && next is not null)
            return (next, "");
        next?.Dispose();
        _queue.Close();
        return (null, writeFailure ?? failure ?? "the stream was ended");
    }

    private void OnDialFailed(Exception failure)
    {
        string reason = ConnectionFailure.Reason(failure);
        if (!_isRefused)
            _dialler.OnNotOpened(_lane, reason);

        // One cause can alternate between several reasons, depending on whether a read or a write notices it.
        if (_loggedFailures.Add(reason))
            LogNotUp(_logger, Level, _lane, _address, reason);
    }

    /// <summary>The lanes to a peer come and go together, so one of them tells the operator.</summary>
    private LogLevel Level => _lane == Lane.Control && !_dialler.IsProbe ? LogLevel.Information : LogLevel.Debug;

    [LoggerMessage(EventId = 60, Message = "The {Lane} lane to {Address} is up ({Transport}).")]
    private static partial void LogUp(ILogger logger, LogLevel level, Lane lane, string address, string transport);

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

    [LoggerMessage(
        69,
        LogLevel.Warning,
        "The {Lane} lane to {Address} keeps breaking while heartbeats pass, so that node may fall behind. "
            + "Check its log, the limits of proxies, and whether large packets reach it (MTU). Reason: {Reason}")]
    private static partial void LogBreaking(ILogger logger, Lane lane, string address, string reason);
}
