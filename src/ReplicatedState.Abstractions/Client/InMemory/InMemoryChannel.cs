using System.Runtime.CompilerServices;
using ReplicatedState.Pages;

namespace ReplicatedState;

/// <summary>Sends calls to a machine in this process.</summary>
/// <param name="machine">The machine.</param>
/// <param name="session">The session of the calls; null for the machine's own channel, whose token is the present state.</param>
/// <param name="key">The idempotency key of all commands; null for none.</param>
internal sealed class InMemoryChannel(InMemoryMachine machine, InMemorySession? session, string? key = null) : IStateMachineChannel
{
    /// <inheritdoc/>
    public SessionToken SessionToken => session?.Token ?? machine.Token;

    /// <inheritdoc/>
    public RequestBuffer RentRequest() => RequestBuffer.Rent();

    /// <inheritdoc/>
    public IStateMachineChannel WithSession(SessionToken token = default) =>
        new InMemoryChannel(machine, new InMemorySession(machine, token), key);

    /// <inheritdoc/>
    public IStateMachineChannel WithIdempotencyKey(string key)
    {
        IdempotencyKey.Encode(key);
        return new InMemoryChannel(machine, session, key);
    }

    /// <inheritdoc/>
    public ValueTask<ReplyBuffer> CommandAsync(RequestBuffer request, CancellationToken cancellationToken) =>
        Complete(request, static (machine, call, key) => machine.Command(call, key), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ReplyBuffer> QueryAsync(RequestBuffer request, ReadConsistency consistency, CancellationToken cancellationToken) =>
        Complete(request, static (machine, call, _) => machine.Query(call), cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<ReplyBuffer> QueryPagesAsync(
        RequestBuffer request, ReadConsistency consistency, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Queue<ResultPage> pages;
        using (request)
            pages = See(() => machine.QueryPages(request.Written));
        try
        {
            while (pages.TryDequeue(out ResultPage? page))
            {
                cancellationToken.ThrowIfCancellationRequested();
                ReplyBuffer copy = ReplyBuffer.Copy(page.Bytes.Span);
                page.Dispose();
                yield return copy;
            }
        }
        finally
        {
            foreach (ResultPage page in pages)
                page.Dispose();
        }
    }

    public async ValueTask<EventPage> ReadEventsAsync(EventRequest request, CancellationToken cancellationToken)
    {
        EventPage page = await machine.ReadEventsAsync(request, cancellationToken).ConfigureAwait(false);
        return See(() => page);
    }

    private T See<T>(Func<T> call) => session is null ? call() : session.See(call);

    /// <summary>Executes a call. Errors are returned in the task, as a cluster's channel does.</summary>
    private ValueTask<ReplyBuffer> Complete(
        RequestBuffer request, Func<InMemoryMachine, ReadOnlyMemory<byte>, string?, ReplyBuffer> call, CancellationToken cancellationToken)
    {
        using (request)
        {
            if (cancellationToken.IsCancellationRequested)
                return ValueTask.FromCanceled<ReplyBuffer>(cancellationToken);
            try
            {
                return ValueTask.FromResult(See(() => call(machine, request.Written.ToArray(), key)));
            }
            catch (ConsensusException error)
            {
                return ValueTask.FromException<ReplyBuffer>(error);
            }
        }
    }
}
