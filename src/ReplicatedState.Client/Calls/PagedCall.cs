using System.Runtime.CompilerServices;
using ReplicatedState.Client.Sessions;

namespace ReplicatedState.Client.Calls;

/// <summary>
/// A query whose result arrives in pages. The first page is requested like any query; the following ones come from the node that answered
/// it.
/// </summary>
internal static class PagedCall
{
    public static async IAsyncEnumerable<ReplyBuffer> ReadAsync(
        CallEnvironment environment,
        MachineRoute route,
        SeenHistory seen,
        RequestBuffer request,
        ReadConsistency consistency,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (EndpointReply page, IClientEndpoint node) = await AskAsync(
            environment, route, seen, request, consistency, cancellationToken).ConfigureAwait(false);
        if (page.Cursor == 0)
        {
            yield return page.Body;
            yield break;
        }

        using var result = new RemoteResult(environment, node, page.Cursor);
        EndpointReply? next = page;
        while (next is { } current)
        {
            result.Begin(current, cancellationToken);
            yield return current.Body;
            next = await result.NextAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private static async ValueTask<(EndpointReply Page, IClientEndpoint Node)> AskAsync(
        CallEnvironment environment,
        MachineRoute route,
        SeenHistory seen,
        RequestBuffer request,
        ReadConsistency consistency,
        CancellationToken cancellationToken)
    {
        using (request)
        {
            environment.Admit(request, cancellationToken);
            using CallSpan span = CallSpan.Start(environment.Options, "query", route.Machine);
            var call = QueryCall.Rent(environment, route);
            (call.InPages, call.TraceParent) = (true, span.TraceParent);
            call.Begin(request, consistency, seen);
            AttemptOutcome outcome;
            try
            {
                outcome = await call.AttemptAsync(cancellationToken).ConfigureAwait(false);
                if (outcome.RetryAfter is not null)
                    outcome = await environment.Retries.ContinueAsync(call, outcome, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception error) when (span.Note(error))
            {
                throw;
            }
            catch (OperationCanceledException)
            {
                call.NoteCancelled();
                throw;
            }
            finally
            {
                call.Finish();
            }

            if (outcome.Error is not { } refusal)
                return (outcome.Reply, call.AnsweredBy!);
            span.Note(refusal);
            throw refusal;
        }
    }
}
