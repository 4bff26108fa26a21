using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Calls;

// What follows from a reply: the call's end, or the time and the node of its next attempt.
internal abstract partial class RetriedCall
{
    /// <summary>
    /// After an election's time the delays are long, and another node may have a leader. But more attempts would use up limited retries
    /// sooner, and so would the refusals of a halted node.
    /// </summary>
    private bool AsksAllBetweenDelays =>
        _hasLostPatience && IsSmall && _refusers == 0 && Environment.Options.Resilience.MaxRetries is null;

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
            if (reply.Message == ClusterPin.JustMoved)
                return RetryAtOnce(); // this node may be the only one of the next cluster
            if (wasRedirected)
                ForgetRefusers();
            if (reply.Delivery == Delivery.Lost)
                LeaveSlow(endpoint, Lifetime - Remaining);
            else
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
                return AsksAllBetweenDelays ? Retry(_schedule.OnAnotherNode(Environment.Directory.Count)) : RetryLater();

            case ReplyStatus.Overloaded:
                // A full queue usually drains quickly. A node that stays overloaded may have lost its leadership because of it.
                if (reply.Code != ReplyCodes.LeaderBusy && (_overloaded++ > 0 || endpoint != Preferred.Current))
                    Preferred.Leave(endpoint);
                return RetryLater();

            case ReplyStatus.DeadlineExceeded:
                // The node didn't get to the call, for example because it lags behind. Another one may.
                LeaveSlow(endpoint, Lifetime - Remaining);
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

    /// <summary>Behind a load balancer, the next node has the same address. Only a long wait is worth a new connection.</summary>
    private void LeaveSlow(IClientEndpoint slow, TimeSpan waited)
    {
        Preferred.Leave(slow);
        if (IsRead && Preferred.Current == slow && (waited >= Patience || Preferred.HasFailedFor(Patience)))
            (slow as IRemoteEndpoint)?.AvoidNode();
    }

    /// <summary>During an election, a call meets the same refusing node again and again, although the others will answer.</summary>
    private void ForgetRefusers()
    {
        // The delays of a call that has polled are still short when its patience ends.
        if (Lifetime - Remaining < 2 * Patience)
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
            Environment.Directory.Learn(new NamedMembers(own.Members, IsConfirmed: true));
    }

    private AttemptOutcome RetryUnreached(int nodes)
    {
        TimeSpan? after = _schedule.OnAnotherNode(nodes);
        if (after > TimeSpan.Zero)
            Environment.Directory.ResetBackoffs();
        return Retry(after);
    }
}
