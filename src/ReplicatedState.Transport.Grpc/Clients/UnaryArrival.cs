using Microsoft.AspNetCore.Http;
using ReplicatedState.Transport.Clients;

namespace ReplicatedState.Transport.Grpc.Clients;

/// <summary>Counts a long unary call in the <see cref="ArrivalBudget"/> before the gRPC library reads it.</summary>
/// <remarks>Without room, the call is refused. If it waited, each of a connection's many calls would fill a window of HTTP/2.</remarks>
internal static class UnaryArrival
{
    public static RequestDelegate Before(RequestDelegate handler, NodeTransport transport) => async request =>
    {
        ArrivalTurn? turn = null;
        if (await PeekAsync(request, transport.Settings.ClientMessageBytesMax).ConfigureAwait(false) is { } length)
        {
            turn = transport.Arrivals.TryEnter(length);
            if (turn is null)
            {
                RefusalStatus.Answer(request.Response, RefusalStatus.TooManyArrivals());
                return;
            }

            request.Features.Set(turn);
        }

        using (turn)
            await handler(request).ConfigureAwait(false);
    };

    /// <summary>The library has read the call.</summary>
    public static void End(HttpContext request) => request.Features.Get<ArrivalTurn>()?.Dispose();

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
