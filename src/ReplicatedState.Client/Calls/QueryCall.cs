using ReplicatedState.Client.Sessions;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Calls;

/// <summary>One query call. A query changes nothing, so every attempt may be repeated on any node.</summary>
/// <remarks>
/// Any node can answer at any consistency. Queries that only the leader can answer on its own go to the leader; the others go to the first
/// configured node. A node's own client asks that node first while it can answer: another node answers too, and would be asked for ever.
/// </remarks>
internal sealed class QueryCall : PooledCall<QueryCall>
{
    private ReadConsistency _consistency;
    private bool _ownSession;
    private bool _hasTurn;

    /// <summary>Whether the call has made an attempt.</summary>
    public bool WasSent { get; set; }

    /// <summary>Whether the result is a sequence to be returned in pages.</summary>
    public bool InPages { get; set; }

    public override TimeSpan Lifetime => Environment.CallTimeout;

    public override IClientEndpoint Target
    {
        get
        {
            (IClientEndpoint preferred, IClientEndpoint own) = (base.Target, Environment.Directory.First);
            return preferred != own && !WasSent && Route.AsksOwnNode(_consistency.Level) ? own : preferred;
        }
    }

    protected override PreferredEndpoint Preferred => Route.PreferredFor(_consistency.Level);

    protected override bool IsRead => true;

    protected override bool IsLocal => _consistency.Level == ConsistencyLevel.Local;

    protected override RetryWait LeaderWait => Route.ReaderWait;

    protected override bool MayPoll => base.MayPoll && _consistency.Level is ConsistencyLevel.Linearizable or ConsistencyLevel.Lease;

    protected override CancelledCalls Cancelled => Route.CancelledQueries(_consistency.Level);

    /// <summary>Starts a call with an encoded query. The caller keeps ownership of the buffer.</summary>
    /// <param name="request">The encoded query.</param>
    /// <param name="consistency">The query's consistency.</param>
    /// <param name="seen">
    /// Records the state that the reply has seen. Also the state that a query at <see cref="ReadConsistency.Session"/> must see.
    /// </param>
    public void Begin(RequestBuffer request, ReadConsistency consistency, SeenHistory seen)
    {
        Request = request;
        WasSent = MayHaveExecuted = false;
        _ownSession = consistency == ReadConsistency.Session;
        _consistency = seen.Resolve(consistency);
        Seen = seen;
    }

    /// <summary>Ends the call.</summary>
    public void Finish()
    {
        Request = null;
        ReturnTurn();
    }

    /// <summary>A query whose result was dropped also waits behind the others of its kind. First attempts wait for nothing.</summary>
    public override async ValueTask WaitAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        // After another drop, the turn rests with its query. That fits the window to a node that keeps less than usual.
        if (!LagsInReading)
            ReturnTurn();
        await base.WaitAsync(delay, cancellationToken).ConfigureAwait(false);
        if (!LagsInReading)
            return;
        ReturnTurn();

        // First attempts pass the queue, so under a lasting load it may hardly move. The query then competes with them.
        TimeSpan patience = Max(Remaining / 4, TimeSpan.Zero);
        _hasTurn = await Route.RefusedQueries.TryTakeAsync(1, patience, cancellationToken).ConfigureAwait(false);
    }

    public override ValueTask<EndpointReply> SendAsync(IClientEndpoint endpoint, CancellationToken cancellationToken)
    {
        // The first attempt follows at once, and needn't read the clock.
        TimeSpan remaining = WasSent ? Remaining : Lifetime;
        WasSent = true;
        ValueTask<EndpointReply> reply = endpoint.SendAsync(
            new ClientRequest
            {
                Kind = ClientCallKind.Query,
                Machine = Route.Machine,
                Consistency = _consistency,
                InPages = InPages,
                Withdrawal = InPages ? cancellationToken : default,
                TraceParent = TraceParent,
                Payload = Request!.Written,
                Timeout = Environment.AttemptTimeout(remaining),
                TimeoutInQueue = remaining,
                MayBeSlow = MayHaveExecuted && Lifetime - remaining >= Silence.Threshold,
            },
            InPages && !cancellationToken.IsCancellationRequested ? CancellationToken.None : cancellationToken);
        return InPages ? RemoteResult.AwaitFirstPageAsync(Environment, endpoint, reply.AsTask(), cancellationToken) : reply;
    }

    public override ConsensusException End(ConsensusException refusal)
    {
        if (_ownSession && refusal is InvalidConsistencyException)
            Seen!.Forget(_consistency.Token);
        return refusal;
    }

    protected override void NoteResult(in EndpointReply reply, IClientEndpoint endpoint)
    {
        base.NoteResult(reply, endpoint);
        Route.EndReaderWaitAfter(_consistency.Level);
        if (reply.Body.Bytes.Length is > ClientProtocol.SmallResultMax and int bytes)
        {
            int average = Route.LargeResultBytes;
            Route.LargeResultBytes = average + ((bytes - average) / 4);
        }
    }

    protected override AttemptOutcome EvaluateSession(in EndpointReply reply) => AttemptOutcome.Failed(Refusal.ToException(reply));

    private void ReturnTurn()
    {
        if (_hasTurn)
            Route.RefusedQueries.Return(1);
        _hasTurn = false;
    }
}
