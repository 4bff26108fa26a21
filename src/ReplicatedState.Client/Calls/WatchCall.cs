using ReplicatedState.Client.Sessions;

namespace ReplicatedState.Client.Calls;

/// <summary>One request for events. It changes nothing, and every node eventually gives the same reply.</summary>
internal sealed class WatchCall : RetriedCall
{
    private readonly MachineRoute _route;
    private readonly RequestBuffer _request;
    private readonly uint _eventId;
    private readonly bool _isFromNow;
    private readonly int? _movesOfPosition;

    /// <param name="environment">The objects that all calls of the client share.</param>
    /// <param name="route">The machine's preferred nodes.</param>
    /// <param name="request">The encoded request. The caller keeps ownership of the buffer.</param>
    /// <param name="wanted">The request before it was encoded.</param>
    /// <param name="seen">
    /// Records the state that the reply has seen, so that a later query of the session sees the effects behind the events.
    /// </param>
    public WatchCall(CallEnvironment environment, MachineRoute route, RequestBuffer request, EventRequest wanted, SeenHistory seen)
        : base(environment)
    {
        _route = route;
        _request = request;
        _eventId = wanted.EventId;
        _isFromNow = wanted.From.IsNow;
        _movesOfPosition = wanted.Moves;
        Seen = seen;
    }

    public override TimeSpan Lifetime => Environment.CallTimeout;

    /// <summary>How often the client had moved to another cluster at the last attempt.</summary>
    public int Moves { get; private set; }

    protected override PreferredEndpoint Preferred => _isFromNow ? _route.Leader : _route.Watched;

    protected override RetryWait LeaderWait => _route.ReaderWait;

    protected override bool IsRead => true;

    protected override bool MayPoll => false;

    /// <summary>A request for now gets its reply at once. A node's own client stays with its node.</summary>
    protected override CancelledCalls? Cancelled => _isFromNow || Environment.Options.OwnNode is not null ? null : _route.CancelledWatches;

    /// <summary>Another cluster of the same epoch would accept the position, and skip its own events before it.</summary>
    public override ValueTask PrepareAsync(CancellationToken cancellationToken)
    {
        Moves = Environment.Directory.Moves;
        return _movesOfPosition is null || _movesOfPosition == Moves ? ValueTask.CompletedTask : throw VoidPosition();
    }

    /// <summary>Returns the page of a reply, unless a move has overtaken the attempt: then the page may be the next cluster's.</summary>
    public EventPage PageOf(in EndpointReply reply)
    {
        if (_movesOfPosition is null || _movesOfPosition == Environment.Directory.Moves)
            return new EventPage(reply.Body, reply.Group, reply.Epoch) { Moves = Moves, WatchEnds = Environment.Options.WatchesEnd };
        reply.Body.Dispose();
        throw VoidPosition();
    }

    public override ValueTask<EndpointReply> SendAsync(IClientEndpoint endpoint, CancellationToken cancellationToken) => endpoint.SendAsync(
        new ClientRequest
        {
            Kind = ClientCallKind.Watch,
            Machine = _route.Machine,
            Payload = _request.Written,
            Timeout = AttemptTimeout,
        },
        cancellationToken);

    protected override AttemptOutcome EvaluateSession(in EndpointReply reply) => AttemptOutcome.Failed(Refusal.ToException(reply));

    /// <summary>There may just have been no event.</summary>
    protected override void LeaveSlowNode() => _ = new WatchProbe(Environment, _route, _eventId).RunAsync();

    private static InvalidConsistencyException VoidPosition() =>
        new("The cluster was restored, recovered by force or replaced during the watch, so its position is void. Begin a new watch.");
}
