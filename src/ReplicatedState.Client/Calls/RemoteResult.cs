using MessagePack;

namespace ReplicatedState.Client.Calls;

/// <summary>The pages of a result that a node keeps, fetched one page ahead of the consumer. Not safe for concurrent use.</summary>
internal sealed class RemoteResult(CallEnvironment environment, IClientEndpoint node, ulong cursor) : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private Task<EndpointReply>? _next;
    private uint _page;
    private long _delivered;

    /// <summary>
    /// Waits for the reply to a paged query. If the caller cancels, the reply is still awaited, because it names the result to release.
    /// </summary>
    public static async ValueTask<EndpointReply> AwaitFirstPageAsync(
        CallEnvironment environment, IClientEndpoint node, Task<EndpointReply> reply, CancellationToken cancellationToken)
    {
        try
        {
            return await reply.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            _ = ReleaseAsync();
            throw;
        }

        async Task ReleaseAsync()
        {
            EndpointReply unwanted = await reply.ConfigureAwait(false);
            unwanted.Body.Dispose();
            if (unwanted.Cursor != 0)
                new RemoteResult(environment, node, unwanted.Cursor).Dispose();
        }
    }

    /// <summary>Counts the items of a page that is about to be consumed, and starts to fetch the next page.</summary>
    public void Begin(in EndpointReply page, CancellationToken cancellationToken)
    {
        _delivered += CountOf(page.Body);
        _page++;
        _next = page.Cursor == 0 ? null : FetchAsync(cancellationToken);
    }

    /// <summary>Returns the next page; null after the last one.</summary>
    /// <exception cref="ResultInterruptedException">The next page can't be fetched.</exception>
    public async ValueTask<EndpointReply?> NextAsync(CancellationToken cancellationToken)
    {
        if (_next is not { } next)
            return null;
        try
        {
            EndpointReply reply = await next.ConfigureAwait(false);
            _next = null;
            return reply;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            _next = null;
            throw new OperationCanceledException(cancellationToken);
        }
        catch (ConsensusException failure)
        {
            _next = null;
            throw new ResultInterruptedException(
                $"The result was interrupted after {_delivered} items: {failure.Message.TrimEnd('.')}. "
                + $"Only the node {node.Address} has the remaining pages, because all pages come from one applied index. "
                + "Repeat the query to get the complete result.",
                _delivered,
                failure);
        }
    }

    /// <summary>
    /// Discards the page that was fetched ahead, and tells the node to release the result. The node may not receive that message.
    /// </summary>
    /// <remarks>Waits for neither, so that ending an enumeration early is not delayed.</remarks>
    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
        if (_next is { } unwanted)
            _ = DiscardAsync(unwanted);
        _ = CloseAsync();
    }

    private async Task<EndpointReply> FetchAsync(CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        var call = new PageCall(environment, node, cursor, _page);
        AttemptOutcome outcome = await call.AttemptAsync(either.Token).ConfigureAwait(false);
        if (outcome.RetryAfter is not null)
            outcome = await environment.Retries.ContinueAsync(call, outcome, either.Token).ConfigureAwait(false);
        return outcome.Error is { } error ? throw error : outcome.Reply;
    }

    private static async Task DiscardAsync(Task<EndpointReply> unwanted)
    {
        try
        {
            EndpointReply reply = await unwanted.ConfigureAwait(false);
            reply.Body.Dispose();
        }
        catch (Exception e) when (e is ConsensusException or OperationCanceledException)
        {
            // The page isn't needed any more.
        }
    }

    private async Task CloseAsync()
    {
        // If this message is lost, the node releases the result itself after a while.
        EndpointReply reply = await node.SendAsync(
            new ClientRequest { Kind = ClientCallKind.Page, Cursor = cursor, Timeout = environment.Options.AttemptTimeout },
            CancellationToken.None).ConfigureAwait(false);
        reply.Body.Dispose();
    }

    private static int CountOf(in ReplyBuffer page)
    {
        try
        {
            return new MessagePackReader(page.Bytes).ReadArrayHeader();
        }
        catch (Exception e) when (e is MessagePackSerializationException or EndOfStreamException)
        {
            throw new InvalidReplyException($"A page of a result is no array: {e.Message}", e);
        }
    }
}
