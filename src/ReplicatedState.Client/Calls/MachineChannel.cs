using System.Runtime.CompilerServices;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Sessions;

namespace ReplicatedState.Client.Calls;

/// <summary>The channel for the generated clients of one machine.</summary>
/// <param name="environment">The objects that all calls of the client share.</param>
/// <param name="route">The machine's preferred nodes and sessions.</param>
/// <param name="seen">The state that the calls of the channel's session have seen.</param>
/// <param name="key">The idempotency key of all commands; empty for none, in which case they use sessions.</param>
/// <param name="caller">The caller on whose behalf commands are sent; null for the client itself.</param>
internal sealed class MachineChannel(
    CallEnvironment environment, MachineRoute route, SeenHistory seen, ReadOnlyMemory<byte> key = default, string? caller = null)
    : IStateMachineChannel
{
    public RequestBuffer RentRequest() => RequestBuffer.Rent();

    public IStateMachineChannel WithIdempotencyKey(string key) =>
        new MachineChannel(environment, route, seen, IdempotencyKey.Encode(key), caller);

    /// <summary>Returns a channel whose commands are sent on behalf of a caller. Nodes that can't verify this node ignore it.</summary>
    public MachineChannel WithCaller(string? name) => new(environment, route, seen, key, name);

    public SessionToken SessionToken => seen.Token;

    public IStateMachineChannel WithSession(SessionToken token) =>
        new MachineChannel(environment, route, new SeenHistory(token, environment.Directory), key, caller);

    [AsyncMethodBuilder(typeof(CallTaskBuilder<>))]
    public async ValueTask<ReplyBuffer> CommandAsync(RequestBuffer request, CancellationToken cancellationToken)
    {
        using CallSpan span = CallSpan.Start(environment.Options, "command", route.Machine);
        CommandCall? call = null;
        bool isReusable = false;
        try
        {
            environment.Admit(request, cancellationToken);
            call = CommandCall.Rent(environment, route);
            call.Begin(request, key, seen, caller);
            call.TraceParent = span.TraceParent;
            ValueTask prepared = call.PrepareAsync(cancellationToken);
            bool hasWaited = !prepared.IsCompleted;
            await prepared.ConfigureAwait(false);
            IClientEndpoint endpoint = call.Target;
            EndpointReply reply = await call.SendAsync(endpoint, cancellationToken).ConfigureAwait(false);
            if (hasWaited)
                await SharedThread.LeaveAsync(environment.Options.TimeProvider); // not earlier, so that a first burst keeps its order
            isReusable = call.TryAccept(reply, endpoint);
            return isReusable ? reply.Body : await ContinueAsync(call, reply, endpoint, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (span.Note(error))
        {
            throw;
        }
        finally
        {
            call?.Finish();
            if (isReusable)
                call!.Recycle();
            else if (cancellationToken.IsCancellationRequested)
                call?.NoteCancelled();
            request.Dispose();
        }
    }

    public ValueTask<ReplyBuffer> QueryAsync(RequestBuffer request, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        // The shorter paths below have no spans.
        if (CallSpan.IsSampled(environment.Options))
            return SendQueryAsync(request, consistency, isSampled: true, cancellationToken);
        if (consistency.Level == ConsistencyLevel.Linearizable
            && SharedReadCall.TryBegin(environment, route, request, cancellationToken) is { } first)
            return SharedReadCall.AwaitAsync(first, environment, route, seen, request, cancellationToken);

        // If a query waits for nothing, preparing for retries and replies would take longer than answering it.
        if (consistency.Level is ConsistencyLevel.Linearizable or ConsistencyLevel.BoundedStaleness
            || environment.Options.OwnNode is not { } node
            || !environment.Admits(request, cancellationToken)
            || !route.BeginsAtOwnNode(consistency.Level)
            || !node.TryQuery(route.Machine, request.Written, seen.Resolve(consistency), out EndpointReply reply))
            return SendQueryAsync(request, consistency, isSampled: false, cancellationToken);
        request.Dispose();
        seen.Note(reply);
        route.NoteQueryResult(consistency.Level);
        return reply.Status == ReplyStatus.Ok ? new(reply.Body) : ValueTask.FromException<ReplyBuffer>(Refusal.ToException(reply));
    }

    public IAsyncEnumerable<ReplyBuffer> QueryPagesAsync(
        RequestBuffer request, ReadConsistency consistency, CancellationToken cancellationToken) =>
        PagedCall.ReadAsync(environment, route, seen, request, consistency, cancellationToken);

    public async ValueTask<EventPage> ReadEventsAsync(EventRequest request, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, environment.Options.WatchesEnd);
        return await ReadEventsUntilAsync(request, either.Token).ConfigureAwait(false);
    }

    [AsyncMethodBuilder(typeof(CallTaskBuilder<>))]
    private async ValueTask<ReplyBuffer> SendQueryAsync(
        RequestBuffer request, ReadConsistency consistency, bool isSampled, CancellationToken cancellationToken)
    {
        using CallSpan span = CallSpan.Start(environment.Options, "query", route.Machine, isSampled);
        QueryCall? call = null;
        bool isReusable = false;
        try
        {
            environment.Admit(request, cancellationToken);
            call = QueryCall.Rent(environment, route);
            call.Begin(request, consistency, seen);
            call.TraceParent = span.TraceParent;
            IClientEndpoint endpoint = call.Target;
            EndpointReply reply = await call.SendAsync(endpoint, cancellationToken).ConfigureAwait(false);
            isReusable = call.TryAccept(reply, endpoint);
            return isReusable ? reply.Body : await ContinueAsync(call, reply, endpoint, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (span.Note(error))
        {
            throw;
        }
        finally
        {
            call?.Finish();
            if (isReusable)
                call!.Recycle();
            else if (cancellationToken.IsCancellationRequested)
                call?.NoteCancelled();
            request.Dispose();
        }
    }

    private async ValueTask<EventPage> ReadEventsUntilAsync(EventRequest request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        environment.Retries.ThrowIfClosed();
        using RequestBuffer payload = RequestBuffer.Rent();
        request.Write(payload);
        var call = new WatchCall(environment, route, payload, request, seen);
        AttemptOutcome outcome;
        try
        {
            outcome = await call.AttemptAsync(cancellationToken).ConfigureAwait(false);
            if (outcome.RetryAfter is not null)
                outcome = await environment.Retries.ContinueAsync(call, outcome, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!environment.Options.WatchesEnd.IsCancellationRequested)
        {
            call.NoteCancelled();
            throw;
        }

        if (outcome.Error is not { } error)
            return call.PageOf(outcome.Reply);

        // A watch that has started retries at once. Where retries are off or limited, the call has not waited yet, so wait here.
        TimeSpan delay = ConnectionSettings.AtMostADay(environment.Options.Resilience.RetryDelay);
        if (request.From.Group != 0)
            await Task.Delay(delay, environment.Options.TimeProvider, cancellationToken).ConfigureAwait(false);
        throw error;
    }

    /// <summary>Ends a call whose first attempt didn't succeed. It is a method of its own, to keep the state of all others small.</summary>
    private async Task<ReplyBuffer> ContinueAsync(RetriedCall call, EndpointReply first, IClientEndpoint endpoint, CancellationToken token)
    {
        AttemptOutcome outcome = call.Evaluate(first, endpoint);
        if (outcome.RetryAfter is not null)
            outcome = await environment.Retries.ContinueAsync(call, outcome, token).ConfigureAwait(false);
        outcome = call.Conclude(outcome);
        return outcome.Error is { } error ? throw error : outcome.Reply.Body;
    }
}
