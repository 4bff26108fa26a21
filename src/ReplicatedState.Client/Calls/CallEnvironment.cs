namespace ReplicatedState.Client.Calls;

/// <summary>The objects that all calls of a client share.</summary>
/// <param name="Options">The client's settings.</param>
/// <param name="Directory">The known nodes.</param>
/// <param name="Retries">Retries calls after their first attempt.</param>
internal sealed record CallEnvironment(ReplicatedStateClientOptions Options, EndpointDirectory Directory, RetryLoop Retries)
{
    /// <summary>Timers refuse 50 days, and <see cref="TimeSpan.MaxValue"/> is a common way to ask for no limit.</summary>
    private static readonly TimeSpan CallTimeoutMax = TimeSpan.FromDays(49);

    /// <summary>The longest duration of a call.</summary>
    public TimeSpan CallTimeout => RetriedCall.Min(Options.CallTimeout, CallTimeoutMax);

    /// <summary>The timeout of an attempt of a call that has this much time left. It is positive, because zero means no limit.</summary>
    public TimeSpan AttemptTimeout(TimeSpan remaining) =>
        new(Math.Max(Math.Min(Options.AttemptTimeout.Ticks, remaining.Ticks), TimeSpan.TicksPerMillisecond));

    /// <summary>Throws for a call that is certain to fail, before it is sent.</summary>
    public void Admit(RequestBuffer request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Retries.ThrowIfClosed();
        int size = request.Written.Length;
        if (size > Options.MaxMessageSize)
            throw new PayloadTooLargeException(
                $"The encoded call has {size} bytes; the client sends at most {Options.MaxMessageSize} (MaxMessageSize). "
                + "In a node's process, transport.max_message_size sets that limit.");
    }

    /// <summary>Whether <see cref="Admit"/> wouldn't throw.</summary>
    public bool Admits(RequestBuffer request, CancellationToken cancellationToken) =>
        !cancellationToken.IsCancellationRequested && !Retries.IsClosed && request.Written.Length <= Options.MaxMessageSize;
}
