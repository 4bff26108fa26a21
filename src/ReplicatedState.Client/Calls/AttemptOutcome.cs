namespace ReplicatedState.Client.Calls;

/// <summary>
/// What follows from one attempt of a call: the call ends with a result or an error, or another attempt follows after a delay.
/// </summary>
internal readonly struct AttemptOutcome
{
    private AttemptOutcome(EndpointReply reply, ConsensusException? error, TimeSpan? retryAfter)
    {
        Reply = reply;
        Error = error;
        RetryAfter = retryAfter;
    }

    /// <summary>The reply, if the call succeeded.</summary>
    public EndpointReply Reply { get; }

    /// <summary>The error, if the call failed.</summary>
    public ConsensusException? Error { get; }

    /// <summary>The delay before the next attempt; null if the call has ended.</summary>
    public TimeSpan? RetryAfter { get; }

    public static AttemptOutcome Succeeded(in EndpointReply reply) => new(reply, null, null);

    public static AttemptOutcome Failed(ConsensusException error) => new(default, error, null);

    public static AttemptOutcome Retry(TimeSpan after) => new(default, null, after);
}
