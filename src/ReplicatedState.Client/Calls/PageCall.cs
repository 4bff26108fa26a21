namespace ReplicatedState.Client.Calls;

/// <summary>
/// Requests one page of a result from the node that keeps it. Retries go to the same node, because no other has the result.
/// </summary>
internal sealed class PageCall(CallEnvironment environment, IClientEndpoint node, ulong cursor, uint page) : RetriedCall(environment)
{
    /// <summary>Shorter than a query's lifetime: if the node doesn't recover, no other node can answer.</summary>
    public override TimeSpan Lifetime => Min(Environment.Options.AttemptTimeout, Environment.CallTimeout);

    protected override bool IsBoundToNode => true;

    protected override PreferredEndpoint Preferred { get; } = new(environment.Directory, environment.Options.TimeProvider, node);

    public override ValueTask<EndpointReply> SendAsync(IClientEndpoint endpoint, CancellationToken cancellationToken) => endpoint.SendAsync(
        new ClientRequest
        {
            Kind = ClientCallKind.Page,
            Cursor = cursor,
            Page = page,
            Timeout = AttemptTimeout,
        },
        cancellationToken);

    protected override AttemptOutcome EvaluateSession(in EndpointReply reply) => AttemptOutcome.Failed(Refusal.ToException(reply));
}
