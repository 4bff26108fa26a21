using Grpc.Core;
using Microsoft.Extensions.Logging;
using Polly.CircuitBreaker;
using Polly.Timeout;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Grpc;

/// <summary>
/// A node that is reached with one connection and one stream: over gRPC, or over TCP if the node announces that. The stream is opened on
/// demand, and again after it ended. Safe for concurrent use.
/// </summary>
public sealed partial class GrpcEndpoint : IClientEndpoint, IRemoteEndpoint
{
    /// <summary>During an election all nodes refuse calls. This limits how often a client reconnects meanwhile.</summary>
    private static readonly TimeSpan RedialInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly ConnectionSettings _connections;
    private readonly ClusterPin _cluster;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly int _resultSizeMax;
    private readonly bool _isOfMember;
    private readonly ClientSecurityOptions _security;
    private readonly OpeningPolicy _opening;
    private Action<Silence>? _onSilence;
    private Action<NamedMembers>? _onMembers;
    private Action? _onMove;
    private readonly TimeSpan _connectionMaxAge;
    private readonly List<CallStream> _retired = [];
    private NodeDialler _dialler;
    private CallStream? _stream;
    private long _dialledAt;
    private long _renewAt;
    private Task _serving = Task.CompletedTask;
    private Task _servingOnDialler = Task.CompletedTask;
    private string? _lastMismatch;
    private bool _disposed;

    /// <summary>Creates an endpoint that connects on first use.</summary>
    public GrpcEndpoint(string address, ReplicatedStateClientOptions options, ILogger<GrpcEndpoint> logger)
        : this(address, options, new ClusterPin(options), logger)
    {
    }

    internal GrpcEndpoint(string address, ReplicatedStateClientOptions options, ClusterPin cluster, ILogger<GrpcEndpoint> logger)
    {
        Address = address;
        _cluster = cluster;
        cluster.Add(address);
        cluster.Moving += OnMoving;
        _time = options.TimeProvider;
        _resultSizeMax = options.MaxMessageSize;
        _isOfMember = options.OwnNode is not null;
        _security = options.Security;
        _connectionMaxAge = options.ConnectionMaxAge;
        _logger = new TolerantLogger(logger);
        _connections = options.Connections with { Detour = () => options.OwnNode?.DetourTo(address) };
        _dialler = new NodeDialler(address, _connections, _logger);
        _opening = new OpeningPolicy(options);
    }

    /// <inheritdoc/>
    public string Address { get; }

    /// <inheritdoc/>
    Action<Silence>? IRemoteEndpoint.OnSilence
    {
        set => _onSilence = value;
    }

    /// <inheritdoc/>
    Action<NamedMembers>? IRemoteEndpoint.OnMembers
    {
        set => _onMembers = value;
    }

    /// <inheritdoc/>
    Action? IRemoteEndpoint.OnMove
    {
        set => _onMove = value;
    }

    /// <inheritdoc/>
    bool IRemoteEndpoint.IsDirect => Volatile.Read(ref _stream) is { IsOpening: false, IsClosed: false, IsThroughGateway: false };

    /// <inheritdoc/>
    public ValueTask<EndpointReply> SendAsync(in ClientRequest request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (request.Kind is ClientCallKind.OpenSession or ClientCallKind.Watch && _onMove is null)
            _cluster.StayForGood();
        CallStream? replaced = null;
        while (true)
        {
            CallStream? stream = (request.Kind == ClientCallKind.Page ? HolderOf(request.Cursor) : null) ?? Stream();

            // A move abandons the sessions before a stream to the next cluster exists, so this check follows the choice of the stream.
            if (request.Owner is { IsAbandoned: true })
                return ValueTask.FromResult(EndpointReply.NotSent(ClusterPin.JustMoved));
            if (stream is null)
                return ValueTask.FromResult(EndpointReply.NotSent("the connection is closed"));
            ValueTask<EndpointReply> reply = stream.SendAsync(request, cancellationToken, out bool wasRetired);
            if (!wasRetired || stream == replaced)
                return reply;
            replaced = stream; // by another caller, since this one chose it
        }
    }

    /// <inheritdoc/>
    public void Encourage() => _opening.Encourage();

    /// <inheritdoc/>
    void IRemoteEndpoint.EndCalls(string reason)
    {
        lock (_gate)
            _stream?.End(reason);
    }

    /// <inheritdoc/>
    void IRemoteEndpoint.AvoidNode() => Volatile.Read(ref _stream)?.AvoidNode();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Task serving;
        lock (_gate)
        {
            if (_disposed)
                return;
            _disposed = true;
            _stream?.Dispose();
            _retired.ForEach(static stream => stream.Dispose());
            serving = _serving;
        }

        await serving.ConfigureAwait(false);
        _cluster.Moving -= OnMoving;
        _cluster.Remove(Address);
        _dialler.Dispose();
    }

    private CallStream? HolderOf(ulong cursor)
    {
        lock (_gate)
            return _stream?.Holds(cursor) == true ? _stream : _retired.Find(stream => stream.Holds(cursor));
    }

    private CallStream? Stream()
    {
        lock (_gate)
        {
            if (_disposed)
                return null;
            if (_stream is { IsClosed: false } && !IsOutdated(_stream) && !NeedsAnotherNode(_stream))
                return _stream;
            if (_stream is { IsClosed: true, IsRefused: false } && _stream.Moves == _cluster.Moves && _opening.RepeatsFailure)
                return _stream;
            Retire(_stream);

            // The loop serves all callers, so the async-locals of the first caller must not flow into it.
            using (DetachedFlow.Enter())
            {
                if (_stream is not null)
                    LeaveConnectionOf(_stream);
                TimeSpan pause = _opening.NextPause(wasRefused: _stream is { IsRefused: true });
                _dialledAt = _time.GetTimestamp();
                _stream = new CallStream(_time, _resultSizeMax, silence => _onSilence?.Invoke(silence), OnMembers)
                {
                    Address = Address,
                    IsOfMember = _isOfMember,
                    Moves = _cluster.Moves,
                };
                Task serving = ServeAsync(_stream, _dialler, pause);
                (_serving, _servingOnDialler) = (Task.WhenAll(_serving, serving), Task.WhenAll(_servingOnDialler, serving));
            }

            return _stream;
        }
    }

    /// <summary>
    /// A node names its cluster only when a stream opens, so a stream to a node without one is soon opened again. After a result, it is
    /// opened again at once, or the client would take its session into whichever cluster it finds first.
    /// </summary>
    private bool IsOutdated(CallStream stream) => _time.GetTimestamp() >= _renewAt
        || stream.Moves != _cluster.Moves
        || (stream.IsToUnjoinedNode && (stream.HasNodeJoined || _time.GetElapsedTime(_dialledAt) >= RedialInterval));

    private bool NeedsAnotherNode(CallStream stream) =>
        (stream.IsMisdirected || (stream.IsNodeUnavailable && (stream.IsThroughGateway || _connections.Choice is { HasSeveral: true })))
        && _time.GetElapsedTime(_dialledAt) >= RedialInterval;

    /// <summary>DNS and load balancers choose a node for each connection, and gRPC would put the next stream on the old one.</summary>
    private void LeaveConnectionOf(CallStream old)
    {
        bool isOfNoUse = old.IsClosed || old.IsMisdirected || old.IsNodeUnavailable;
        if (isOfNoUse && old.Moves == _cluster.Moves)
            _connections.Choice?.Leave();
        if (old is { IsClosed: true, IsThroughGateway: false })
        {
            _dialler.CloseIfUnused();
        }
        else if (isOfNoUse || old.IsThroughGateway)
        {
            _serving = Task.WhenAll(_serving, DisposeAfterAsync(_servingOnDialler, _dialler));
            (_dialler, _servingOnDialler) = (new NodeDialler(Address, _connections, _logger), Task.CompletedTask);
        }
    }

    private static async Task DisposeAfterAsync(Task serving, NodeDialler dialler)
    {
        using (dialler)
            await serving.ConfigureAwait(false);
    }

    /// <summary>Takes a stream out of use. It still returns the replies to its calls.</summary>
    private void Retire(CallStream? old)
    {
        old?.Retire();
        _retired.RemoveAll(static stream => stream.IsClosed);
        if (old is not null)
            _retired.Add(old);
        TimeSpan age = ConnectionAge.Draw(_connectionMaxAge);
        _renewAt = age == Timeout.InfiniteTimeSpan
            ? long.MaxValue
            : _time.GetTimestamp() + (long)(age.TotalSeconds * _time.TimestampFrequency);
    }

    private async Task ServeAsync(CallStream stream, NodeDialler dialler, TimeSpan pause)
    {
        try
        {
            await Task.Delay(pause, _time, stream.Stopped).ConfigureAwait(false);
            await _opening.Pipeline.ExecuteAsync(
                static (state, cancellation) => state.endpoint.OpenAsync(state.stream, state.dialler, cancellation),
                (endpoint: this, stream, dialler),
                CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            // Every failure has to end the stream, which would queue calls for ever. One of this process says nothing about the node.
            string reason = ConnectionFailure.Reason(e);
            bool isMissed = e is RpcException or BrokenCircuitException or TimeoutRejectedException or OperationCanceledException;
            if (isMissed && stream.Moves == _cluster.Moves)
                _cluster.OnMissed(Address);
            stream.IsRefused = !isMissed || ConnectionFailure.IsRefusal(e);
            if (e is not BrokenCircuitException)
                _opening.OnFailed();
            stream.End(reason);
            LogNotOpened(_logger, Address, reason);
            return;
        }

        _opening.OnOpened();

        // The stream's queued commands may carry sessions of the former cluster.
        if (stream.Moves != _cluster.Moves)
        {
            stream.End(ClusterPin.JustMoved);
            return;
        }

        LogOpened(_logger, Address, stream.Transport);
        string end = await ServeOpenedAsync(stream, dialler).ConfigureAwait(false);
        _cluster.OnEnded();
        LogEnded(_logger, Address, end);
    }

    private async ValueTask OpenAsync(CallStream stream, NodeDialler dialler, CancellationToken cancellation)
    {
        await stream.OpenAsync(dialler, _security, cancellation).ConfigureAwait(false);
        string? mismatch = _cluster.Refusal(stream, (former, next) => LogMoved(_logger, former, next, Address));
        bool isNews = Interlocked.Exchange(ref _lastMismatch, mismatch) != mismatch;
        if (mismatch is null)
            return;
        if (isNews && !stream.IsToUnjoinedNode && stream.Moves == _cluster.Moves)
            LogForeign(_logger, Address, mismatch);
        throw new RpcException(new Status(StatusCode.Unavailable, mismatch));
    }

    private void OnMembers(NamedMembers members)
    {
        _cluster.OnMembers(members);
        _onMembers?.Invoke(members);
    }

    private void OnMoving() => _onMove?.Invoke();
}
