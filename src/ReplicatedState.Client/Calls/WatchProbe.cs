namespace ReplicatedState.Client.Calls;

/// <summary>Asks the node of a machine's watches where now is, which takes a leader. If it can't tell, the watches leave it.</summary>
/// <remarks>A node checks that by itself only after half an attempt. To a caller who cancels earlier, a cut-off node has no news.</remarks>
internal sealed class WatchProbe(CallEnvironment environment, MachineRoute route, uint eventId) : RetriedCall(environment)
{
    public override TimeSpan Lifetime => Environment.CallTimeout;

    protected override PreferredEndpoint Preferred => route.Watched;

    protected override bool IsRead => true;

    public async Task RunAsync() => (await AttemptAsync(CancellationToken.None).ConfigureAwait(false)).Reply.Body.Dispose();

    public override ValueTask<EndpointReply> SendAsync(IClientEndpoint endpoint, CancellationToken cancellationToken)
    {
        using RequestBuffer now = RequestBuffer.Rent();
        new EventRequest(eventId, EventPosition.Now).Write(now);
        return endpoint.SendAsync(
            new ClientRequest { Kind = ClientCallKind.Watch, Machine = route.Machine, Payload = now.Written, Timeout = AttemptTimeout },
            cancellationToken);
    }

    protected override AttemptOutcome EvaluateSession(in EndpointReply reply) => AttemptOutcome.Failed(Refusal.ToException(reply));
}
