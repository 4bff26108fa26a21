using System.Net.Sockets;
using System.Security.Authentication;
using Grpc.Core;
using Polly.CircuitBreaker;
using Polly.Timeout;

namespace ReplicatedState.Client.Connections;

/// <summary>Describes for users why a node is unreachable.</summary>
internal static class ConnectionFailure
{
    /// <summary>The code of HTTP/2 with which a server that stops ends its connections.</summary>
    private const long NoError = 0;

    /// <summary>Whether an exception is one by which a stream of some transport reports its end.</summary>
    public static bool IsOne(Exception failure) => failure is RpcException or HttpRequestException or OperationCanceledException
        or IOException or SocketException or AuthenticationException or InvalidDataException or InvalidOperationException;

    /// <summary>
    /// Returns the status with which a node refuses the caller of a stream; <see cref="ReplyStatus.Ok"/> for a failure, after which another
    /// node may answer.
    /// </summary>
    public static ReplyStatus RefusalOf(Exception failure) => failure is not RpcException rpc ? ReplyStatus.Ok : rpc.StatusCode switch
    {
        StatusCode.Unauthenticated => ReplyStatus.Unauthenticated,
        StatusCode.PermissionDenied => ReplyStatus.AccessDenied,
        _ => ReplyStatus.Ok,
    };

    /// <summary>Whether one end doesn't accept the other's credentials. Trying again doesn't change that.</summary>
    public static bool IsRefusal(Exception failure) => RefusalOf(failure) != ReplyStatus.Ok
        || Causes(failure).Any(static cause => cause is AuthenticationException and not TlsRefusedException { InnerException: IOException }
            or TlsRefusedException { IsCertificateRefused: true });

    /// <summary>Returns a message that names the cause of a failure.</summary>
    public static string Reason(Exception failure)
    {
        if (failure is BrokenCircuitException { InnerException: { } lastFailure })
            failure = lastFailure;
        foreach (Exception cause in Causes(failure))
        {
            switch (cause)
            {
                case TlsRefusedException:
                    return cause.Message;
                case SocketException { SocketErrorCode: SocketError.ConnectionRefused }:
                    return "the connection was refused: no process listens on that port";
                case SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData }:
                    return "the host name is unknown";
                case SocketException { SocketErrorCode: SocketError.TryAgain }:
                    return "the host name is unknown, because no name server answered in time";
                case SocketException { SocketErrorCode: SocketError.HostUnreachable or SocketError.NetworkUnreachable }:
                    return "there is no network route to the host";
                case SocketException { SocketErrorCode: SocketError.TimedOut } or TimeoutRejectedException or TimeoutException:
                    return "the node didn't answer in time";
                case HttpProtocolException { ErrorCode: NoError } or HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded }:
                case HttpRequestException { InnerException: HttpProtocolException { ErrorCode: NoError } }:
                    return "the node closed the connection";
                case HttpRequestException
                {
                    HttpRequestError: HttpRequestError.HttpProtocolError or HttpRequestError.VersionNegotiationError
                }:
                    return "the server at that address doesn't speak HTTP/2 as nodes do: "
                        + $"check that it isn't the port for HTTP clients (http_port), or a proxy ({cause.Message})";
            }
        }

        // A failed write closes the connection under its read, and the other way round.
        if (Causes(failure).Any(static cause => cause is ObjectDisposedException))
            return "the connection was closed";

        // This side cancels a stream if the node is silent for too long.
        if (failure is RpcException { StatusCode: StatusCode.Cancelled })
            return "the node didn't answer in time";
        return failure is RpcException { Status.Detail.Length: > 0 } answer ? answer.Status.Detail : failure.Message;
    }

    private static IEnumerable<Exception> Causes(Exception failure)
    {
        for (Exception? cause = failure;
            cause is not null;
            cause = cause is RpcException rpc ? rpc.Status.DebugException : cause.InnerException)
            yield return cause;
    }
}
