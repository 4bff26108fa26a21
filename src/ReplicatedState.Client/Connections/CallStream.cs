using Grpc.Core;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Connections;

/// <summary>
/// One pipelined stream to a node. Calls are sent in batches; replies arrive in any order. When the stream ends, all its calls end, and it
/// is not reopened.
/// </summary>
/// <remarks>
/// The stream accepts calls before the connection is open, so that they are sent as soon as it is. If it ends, the calls that were queued
/// after the last message was written end as <see cref="Delivery.NotSent"/>, all earlier ones as <see cref="Delivery.Lost"/>. Ids
/// only grow, so one number separates the two.
/// </remarks>
internal sealed partial class CallStream : IMessageReceiver, IDisposable
{
    private const long QueuedBytesMax = 64 * 1024 * 1024;
    private readonly Lock _gate = new();
    private readonly Dictionary<ulong, PendingReply> _pending = [];
    private readonly OutgoingBatches _outgoing = new(ClientProtocol.BatchSizeTarget);
    private readonly WakeSignal _signal = new(isDeferred: true);
    private readonly CancellationTokenSource _stop = new();
    private readonly TimeProvider _time;
    private readonly int _resultSizeMax;
    private readonly Action<Silence> _onSilence;
    private readonly Action<NamedMembers>? _onMembers;
    private IDialledStream? _call;
    private ulong _lastId;
    private int _messageSizeMax = int.MaxValue;
    private volatile bool _isClosed;
    private EndpointReply _unsentReply = EndpointReply.NotSent("the connection is closed");
    private bool _retired;
    private volatile bool _isThroughGateway;
    private volatile bool _isNodeUnavailable;
    private volatile bool _isMisdirected;
    private volatile bool _isToUnjoinedNode;
    private volatile bool _hasNodeJoined;

    /// <param name="time">The clock for deadlines.</param>
    /// <param name="resultSizeMax">The maximum size of a result that this process accepts, in bytes.</param>
    /// <param name="onMembers">See <see cref="IRemoteEndpoint.OnMembers"/>.</param>
    /// <param name="onSilence">Called repeatedly while calls wait and the node has sent no data for 1 s.</param>
    public CallStream(TimeProvider time, int resultSizeMax, Action<Silence> onSilence, Action<NamedMembers>? onMembers = null)
    {
        _time = time;
        _onSilence = onSilence;
        _onMembers = onMembers;
        _resultSizeMax = resultSizeMax;
        Stopped = _stop.Token;
        _sweep = time.CreateTimer(static state => ((CallStream)state!).Sweep(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>True if the stream has ended and accepts no more calls.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>True until the node has accepted the stream, or it has ended.</summary>
    public bool IsOpening => Volatile.Read(ref _call) is null && !IsClosed;

    /// <summary>Whether the stream has ended for lack of credentials or of room. Set before it ends.</summary>
    public bool IsRefused { get; set; }

    /// <summary>Cancelled when the stream is disposed.</summary>
    public CancellationToken Stopped { get; }

    /// <summary>Whether a new connection to the same address may reach another node.</summary>
    public bool IsThroughGateway => _isThroughGateway;

    /// <summary>The number of members that a gateway has named when the stream opened; otherwise 0.</summary>
    public int MembersBehindGateway => ClientProtocol.SizeIn(_call?.Headers.GetValue(ClientProtocol.GatewayHeader)) ?? 0;

    /// <summary>Whether the node has refused or held up calls that another node might answer.</summary>
    public bool IsNodeUnavailable => _isNodeUnavailable;

    /// <summary>The dialled address.</summary>
    public string? Address { get; init; }

    /// <summary>Whether the client is a node's own.</summary>
    public bool IsOfMember { get; init; }

    /// <summary>Whether the node has named the dialled address as that of another node: the name has led to the wrong one.</summary>
    public bool IsMisdirected => _isMisdirected;

    /// <summary>The transport of the opened stream.</summary>
    public string Transport => _call!.Transport;

    /// <inheritdoc cref="IDialledStream.IsFallback"/>
    public bool IsFallback => _call!.IsFallback;

    /// <summary>The <c>cluster_id</c> that the node of the opened stream has named; null for none.</summary>
    public string? ClusterId => _call!.Headers.GetValue(ClientProtocol.ClusterHeader);

    /// <summary>The cluster that the node of the opened stream has named; null if its release names none.</summary>
    public ClusterIdentity? Identity => ClusterIdentity.Parse(_call!.Headers.GetValue(ClientProtocol.IdentityHeader));

    /// <summary>Whether the node had no cluster when the stream opened.</summary>
    public bool IsToUnjoinedNode => _isToUnjoinedNode;

    /// <summary>Whether such a node has given a result since, so that it has a cluster.</summary>
    public bool HasNodeJoined => _hasNodeJoined;

    /// <summary><see cref="ClusterPin.Moves"/> when the stream was created.</summary>
    public int Moves { get; init; }

    /// <summary>Queues a call. If the stream has ended, the call ends like those that were still queued then.</summary>
    public ValueTask<EndpointReply> SendAsync(in ClientRequest request, CancellationToken cancellationToken) =>
        SendAsync(request, cancellationToken, out _);

    /// <summary>Also tells whether the stream refused the call because it was retired.</summary>
    public ValueTask<EndpointReply> SendAsync(in ClientRequest request, CancellationToken cancellationToken, out bool wasRetired)
    {
        ValueTask<EndpointReply> reply;
        bool mayRetire;
        lock (_gate)
        {
            wasRetired = _retired;
            if (IsClosed || _retired)
                return ValueTask.FromResult(_unsentReply);

            if (_outgoing.QueuedBytes > QueuedBytesMax)
            {
                return ValueTask.FromResult(new EndpointReply
                {
                    Status = ReplyStatus.Overloaded,
                    Message = $"The client already has {_outgoing.QueuedBytes} bytes of calls that wait to be sent to the node.",
                });
            }

            Enqueue(request, cancellationToken, out reply);
            mayRetire = NoteRelease(request);
        }

        if (mayRetire)
            Retire();
        _signal.Set();
        return reply;
    }

    /// <summary>Opens the stream. Returns once the node has accepted it.</summary>
    /// <exception cref="RpcException">The node is unreachable or refuses the stream.</exception>
    /// <exception cref="OperationCanceledException">The node accepted the connection, but not the stream.</exception>
    public async Task OpenAsync(NodeDialler dialler, ClientSecurityOptions security, CancellationToken cancellationToken)
    {
        using var opening = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, Stopped);
        Metadata sent = await HeadersAsync(security, opening.Token).ConfigureAwait(false);
        Attach(await dialler.OpenAsync(ClientProtocol.Call, sent, greeting: null, opening.Token).ConfigureAwait(false));
    }

    /// <summary>Whether the node accepts a stream like this opened one over another transport. Sends no call.</summary>
    /// <inheritdoc cref="OpenAsync" path="/exception"/>
    public async Task<bool> ProbeUpgradeAsync(NodeDialler dialler, ClientSecurityOptions security, CancellationToken cancellationToken)
    {
        Metadata sent = await HeadersAsync(security, cancellationToken).ConfigureAwait(false);
        using IDialledStream probe = await dialler
            .RenewAsync(_call!, ClientProtocol.Call, sent, greeting: null, mayFallBack: false, cancellationToken).ConfigureAwait(false);
        return probe.Transport != Transport && !probe.IsBeingRefused && probe.Headers.Get(ClientProtocol.FullHeader) is null;
    }

    /// <summary>Takes the stream that was opened.</summary>
    public void Attach(IDialledStream opened)
    {
        // Under the lock of End, so that either it sees the stream, or this method sees the end.
        lock (_gate)
        {
            _call = opened;
            _missingReplies.Clear();
        }

        _isThroughGateway = opened.Headers.Get(ClientProtocol.GatewayHeader) is not null;
        _isToUnjoinedNode = Identity is { IsNone: true };
        if (IsClosed)
            _call.Dispose();
        if (ClientProtocol.AcceptedBy(_call.Headers) is { } size)
            _messageSizeMax = ConnectionSettings.WithOverhead(size, ClientRequestCodec.OverheadMax);
    }

    /// <summary>Sends calls and receives replies until the opened stream ends.</summary>
    /// <returns>Why the stream ended. All its pending calls end with the same reason.</returns>
    public async Task<string> ServeAsync()
    {
        // Calls that were written would count as lost, although this node reads none.
        if (_call!.Headers.Get(ClientProtocol.FullHeader) is not null)
        {
            End(ClientProtocol.Full, ReplyStatus.Overloaded);
            return ClientProtocol.Full;
        }

        string reason = "the node ended the stream";
        ReplyStatus refusal = ReplyStatus.Ok;
        Task writing = _call.IsBeingRefused ? Task.CompletedTask : WriteAsync(_call);
        try
        {
            await _call.ReadAllAsync(this, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            reason = ConnectionFailure.Reason(e);
            refusal = RefusalOf(e);
        }

        End(reason, refusal);
        await writing.ConfigureAwait(false);
        return _unsentReply.Message!; // this side may have ended the stream first
    }

    /// <summary>Ends the stream. Its pending calls end as <see cref="Delivery.NotSent"/> or <see cref="Delivery.Lost"/>.</summary>
    public void End(string reason) => End(reason, ReplyStatus.Ok);

    private async Task<Metadata> HeadersAsync(ClientSecurityOptions security, CancellationToken cancellationToken)
    {
        Metadata headers = ClientProtocol.Accept(_resultSizeMax);
        if (IsOfMember)
            headers.Add(ClientProtocol.MemberHeader, "1");
        await security.AddCredentialsAsync(headers, cancellationToken).ConfigureAwait(false);
        return headers;
    }

    /// <summary>A node refuses only at the opening. A proxy can refuse later, when the node may have executed calls.</summary>
    private ReplyStatus RefusalOf(Exception failure) =>
        ClientProtocol.AcceptedBy(_call!.Headers) is null ? ConnectionFailure.RefusalOf(failure) : ReplyStatus.Ok;

    /// <summary>Ends the stream. If the node refused the caller, its calls are answered with that refusal.</summary>
    private void End(string reason, ReplyStatus refusal)
    {
        lock (_gate)
        {
            if (IsClosed)
                return;

            // These allocate, so they come first: without memory the stream stays open, and its calls still time out.
            var refused = new EndpointReply { Status = refusal, Message = reason };
            (EndpointReply unsent, EndpointReply sent) =
                refusal == ReplyStatus.Ok ? (EndpointReply.NotSent(reason), EndpointReply.Lost(reason)) : (refused, refused);
            IsRefused |= refusal != ReplyStatus.Ok;
            (_unsentReply, _isClosed) = (unsent, true);
            foreach ((_, PendingReply pending) in _pending)
                pending.Settle(WasSent(pending) ? sent : unsent);
            _pending.Clear();
            _timedOut.Clear();
            _watches = 0;
            _outgoing.Clear();
            _sweep.Dispose();
            _lingering?.Dispose();
        }

        // Disposing the call cancels it if it is still running. That also ends a write that waits for the node to read.
        _call?.Dispose();
        _signal.Set();
    }

    /// <summary>Ends the stream, or the attempt to open it.</summary>
    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
        End("the client was disposed");
    }

    private void Enqueue(in ClientRequest request, CancellationToken cancellationToken, out ValueTask<EndpointReply> reply)
    {
        ulong id = Append(request);
        PendingReply pending = PendingReply.Rent();
        pending.Id = id;
        pending.Owner = this;
        pending.Kind = request.Kind;
        pending.Machine = request.Machine;
        pending.MayBeSlow = request.MayBeSlow;
        pending.InPages = request.InPages;
        pending.Late = request.Late;
        SetDeadline(pending, request);
        reply = pending.Task;
        Add(pending);
        if (cancellationToken.CanBeCanceled)
            pending.Watch(OnCancelled, cancellationToken);
        else
            pending.Watch(OnWithdrawn, request.Withdrawal);
    }
}
