using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using ReplicatedState.Client.Wire;
using ReplicatedState.Transport.Clients;

namespace ReplicatedState.Transport.Grpc.Clients;

/// <summary>Keeps a unary call within the node's budgets before the gRPC library reads it, and after it has written the reply.</summary>
/// <remarks>
/// Without room in the <see cref="ArrivalBudget"/>, a long call is refused. If it waited, each of a connection's many calls would fill a
/// window of HTTP/2.
/// </remarks>
internal static class UnaryRequest
{
    public static RequestDelegate Around(RequestDelegate handler, NodeTransport transport) => async request =>
    {
        ArrivalTurn? turn = null;
        if (await PeekAsync(request, transport.Settings.ClientMessageBytesMax).ConfigureAwait(false) is { } length)
        {
            turn = transport.Arrivals.TryEnter(length);
            if (turn is null)
            {
                await DiscardAsync(request.Request.BodyReader, MessagePrefix.Size + length, transport.Stopping).ConfigureAwait(false);
                RefusalStatus.Answer(request.Response, RefusalStatus.TooManyArrivals());
                return;
            }

            request.Features.Set(turn);
        }

        using (turn)
            await handler(request).ConfigureAwait(false);
        if (request.Response.BodyWriter is { CanGetUnflushedBytes: true, UnflushedBytes: > ClientProtocol.BatchSizeTarget } reply)
            await SendAsync(reply).ConfigureAwait(false);
    };

    /// <summary>The library has read the call.</summary>
    public static void EndArrival(HttpContext request) => request.Features.Get<ArrivalTurn>()?.Dispose();

    /// <summary>
    /// Kestrel resets a stream whose request is unread, but keeps counting it. With many of those, it resets other calls too, or closes the
    /// connection, which leaves their outcomes unknown.
    /// </summary>
    private static async Task DiscardAsync(PipeReader body, long bytes, CancellationToken stopping)
    {
        try
        {
            for (ReadResult read = default; !read.IsCompleted && bytes >= 0;)
            {
                read = await body.ReadAsync(stopping).ConfigureAwait(false);
                bytes -= read.Buffer.Length;
                body.AdvanceTo(read.Buffer.End);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The caller has left, or the node stops.
        }
    }

    /// <summary>Without a flush, Kestrel ends the request while it still holds the reply, and the budget would miss that.</summary>
    private static async Task SendAsync(PipeWriter reply)
    {
        try
        {
            await reply.FlushAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or InvalidOperationException)
        {
            // The caller has left, or its deadline has completed the response.
        }
    }

    private static async ValueTask<long?> PeekAsync(HttpContext request, int lengthMax)
    {
        try
        {
            return await MessagePrefix.PeekLongAsync(request.Request.BodyReader, lengthMax, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return null; // the library's read fails in the same way, and it reports that
        }
    }
}
