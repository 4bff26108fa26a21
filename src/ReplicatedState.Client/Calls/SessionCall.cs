using ReplicatedState.Client.Sessions;

namespace ReplicatedState.Client.Calls;

/// <summary>Opens or closes a session. Both can safely be repeated: an unused session expires.</summary>
internal sealed class SessionCall(CallEnvironment environment, MachineRoute route, ClientCallKind kind, ClientSession? session)
    : RetriedCall(environment)
{
    public override TimeSpan Lifetime => Environment.CallTimeout;

    protected override PreferredEndpoint Preferred => route.Leader;

    protected override RetryWait LeaderWait => route.LeaderWait;

    public override ValueTask<EndpointReply> SendAsync(IClientEndpoint endpoint, CancellationToken cancellationToken) => endpoint.SendAsync(
        new ClientRequest
        {
            Kind = kind,
            Machine = route.Machine,
            Session = session?.Id ?? 0,
            Owner = session,
            Consistency = session?.Origin ?? default,
            Timeout = AttemptTimeout,
            TimeoutInQueue = Remaining,
        },
        cancellationToken);

    protected override AttemptOutcome EvaluateSession(in EndpointReply reply) => AttemptOutcome.Failed(Refusal.ToException(reply));
}
