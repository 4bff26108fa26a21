using System.Runtime.CompilerServices;
using ReplicatedState.Client.Sessions;

namespace ReplicatedState.Client.Calls;

/// <summary>A linearizable query that begins in <see cref="ISharedReads"/>. If that fails, it becomes a <see cref="QueryCall"/>.</summary>
internal static class SharedReadCall
{
    /// <summary>Begins the first attempt; null if it would go to another node, or the own node wants a call.</summary>
    public static PendingReply? TryBegin(CallEnvironment environment, MachineRoute route, RequestBuffer request, CancellationToken token)
    {
        ReplicatedStateClientOptions options = environment.Options;
        if (route.SharedReads is not { } reads
            || !environment.Admits(request, token)
            || !route.BeginsAtOwnNode(ConsistencyLevel.Linearizable))
            return null;
        return reads.TryBegin(request.Written, RetriedCall.Min(options.AttemptTimeout, environment.CallTimeout), token);
    }

    [AsyncMethodBuilder(typeof(CallTaskBuilder<>))]
    public static async ValueTask<ReplyBuffer> AwaitAsync(
        PendingReply first,
        CallEnvironment environment,
        MachineRoute route,
        SeenHistory seen,
        RequestBuffer request,
        CancellationToken token)
    {
        long startedAt = environment.Options.TimeProvider.GetTimestamp();
        try
        {
            // A cancelled query may be running, so its request is left to the garbage collector.
            EndpointReply reply = await first.Task.ConfigureAwait(false);
            using (request)
            {
                if (reply is not { Delivery: Delivery.Answered, Status: ReplyStatus.Ok })
                    return await ContinueAsync(reply, environment, route, AsCall(), token).ConfigureAwait(false);
                seen.Note(reply);
                route.NoteQueryResult(ConsistencyLevel.Linearizable);
                return reply.Body;
            }
        }
        catch (OperationCanceledException)
        {
            AsCall().NoteCancelled();
            throw;
        }

        QueryCall AsCall()
        {
            var call = QueryCall.Rent(environment, route);
            call.Begin(request, ReadConsistency.Linearizable, seen);
            call.StartedAt = startedAt;
            return call;
        }
    }

    private static async Task<ReplyBuffer> ContinueAsync(
        EndpointReply first, CallEnvironment environment, MachineRoute route, QueryCall call, CancellationToken token)
    {
        using CallSpan span = CallSpan.Start(environment.Options, "query", route.Machine, isSampled: false);
        call.TraceParent = span.TraceParent;
        call.WasSent = first.Delivery != Delivery.NotSent;

        // A query that the node handed back hasn't failed, so its next attempt counts as the first.
        AttemptOutcome outcome = call.WasSent ? call.Evaluate(first, environment.Directory.First) : AttemptOutcome.Retry(TimeSpan.Zero);
        try
        {
            if (outcome.RetryAfter is not null)
                outcome = await environment.Retries.ContinueAsync(call, outcome, token).ConfigureAwait(false);
        }
        finally
        {
            call.Finish();
        }

        return outcome.Error is { } error ? throw error : outcome.Reply.Body;
    }
}
