using System.Threading.Tasks.Sources;

namespace ReplicatedState.Client;

/// <summary>
/// A pooled object that completes one attempt. It is awaited once and settled once. For implementations of <see cref="IClientEndpoint"/>.
/// </summary>
/// <remarks>
/// The awaiting code continues on the thread pool, never on the settling thread, which reads a socket or runs a node. The endpoint must
/// ensure that only one thread settles a pending reply: the thread that removed it from the endpoint's table.
/// </remarks>
public sealed class PendingReply : IValueTaskSource<EndpointReply>, IThreadPoolWorkItem
{
    /// <summary>The message of a cancellation that has kept the attempt from leaving this process.</summary>
    /// <remarks>It has no exception type of its own, because it reaches callers, whose tests may expect the exact type.</remarks>
    internal const string CancelledUnsent = "The call was cancelled before it was sent.";

    private const int PooledMax = 8192;
    private ManualResetValueTaskSourceCore<bool> _core;
    private EndpointReply _reply;
    private OperationCanceledException? _cancelled;
    private CancellationTokenRegistration _watch;
    private bool _watched;
    private bool _kept;
    private bool _isSettled;

    private PendingReply()
    {
    }

    /// <summary>For the endpoint: the id under which it tracks the attempt.</summary>
    public ulong Id { get; set; }

    /// <summary>For the endpoint: when the attempt times out, in a unit of the endpoint's choice.</summary>
    public long Deadline { get; set; } = long.MaxValue;

    /// <summary>For the endpoint: an object for the callback of <see cref="Watch"/>.</summary>
    public object? Owner { get; set; }

    /// <summary>For the endpoint: the kind of the call.</summary>
    internal ClientCallKind Kind { get; set; }

    /// <summary>For the endpoint: the machine of the call.</summary>
    internal string? Machine { get; set; }

    /// <summary>For the endpoint: whether the call is a query that has silenced a node before.</summary>
    internal bool MayBeSlow { get; set; }

    /// <summary>For the endpoint: whether the reply may open a paged result.</summary>
    internal bool InPages { get; set; }

    /// <summary>For the endpoint: by how much <see cref="Deadline"/> is renewed, and up to when.</summary>
    internal (long By, long Until) Renewal { get; set; }

    /// <inheritdoc cref="ClientRequest.Late"/>
    internal LateResult? Late { get; set; }

    /// <summary>Takes an unsettled object from the pool. It returns to the pool by itself after it was settled and awaited.</summary>
    public static PendingReply Rent() => ObjectPool<PendingReply>.Take() ?? new PendingReply();

    /// <summary>The task for the caller. Await it exactly once.</summary>
    public ValueTask<EndpointReply> Task => new(this, _core.Version);

    /// <summary>
    /// Registers a callback for the caller's cancellation; it receives this object. Call it at most once per use, before the object can be
    /// settled: under the endpoint's lock.
    /// </summary>
    public void Watch(Action<object?, CancellationToken> onCancelled, CancellationToken token)
    {
        if (!token.CanBeCanceled)
            return;
        _watched = true;
        _watch = token.UnsafeRegister(onCancelled, this);
    }

    /// <summary>Completes the attempt with its outcome.</summary>
    public void Settle(in EndpointReply reply)
    {
        _reply = reply;
        Finish();
    }

    /// <summary>Completes the attempt as cancelled by the caller.</summary>
    public void SettleCancelled(CancellationToken token)
    {
        _cancelled = new OperationCanceledException(token);
        Finish();
    }

    /// <summary>Completes an attempt as cancelled that was not sent, and never will be.</summary>
    internal void SettleCancelledUnsent(CancellationToken token)
    {
        _cancelled = new OperationCanceledException(CancelledUnsent, token);
        Finish();
    }

    /// <summary>With <see cref="SettleOnCancellation"/>: whether the caller has cancelled, or <see cref="TrySettle"/> was called.</summary>
    internal bool IsSettled => Volatile.Read(ref _isSettled);

    /// <summary>
    /// For an endpoint without a table: a cancellation settles the attempt, unless <see cref="TrySettle"/> came first. A cancelled object
    /// is never reused, so the endpoint may keep it until it has the reply.
    /// </summary>
    internal void SettleOnCancellation(CancellationToken token) => Watch(
        static (state, cancelled) =>
        {
            var pending = (PendingReply)state!;
            if (!Interlocked.Exchange(ref pending._isSettled, true))
                pending.SettleCancelled(cancelled);
        },
        token);

    /// <summary>Completes the attempt with its outcome. False if the caller has cancelled it.</summary>
    internal bool TrySettle(in EndpointReply reply)
    {
        if (Interlocked.Exchange(ref _isSettled, true))
            return false;
        Settle(reply);
        return true;
    }

    private void Finish()
    {
        // A callback that is already running still refers to this object. The object then keeps its id and is not reused: the callback must
        // find no entry under that id, and not the next caller's attempt.
        if (_watched && !_watch.Unregister())
            _kept = true;
        SettledReplies.Shared.Add(this);
    }

    void IThreadPoolWorkItem.Execute()
    {
        if (_cancelled is { } cancelled)
            _core.SetException(cancelled);
        else
            _core.SetResult(true);
    }

    EndpointReply IValueTaskSource<EndpointReply>.GetResult(short token)
    {
        // A result that is read early or twice must not recycle the object: another call would get this one's reply.
        if (_core.GetStatus(token) == ValueTaskSourceStatus.Pending)
            throw new InvalidOperationException("The reply hasn't arrived yet. Await the task, exactly once.");
        try
        {
            _core.GetResult(token);
            return _reply;
        }
        finally
        {
            Recycle();
        }
    }

    ValueTaskSourceStatus IValueTaskSource<EndpointReply>.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource<EndpointReply>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);

    private void Recycle()
    {
        if (_kept)
            return;
        _core.Reset();
        _reply = default;
        _cancelled = null;
        _watch = default;
        _watched = false;
        _isSettled = false;
        Owner = null;
        Late = null;
        Deadline = long.MaxValue;
        ObjectPool<PendingReply>.Return(this, PooledMax);
    }
}
