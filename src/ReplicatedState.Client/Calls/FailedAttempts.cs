namespace ReplicatedState.Client.Calls;

/// <summary>What a call remembers of its failed attempts, to say why it ended.</summary>
internal sealed class FailedAttempts
{
    private (string Node, string? Reason) _lastFailure;
    private (string Node, string? Reason) _otherFailure;
    private (string? Address, string? Reason, bool WasSent) _unreachedLeader;
    private (string Node, string? Reason) _lastLost;
    private Dictionary<string, ConsensusException>? _overloads;
    private bool _wasAnswered;

    /// <summary>The last reply that said that its attempt wasn't executed; null if there was none.</summary>
    public ConsensusException? LastRefusal { get; private set; }

    /// <summary>The last attempt has only the rest of the call's time, so its reason may be a timeout that hides the cause.</summary>
    private string EarlierCause =>
        _otherFailure.Reason is { } reason ? $"An earlier attempt, at {_otherFailure.Node}, failed: {reason.TrimEnd('.')}. " : "";

    public void NoteUnanswered(in EndpointReply reply, IClientEndpoint endpoint)
    {
        _overloads?.Remove(endpoint.Address);
        NoteFailure(endpoint.Address, reply.Message);
        if (reply.Delivery == Delivery.Lost)
            _lastLost = _lastFailure;
        if (LastRefusal is NotLeaderException redirect
            && endpoint.Address.Equals(redirect.LeaderAddress, StringComparison.OrdinalIgnoreCase))
            _unreachedLeader = (redirect.LeaderAddress, reply.Message, reply.Delivery == Delivery.Lost);
    }

    public void NoteAnswered(in EndpointReply reply, IClientEndpoint endpoint)
    {
        _overloads?.Remove(endpoint.Address);
        if (reply.Status != ReplyStatus.OutcomeUnknown)
        {
            LastRefusal = Refusal.ToException(reply);
            if (reply.Status == ReplyStatus.Overloaded)
                (_overloads ??= new(StringComparer.OrdinalIgnoreCase))[endpoint.Address] = LastRefusal;
            return;
        }

        // A leader has taken the call since the last refusal, so that one no longer says why the call fails.
        (LastRefusal, _wasAnswered) = (null, true);
        NoteFailure(endpoint.Address, reply.Message);
        _lastLost = _lastFailure;
    }

    /// <summary>The call's time has ended while it waited for a reply.</summary>
    public void NoteOutOfTime(IClientEndpoint endpoint)
    {
        if (_lastLost.Reason is null)
            _lastLost = (endpoint.Address, "the call's time ended before the reply");
    }

    /// <summary>The error of a command that may have been executed. A later refusal doesn't say which attempt that was.</summary>
    public CommandOutcomeUnknownException ToUnknownOutcome(ConsensusException refusal)
    {
        string lost = _lastLost.Reason?.TrimEnd('.') is { } reason && !refusal.Message.Contains(reason, StringComparison.Ordinal)
            ? $" An attempt at {_lastLost.Node} has no result: {reason}."
            : "";
        return new CommandOutcomeUnknownException(
            $"The command was sent and may have been executed.{lost} The call ended with: {refusal.Message}", refusal);
    }

    /// <summary>The error of a call that has used up its lifetime or its retries.</summary>
    /// <param name="lifetime">The call's time limit.</param>
    /// <param name="poolDelayMs">How long the thread pool kept replies waiting during the call; null if it wasn't long.</param>
    public ConsensusException ToException(TimeSpan lifetime, long? poolDelayMs) => LastRefusal switch
    {
        // A call leaves an overloaded leader, and may end just after a follower has sent it back.
        NotLeaderException { LeaderAddress: { } address } when _overloads?.GetValueOrDefault(address) is { } overload => overload,
        NotLeaderException { LeaderAddress: { } address } redirect when address == _unreachedLeader.Address => WithCause(redirect, address),
        NotLeaderException { LeaderAddress: { } address } redirect => new NotLeaderException(
            $"{redirect.Message} The call ended before that node answered as the leader; its time limit is {lifetime}.",
            redirect.LeaderName,
            address),
        { } refusal => refusal,
        null when _lastFailure.Reason is null =>
            new ClusterUnreachableException($"{OwnCause(poolDelayMs)}No node answered within {lifetime}."),
        null => new ClusterUnreachableException(
            OwnCause(poolDelayMs)
            + (_wasAnswered ? "No attempt had a result. " : "No node answered. ")
            + $"{EarlierCause}The last attempt, at {_lastFailure.Node}, failed: {_lastFailure.Reason}"),
    };

    private static string OwnCause(long? poolDelayMs) => poolDelayMs is null
        ? ""
        : $"This process's thread pool kept the client waiting for {poolDelayMs} ms, which may be the cause: find what blocks it. ";

    private void NoteFailure(string node, string? reason)
    {
        if (reason != _lastFailure.Reason)
            _otherFailure = _lastFailure;
        _lastFailure = (node, reason);
    }

    /// <summary>A follower's redirect doesn't say why the call failed at the address that it names.</summary>
    private NotLeaderException WithCause(NotLeaderException redirect, string address)
    {
        string? reason = _unreachedLeader.Reason?.TrimEnd('.');
        string cause = _unreachedLeader.WasSent
            ? $"The call was sent to {address}, and got no answer: {reason}."
            : $"This client can't reach it at {address}: {reason}. "
                + "It may be down, or at transport.max_connections. "
                + "If clients need other addresses than the nodes, set advertise_client on the nodes.";
        return new NotLeaderException($"{redirect.Message} {cause}", redirect.LeaderName, address);
    }
}
