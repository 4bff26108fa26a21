using System.Runtime.CompilerServices;
using ReplicatedState.Client.Sessions;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Calls;

/// <summary>One call of a user, from its first attempt to its end. Not safe for concurrent use.</summary>
/// <remarks>
/// A call object whose first attempt succeeded is in its initial state, and is pooled. One that was retried is left to the garbage
/// collector.
/// </remarks>
internal abstract class RetriedCall(CallEnvironment environment)
{
    /// <summary>Longer than an election, so that a client stays with its node while the group only changes leaders.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private RetrySchedule _schedule = new(environment.Options.Resilience);
    private int _refusers;
    private bool _wasRedirected;
    private int _overloaded;
    private bool _wasWoken;
    private bool _hasLostPatience;

    /// <summary>The timestamp from which <see cref="Lifetime"/> counts.</summary>
    public long StartedAt { get; set; } = environment.Options.TimeProvider.GetTimestamp();

    /// <summary>Records the state that the call has seen; null if it isn't needed.</summary>
    protected SeenHistory? Seen { get; set; }

    protected CallEnvironment Environment { get; } = environment;

    /// <summary>The maximum duration of the call.</summary>
    public abstract TimeSpan Lifetime { get; }

    /// <summary>The remaining part of <see cref="Lifetime"/>.</summary>
    public TimeSpan Remaining => Lifetime - Environment.Options.TimeProvider.GetElapsedTime(StartedAt);

    /// <summary>The timeout of the next attempt.</summary>
    protected TimeSpan AttemptTimeout => Environment.AttemptTimeout(Remaining);

    /// <summary>True if an earlier attempt may have been executed, or may still be executed.</summary>
    protected bool MayHaveExecuted { get; set; }

    /// <summary>True if the last attempt was refused for lack of room, which may be that of its session.</summary>
    protected bool LacksRoom { get; private set; }

    /// <summary>True if the last attempt was refused because too many replies waited for this client.</summary>
    protected bool LagsInReading { get; private set; }

    /// <summary>True if the last attempt has reached no leader.</summary>
    protected bool LacksLeader { get; private set; }

    /// <summary>The node that returned the result; null before.</summary>
    public IClientEndpoint? AnsweredBy { get; private set; }

    /// <summary>The trace context that every attempt carries; null for none.</summary>
    public string? TraceParent { get; set; }

    /// <summary>The node for the next attempt.</summary>
    public virtual IClientEndpoint Target => Preferred.Current;

    /// <summary>True if no other node can answer the call, so that a refusal by this node is final.</summary>
    protected virtual bool IsBoundToNode => false;

    /// <summary>True if the call asks for the state of the node itself, so that a node's own client reports its halt.</summary>
    protected virtual bool IsLocal => false;

    /// <summary>The preferred node of the call.</summary>
    protected abstract PreferredEndpoint Preferred { get; }

    /// <summary>Where the call waits while it finds no leader; null if it needs none.</summary>
    protected virtual RetryWait? LeaderWait => null;

    /// <summary>The cancellations of calls like this one; null if they say nothing about the node.</summary>
    protected virtual CancelledCalls? Cancelled => null;

    private FailedAttempts Failures => field ??= new FailedAttempts();

    /// <summary>Restarts the measurement of the call's duration.</summary>
    protected void Restart() => StartedAt = Environment.Options.TimeProvider.GetTimestamp();

    public static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;

    /// <summary>Makes one attempt and evaluates its reply.</summary>
    /// <exception cref="OperationCanceledException">The caller cancelled the call, or its lifetime is over.</exception>
    /// <exception cref="ConsensusException">The attempt could not be prepared, and was not sent.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<AttemptOutcome> AttemptAsync(CancellationToken cancellationToken)
    {
        await PrepareAsync(cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        IClientEndpoint endpoint = Target;
        EndpointReply reply;
        try
        {
            reply = await SendAsync(endpoint, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (e.Message != PendingReply.CancelledUnsent)
        {
            MayHaveExecuted = true;
            throw;
        }

        return Evaluate(reply, endpoint);
    }

    /// <summary>Waits for the next attempt. Only one wait ends early: a call that fails where others succeed has to back off.</summary>
    public virtual async ValueTask WaitAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        if (delay > TimeSpan.Zero && LacksLeader && !_wasWoken && LeaderWait is { } wait)
            _wasWoken = await wait.WaitAsync(delay, cancellationToken).ConfigureAwait(false);
        else
            await Task.Delay(delay, Environment.Options.TimeProvider, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Notes that the caller has cancelled the call. If that goes on without a result, later calls go to another node.</summary>
    public void NoteCancelled()
    {
        if (Cancelled?.NoteCancelled(Patience) != true)
            return;
        LearnOwnMembers();
        Preferred.Leave(Preferred.Current);
    }

    /// <summary>Returns the error of a call that ends without a reply.</summary>
    public ConsensusException Expire() => End(Failures.ToException(Lifetime));

    /// <summary>
    /// Converts the error that ends the call to the one that the caller gets. If an earlier attempt may have been executed, a later refusal
    /// doesn't prove that the call was not executed.
    /// </summary>
    public virtual ConsensusException End(ConsensusException refusal) => refusal;

    /// <summary>Acquires what the attempt needs, such as a session. Doesn't send the call itself.</summary>
    public virtual ValueTask PrepareAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <summary>Sends one attempt.</summary>
    public abstract ValueTask<EndpointReply> SendAsync(IClientEndpoint endpoint, CancellationToken cancellationToken);

    /// <summary>Evaluates the statuses that only calls with a session get.</summary>
    protected abstract AttemptOutcome EvaluateSession(in EndpointReply reply);

    /// <summary>Retries at once, with the same preferred node.</summary>
    protected AttemptOutcome RetryAtOnce() => Retry(_schedule.Redirected(Environment.Directory.Count));

    /// <summary>Retries after a delay, with the same preferred node.</summary>
    protected AttemptOutcome RetryLater()
    {
        TimeSpan? delay = _schedule.AfterDelay();

        // A node's own client must not sleep past the moment at which it may ask the other members.
        if (delay is { } wait && Environment.Options.OwnNode is not null && !_hasLostPatience)
            delay = Min(wait, Max(Patience - (Lifetime - Remaining), Environment.Options.Resilience.RetryDelay));
        return Retry(delay);
    }

    /// <summary>
    /// Schedules another attempt. Fails if no retry is left, or if only one node can answer and the call's lifetime ends before the
    /// attempt.
    /// </summary>
    private AttemptOutcome Retry(TimeSpan? after) => after is { } wait && !(IsBoundToNode && wait >= Remaining)
        ? AttemptOutcome.Retry(wait)
        : AttemptOutcome.Failed(Expire());

    /// <summary>Takes a reply that ends the call with success. Any other reply is left to <see cref="Evaluate"/>.</summary>
    public bool TryAccept(in EndpointReply reply, IClientEndpoint endpoint)
    {
        if (reply is not { Delivery: Delivery.Answered, Status: ReplyStatus.Ok })
            return false;
        NoteResult(reply, endpoint);
        return true;
    }

    /// <summary>Evaluates the reply to an attempt.</summary>
    public AttemptOutcome Evaluate(in EndpointReply reply, IClientEndpoint endpoint)
    {
        int nodes = Environment.Directory.Count;
        bool wasRedirected = _wasRedirected;
        _wasRedirected = reply is { Delivery: Delivery.Answered, Status: ReplyStatus.NotLeader };
        LacksLeader = reply.Delivery != Delivery.Answered
            || reply.Status is ReplyStatus.NoLeader or ReplyStatus.NotLeader or ReplyStatus.NodeStopped;
        LacksRoom = reply is { Delivery: Delivery.Answered, Status: ReplyStatus.Overloaded or ReplyStatus.WindowExceeded };
        LagsInReading = LacksRoom && reply.Message == ClientProtocol.SlowClient;
        if (reply.Delivery != Delivery.Answered)
        {
            MayHaveExecuted |= reply.Delivery == Delivery.Lost;
            Failures.NoteUnanswered(reply, endpoint);
            if (wasRedirected)
                ForgetRefusers();
            Preferred.Leave(endpoint);
            return RetryUnreached(nodes);
        }

        if (Refusal.IsResult(reply.Status))
        {
            NoteResult(reply, endpoint);
            return reply.Status == ReplyStatus.Ok ? AttemptOutcome.Succeeded(reply) : AttemptOutcome.Failed(Refusal.ToException(reply));
        }

        Failures.NoteAnswered(reply, endpoint);
        if (IsBoundToNode && reply.Status != ReplyStatus.Overloaded)
            return AttemptOutcome.Failed(End(Failures.LastRefusal!));
        if (Lifetime - Remaining >= Patience)
            LosePatience();
        switch (reply.Status)
        {
            case ReplyStatus.NotLeader:
                if (Preferred.TryFollow(reply.LeaderAddress, endpoint))
                    return Retry(_schedule.Redirected(nodes));
                Preferred.Leave(endpoint);
                return Retry(_schedule.OnAnotherNode(nodes));

            case ReplyStatus.NodeStopped:
            case ReplyStatus.Overloaded when reply.Message == ClientProtocol.Full:
                Preferred.Leave(endpoint);
                return Retry(_schedule.OnAnotherNode(nodes));

            case ReplyStatus.MachineHalted
                when IsLocal && Environment.Options.OwnNode is not null && endpoint == Environment.Directory.First:
                return AttemptOutcome.Failed(End(Failures.LastRefusal!));

            case ReplyStatus.MachineHalted:
            case ReplyStatus.Unauthenticated:
                // Usually every node refuses until an operator acts, so waiting doesn't help. But one node alone may be the cause.
                if (!IsLocal)
                    LearnOwnMembers();
                nodes = Environment.Directory.Count;
                Preferred.Leave(endpoint);
                return ++_refusers < nodes ? Retry(_schedule.OnAnotherNode(nodes)) : AttemptOutcome.Failed(End(Failures.LastRefusal!));

            case ReplyStatus.AccessDenied:
                // The address may have been given to a node of another cluster, which would deny every later call too.
                Preferred.Leave(endpoint);
                return AttemptOutcome.Failed(End(Failures.LastRefusal!));

            case ReplyStatus.NoLeader:
            case ReplyStatus.StaleRead:
                ForgetRefusers();
                Preferred.Leave(endpoint);
                return RetryLater();

            case ReplyStatus.Overloaded:
                // A full queue usually drains quickly. A node that stays overloaded may have lost its leadership because of it.
                if (reply.Code != ReplyCodes.LeaderBusy && (_overloaded++ > 0 || endpoint != Preferred.Current))
                    Preferred.Leave(endpoint);
                return RetryLater();

            case ReplyStatus.DeadlineExceeded:
                // The node didn't get to the call, for example because it lags behind. Another one may.
                Preferred.Leave(endpoint);
                return RetryLater();

            case ReplyStatus.OutcomeUnknown:
                MayHaveExecuted = true;
                return RetryLater();

            case ReplyStatus.SessionExpired:
            case ReplyStatus.AlreadyAcknowledged:
            case ReplyStatus.WindowExceeded:
                return EvaluateSession(reply);

            default:
                return AttemptOutcome.Failed(End(Failures.LastRefusal!));
        }
    }

    protected virtual void NoteResult(in EndpointReply reply, IClientEndpoint endpoint)
    {
        Seen?.Note(reply);
        Cancelled?.NoteResult();
        Preferred.NoteResult();
        AnsweredBy = endpoint;
    }

    protected static TimeSpan Max(TimeSpan a, TimeSpan b) => a > b ? a : b;

    /// <summary>During an election, a call meets the same refusing node again and again, although the others will answer.</summary>
    private void ForgetRefusers()
    {
        if (Lifetime - Remaining < Patience)
            _refusers = 0;
    }

    /// <summary>The delays that grew at the own node say nothing about the other members.</summary>
    private void LosePatience()
    {
        LearnOwnMembers();
        if (Environment.Options.OwnNode is not null && !_hasLostPatience)
            _schedule.RestartDelays();
        _hasLostPatience = true;
    }

    /// <summary>A node's own client knows only that node until it needs another.</summary>
    private void LearnOwnMembers()
    {
        if (Environment.Options.OwnNode is { } own)
            Environment.Directory.Learn(own.Members);
    }

    private AttemptOutcome RetryUnreached(int nodes)
    {
        TimeSpan? after = _schedule.OnAnotherNode(nodes);
        if (after > TimeSpan.Zero)
            Environment.Directory.ResetBackoffs();
        return Retry(after);
    }
}
