using ReplicatedState.Client.Sessions;

namespace ReplicatedState.Client.Calls;

/// <summary>
/// One command call. Every attempt repeats the same session and sequence number, or the same idempotency key without a session, so that the
/// group executes the command at most once.
/// </summary>
/// <remarks>
/// <see cref="ReplyStatus.SessionExpired"/>, <see cref="ReplyStatus.AlreadyAcknowledged"/> and <see cref="ReplyStatus.WindowExceeded"/>
/// mean that <em>this attempt</em> was not executed. If no earlier attempt can have been executed either, the command gets another session.
/// Otherwise that could execute it twice. It then waits for room in a full session; in the other cases its outcome is unknown.
/// </remarks>
internal sealed class CommandCall : PooledCall<CommandCall>
{
    private static readonly TimeSpan LastAttemptMax = TimeSpan.FromMilliseconds(250);

    /// <summary>How long every group keeps an idempotency key or an unused session, whatever the client's options say.</summary>
    private static readonly TimeSpan GroupTtl = TimeSpan.FromMinutes(10);

    private LateResult _late = new();
    private SessionSlot _slot;
    private ReadOnlyMemory<byte> _key;
    private string? _caller;
    private DateTimeOffset _keyUsedAt;
    private int _movesOfLate;
    private int _room;
    private int? _resultBytes;
    private bool _hasTurn;
    private bool _wasQueued;
    private bool _wasBehindOthers;
    private bool _isResultLate;

    /// <summary>At most half the session's lifetime, so that no retry arrives after its session or idempotency key has expired.</summary>
    public override TimeSpan Lifetime => Min(Environment.CallTimeout, new TimeSpan(Environment.Options.SessionTtl.Ticks / 2));

    /// <summary>Whether the session's opening has failed for lack of time. Timers may fire a little early.</summary>
    private bool HasOpeningExpired => Route.Sessions.FailedOpeningTook >= Environment.CallTimeout * 0.9;

    /// <summary>With limited retries, an attempt's end can be the call's. A node's own client has no timer to enforce it.</summary>
    private bool MayOutlastAttempt => Environment.Options.Resilience is { EnableRetry: true, MaxRetries: null };

    protected override PreferredEndpoint Preferred => Route.Leader;

    protected override RetryWait LeaderWait => Route.LeaderWait;

    protected override CancelledCalls Cancelled => Route.CancelledCommands;

    /// <summary>Starts a call with an encoded command. The caller keeps ownership of the buffer.</summary>
    /// <param name="request">The encoded command.</param>
    /// <param name="key">The idempotency key, which replaces the session; empty for none.</param>
    /// <param name="seen">Records the state that the reply has seen.</param>
    /// <param name="caller">The caller on whose behalf the command is sent; null for the client itself.</param>
    public void Begin(RequestBuffer request, ReadOnlyMemory<byte> key, SeenHistory seen, string? caller)
    {
        Seen = seen;
        Request = request;
        _key = key;
        _caller = caller;
        if (key.IsEmpty)
            Route.Sessions.NoteUse(StartedAt, GroupTtl - Min(Lifetime, GroupTtl / 2));
    }

    /// <summary>Ends the call. Its sequence number is never sent again.</summary>
    public void Finish()
    {
        Route.Sessions.Return(_slot, _resultBytes);
        (_slot, _resultBytes, _wasQueued) = (default, null, false);
        ReturnRoom();
        Request = null;
        _key = default;
        _caller = null;
    }

    public override ValueTask PrepareAsync(CancellationToken cancellationToken)
    {
        // If the call's time ended during one more attempt, the caller wouldn't learn that the command wasn't executed.
        if (LacksRoom && !MayHaveExecuted && Remaining < Min(Lifetime / 20, LastAttemptMax))
            throw Expire();

        // A command with a slot never waits for a turn, because those that have one may wait for it.
        if (!_hasTurn && _slot.IsEmpty && _key.IsEmpty && !(_hasTurn = Route.Turns.TryTake(1)))
            return TakeTurnAsync(cancellationToken);
        if (_room == 0 && Request!.Written.Length > CallWindow.SmallBytesMax)
            return TakeRoomAsync(Request.Written.Length, cancellationToken);

        // The call's own clock stands still while the computer sleeps, but the key's doesn't. An expired session is refused by the group.
        if (MayHaveExecuted && !_key.IsEmpty
            && Environment.Options.TimeProvider.GetUtcNow() - _keyUsedAt > Min(Environment.Options.SessionTtl, GroupTtl) * 0.75)
            throw new ClusterUnreachableException("The call has lasted so long that its idempotency key may have expired.");
        if (_slot.Session is { IsAbandoned: true })
        {
            if (MayHaveExecuted)
                throw new ClusterUnreachableException("The cluster that got the command was replaced, restored or recovered meanwhile.");
            _slot = default;
        }

        bool isReady = !_slot.IsEmpty || !_key.IsEmpty || Route.Sessions.TryTake(out _slot);
        return isReady ? ValueTask.CompletedTask : TakeSlotAsync(cancellationToken);
    }

    public override ValueTask<EndpointReply> SendAsync(IClientEndpoint endpoint, CancellationToken cancellationToken)
    {
        if (MayHaveExecuted && TakeLateResult() is { } late)
            return new(late);
        ulong acknowledged = _slot.Session?.AcknowledgedUpTo ?? 0;
        _wasBehindOthers = _slot.Sequence > acknowledged + 1;
        if (Environment.Directory.Moves is var moves && moves != _movesOfLate)
            (_late, _movesOfLate) = (new LateResult(), moves); // attempts at the former cluster keep the old object
        if (!_key.IsEmpty && !MayHaveExecuted)
            _keyUsedAt = Environment.Options.TimeProvider.GetUtcNow();
        TimeSpan remaining = Remaining;
        TimeSpan timeout = Environment.AttemptTimeout(remaining);
        return endpoint.SendAsync(
            new ClientRequest
            {
                Kind = ClientCallKind.Command,
                Machine = Route.Machine,
                Session = _slot.Session?.Id ?? 0,
                Owner = _slot.Session,
                Consistency = _slot.Session?.Origin ?? default,
                Sequence = _slot.Sequence,
                AcknowledgedUpTo = acknowledged,
                IdempotencyKey = _key,
                Caller = _caller,
                TraceParent = TraceParent,
                Payload = Request!.Written,
                Timeout = timeout,
                TimeoutInQueue = remaining,
                GraceMs = MayOutlastAttempt ? (int)Math.Clamp((remaining - timeout).TotalMilliseconds, 0, int.MaxValue) : 0,
                Late = _late,
            },
            cancellationToken);
    }

    /// <summary>A stream delivers an attempt's result before the reply to its retry, which lacks a large one.</summary>
    public override AttemptOutcome Conclude(in AttemptOutcome last) =>
        last.Error is not null && TakeLateResult() is { } late ? Evaluate(late, Target) : last;

    public override ValueTask WaitAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        // A later command may reach the next leader first, and end this delay.
        if (LacksLeader && delay > TimeSpan.Zero)
            ReturnRoom();

        // A full session only gains room when its first command ends, so that one doesn't sit out its delay.
        return LacksRoom && _wasBehindOthers && !_slot.IsEmpty
            ? new(Route.Sessions.WaitUntilFirstAsync(_slot, new RetryWait(Environment.Options.TimeProvider), delay, cancellationToken))
            : base.WaitAsync(delay, cancellationToken);
    }

    protected override AttemptOutcome EvaluateSession(in EndpointReply reply)
    {
        bool isFull = reply.Status == ReplyStatus.WindowExceeded;
        if (_slot.IsEmpty || (MayHaveExecuted && !isFull))
            return AttemptOutcome.Failed(End(Refusal.ToException(reply)));
        Route.Sessions.Retire(_slot.Session!, isFull);
        if (MayHaveExecuted && reply.Code != ReplyCodes.NeverExecuted)
            return RetryLater();
        MayHaveExecuted = false;
        Route.Sessions.Return(_slot);
        _slot = default;
        if (isFull)
            ReturnRoom(); // the results that have filled the session have lowered the number of turns
        return RetryAtOnce();
    }

    public override ConsensusException End(ConsensusException refusal) => MayHaveExecuted ? Failures.ToUnknownOutcome(refusal) : refusal;

    protected override void LeaveSlowNode() => _ = Route.LeaderSearch.CheckSlowLeaderAsync();

    protected override void NoteResult(in EndpointReply reply, IClientEndpoint endpoint)
    {
        base.NoteResult(reply, endpoint);
        _resultBytes = reply.Status == ReplyStatus.ReplyUnavailable ? null : reply.Body.Bytes.Length; // a dropped result wasn't small
        if (_isResultLate)
            return; // it came from an earlier attempt's node
        Route.Reader.MoveTo(endpoint);
        Route.LeaderWait.End();
        Route.ReaderWait.End();
    }

    private EndpointReply? TakeLateResult()
    {
        // If the client has moved since, the next cluster may lack the command.
        EndpointReply? late = _movesOfLate == Environment.Directory.Moves ? _late.Take() : null;
        _isResultLate = late is not null;
        return late;
    }

    /// <summary>Waits for half of the remaining time at most. Under a lasting overload, every command would be sent too late.</summary>
    private async ValueTask TakeRoomAsync(int bytes, CancellationToken cancellationToken)
    {
        ValueTask<bool> room = Route.Window.TryTakeAsync(bytes, Max(Remaining / 2, TimeSpan.Zero), cancellationToken);
        _wasQueued |= !room.IsCompleted;
        if (!await room.ConfigureAwait(false))
            throw new OverloadedException(
                $"The command has waited too long behind {CallWindow.Bytes >> 20} MiB of this client's other commands. "
                + "Send fewer large commands at once, or raise CallTimeout.");
        _room = bytes;
        await PrepareAfterWaitAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask TakeTurnAsync(CancellationToken cancellationToken)
    {
        ReturnRoom(); // commands with a turn may wait for it
        _wasQueued = true;
        _hasTurn = await Route.Turns.TryTakeAsync(1, Max(Remaining * 0.75, TimeSpan.Zero), cancellationToken).ConfigureAwait(false);
        if (!_hasTurn)
            throw new OverloadedException(
                "The command has waited too long behind this client's unanswered commands. "
                + "If the cluster is healthy, send fewer at once, let them return less, or raise CallTimeout.");
        await PrepareAfterWaitAsync(cancellationToken).ConfigureAwait(false);
    }

    private ValueTask PrepareAfterWaitAsync(CancellationToken cancellationToken) => Environment.Retries.IsClosed
        ? throw new ClusterUnreachableException("The client was disposed while the command waited behind others.")
        : PrepareAsync(cancellationToken);

    private void ReturnRoom()
    {
        if (_room > 0)
            Route.Window.Return(_room);
        if (_hasTurn)
            Route.Turns.Return(1);
        (_room, _hasTurn) = (0, false);
    }

    private async ValueTask TakeSlotAsync(CancellationToken cancellationToken)
    {
        try
        {
            try
            {
                // An opening is shared, and has a lifetime of its own. Only a command that hasn't waited yet can wait for its end.
                if (!_wasQueued)
                    await Route.Sessions.WaitForOpeningAsync(cancellationToken).ConfigureAwait(false);
                if (!Route.Sessions.TryTake(out _slot))
                    await TakeSlotInTimeAsync(earlier: null, cancellationToken).ConfigureAwait(false);
            }
            catch (ConsensusException failure) when (Remaining > TimeSpan.Zero && HasOpeningExpired)
            {
                // The opening began before this command, which has time for another.
                await TakeSlotInTimeAsync(failure, cancellationToken).ConfigureAwait(false);
            }

            if (Remaining <= TimeSpan.Zero)
                throw Expire();
        }
        catch (ConsensusException)
        {
            await SharedThread.LeaveAsync(Environment.Options.TimeProvider);
            throw;
        }
    }

    private async ValueTask TakeSlotInTimeAsync(ConsensusException? earlier, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Max(Remaining, TimeSpan.Zero), Environment.Options.TimeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token);
        try
        {
            _slot = await Route.Sessions.TakeAsync(either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw earlier ?? Expire();
        }
    }
}
