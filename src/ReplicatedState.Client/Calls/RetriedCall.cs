using System.Runtime.CompilerServices;
using ReplicatedState.Client.Sessions;

namespace ReplicatedState.Client.Calls;

/// <summary>One call of a user, from its first attempt to its end. Not safe for concurrent use.</summary>
internal abstract partial class RetriedCall
{
    /// <summary>Longer than an election, so that a client stays with its node while the group only changes leaders.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private RetrySchedule _schedule;
    private int _refusers;
    private bool _wasRedirected;
    private int _overloaded;
    private bool _wasWoken;
    private bool _hasLostPatience;

    /// <summary>For a pooled call, which begins with <see cref="Attach"/>.</summary>
    protected RetriedCall()
    {
    }

    protected RetriedCall(CallEnvironment environment) => Attach(environment);

    /// <summary>The timestamp from which <see cref="Lifetime"/> counts.</summary>
    public long StartedAt { get; set; }

    /// <summary>Records the state that the call has seen; null if it isn't needed.</summary>
    protected SeenHistory? Seen { get; set; }

    protected CallEnvironment Environment { get; private set; } = null!;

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

    /// <summary>True if a follower answers the call from its own state. Behind a load balancer it forwards all others.</summary>
    protected virtual bool IsRead => false;

    /// <summary>The preferred node of the call.</summary>
    protected abstract PreferredEndpoint Preferred { get; }

    /// <summary>Where the call waits while it finds no leader; null if it needs none.</summary>
    protected virtual RetryWait? LeaderWait => null;

    /// <summary>Whether an attempt is cheap to send.</summary>
    protected virtual bool IsSmall => true;

    /// <summary>Whether the call may ask often during an election: an attempt is cheap, and its result helps the others.</summary>
    protected virtual bool MayPoll => IsSmall;

    /// <summary>The cancellations of calls like this one; null if they say nothing about the node.</summary>
    protected virtual CancelledCalls? Cancelled => null;

    /// <summary>Why the attempts so far have failed.</summary>
    protected FailedAttempts Failures => field ??= new FailedAttempts();

    /// <summary>The pool's delays are in real time, so they say nothing about a call in virtual time.</summary>
    private long? PoolDelayMs =>
        Environment.Options.TimeProvider == TimeProvider.System ? SettledReplies.Shared.DelayWithin(Lifetime - Remaining) : null;

    /// <summary>Gives the call to a client, and starts its lifetime.</summary>
    protected void Attach(CallEnvironment environment)
    {
        Environment = environment;
        _schedule = new RetrySchedule(environment.Options.Resilience);
        StartedAt = environment.Options.TimeProvider.GetTimestamp();
    }

    /// <summary>A pooled call must not keep its client alive.</summary>
    protected void Detach() => (Environment, Seen, AnsweredBy, TraceParent, _schedule) = (null!, null, null, null, default);

    public static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;

    public static TimeSpan Max(TimeSpan a, TimeSpan b) => a > b ? a : b;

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
            Failures.NoteOutOfTime(endpoint);
            throw;
        }

        return Evaluate(reply, endpoint);
    }

    /// <summary>Waits for the next attempt. Only one wait ends early: a call that fails where others succeed has to back off.</summary>
    public virtual async ValueTask WaitAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        if (delay > TimeSpan.Zero && LacksLeader && !_wasWoken && LeaderWait is { } wait)
            _wasWoken = await WaitForLeaderAsync(wait, delay, cancellationToken).ConfigureAwait(false);
        else
            await Task.Delay(delay, Environment.Options.TimeProvider, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Notes that the caller has cancelled the call. If that goes on without a result, later calls go to another node.</summary>
    public void NoteCancelled()
    {
        if (Cancelled?.NoteCancelled(Patience) != true)
            return;
        LearnOwnMembers();
        LeaveSlowNode();
    }

    /// <summary>Returns the error of a call that ends without a reply.</summary>
    public ConsensusException Expire() => End(Environment.Retries.IsClosed && Failures.LastRefusal is null or NotLeaderException
        ? new ClusterUnreachableException("The client was disposed before the call had a result.")
        : Failures.ToException(Lifetime, PoolDelayMs));

    /// <summary>
    /// Converts the error that ends the call to the one that the caller gets. If an earlier attempt may have been executed, a later refusal
    /// doesn't prove that the call was not executed.
    /// </summary>
    public virtual ConsensusException End(ConsensusException refusal) => refusal;

    /// <summary>Returns how the call ends, from the outcome of its last attempt.</summary>
    public virtual AttemptOutcome Conclude(in AttemptOutcome last) => last;

    /// <summary>Acquires what the attempt needs, such as a session. Doesn't send the call itself.</summary>
    public virtual ValueTask PrepareAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <summary>Sends one attempt.</summary>
    public abstract ValueTask<EndpointReply> SendAsync(IClientEndpoint endpoint, CancellationToken cancellationToken);

    /// <summary>Evaluates the statuses that only calls with a session get.</summary>
    protected abstract AttemptOutcome EvaluateSession(in EndpointReply reply);

    /// <summary>Calls like this one have only been cancelled for a while.</summary>
    protected virtual void LeaveSlowNode() => LeaveSlow(Preferred.Current, Patience);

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

    /// <summary>Growing delays would miss the end of an election by about its length. So one of the calls keeps its delay short.</summary>
    private async ValueTask<bool> WaitForLeaderAsync(RetryWait wait, TimeSpan delay, CancellationToken cancellationToken)
    {
        bool polls = MayPoll && _schedule.CanShorten && Lifetime - Remaining < Patience && wait.TryBeginPoll();
        try
        {
            return await wait.WaitAsync(polls ? Min(delay, _schedule.Shorten()) : delay, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (polls)
                wait.EndPoll();
        }
    }

    /// <summary>
    /// Schedules another attempt. Fails if no retry is left, or if only one node can answer and the call's lifetime ends before the
    /// attempt.
    /// </summary>
    private AttemptOutcome Retry(TimeSpan? after) => after is { } wait && !(IsBoundToNode && wait >= Remaining)
        ? AttemptOutcome.Retry(wait)
        : AttemptOutcome.Failed(Expire());
}
