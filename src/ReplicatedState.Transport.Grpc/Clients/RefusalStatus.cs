using System.Globalization;
using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using ReplicatedState.Client;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Transport.Grpc.Clients;

/// <summary>
/// Converts the refusal of a unary call to gRPC: a status for any gRPC tool, and trailers for clients that know this protocol.
/// </summary>
internal static class RefusalStatus
{
    public const string ErrorTrailer = "consensus-error";
    public const string RejectionTrailer = "consensus-rejection-bin";
    public const string LeaderNameTrailer = "consensus-leader-name";
    public const string LeaderAddressTrailer = "consensus-leader-address";

    /// <summary>Java's client refuses more than 8 KiB of trailers, and the caller then learns nothing about its command.</summary>
    private const int MessageBytesMax = 5 * 1024;

    private const int CodeBytesMax = 1024;

    public static RpcException ToRpcException(in NodeReply reply)
    {
        ConsensusException error = Refusal.ToException(reply.Status, reply.Code, reply.Message, reply.LeaderName, reply.LeaderAddress);
        var trailers = new Metadata { { ErrorTrailer, error.Code } };

        // A machine can choose any text as its code, so it's sent as binary: other text could make the header invalid.
        if (reply.Code is not null)
            trailers.Add(RejectionTrailer, Encoding.UTF8.GetBytes(Shorten(reply.Code, CodeBytesMax)));
        if (reply.LeaderName is not null)
            trailers.Add(LeaderNameTrailer, reply.LeaderName);
        if (reply.LeaderAddress is not null && InAscii(reply.LeaderAddress) is { } address)
            trailers.Add(LeaderAddressTrailer, address);
        return new RpcException(new Status(ToStatusCode(reply.Status), Shorten(error.Message, MessageBytesMax)), trailers);
    }

    /// <summary>Another node may have room, so the status is the one after which gRPC clients try again.</summary>
    public static RpcException TooManyClients() => new(
        new Status(StatusCode.Unavailable, ClientProtocol.Full),
        new Metadata { { ErrorTrailer, new OverloadedException(ClientProtocol.Full).Code } });

    /// <summary>Refuses a call that the node has no room to read.</summary>
    public static RpcException TooManyArrivals() =>
        ToRpcException(new NodeReply { Status = ReplyStatus.Overloaded, Message = "Too many bytes of large calls arrive at this node." });

    /// <summary>Refuses a read whose result the node has no room for.</summary>
    public static RpcException TooManyReplies() =>
        ToRpcException(new NodeReply { Status = ReplyStatus.Overloaded, Message = "Too many bytes of replies wait for their clients." });

    /// <summary>Refuses a request before the gRPC library has seen it. Without a message, status and trailers are headers.</summary>
    public static void Answer(HttpResponse response, RpcException refusal)
    {
        response.ContentType = "application/grpc";
        response.Headers["grpc-status"] = ((int)refusal.StatusCode).ToString(CultureInfo.InvariantCulture);
        response.Headers["grpc-message"] = Uri.EscapeDataString(refusal.Status.Detail);
        response.Headers[ErrorTrailer] = refusal.Trailers.GetValue(ErrorTrailer);
    }

    /// <summary>
    /// With <c>Unavailable</c>, <c>ResourceExhausted</c> and <c>DeadlineExceeded</c>, the command was definitely not executed. Only
    /// <c>Unknown</c> leaves that open.
    /// </summary>
    public static StatusCode ToStatusCode(ReplyStatus status) => status switch
    {
        ReplyStatus.Ok => StatusCode.OK,
        ReplyStatus.Rejected => StatusCode.Aborted,
        ReplyStatus.Failed => StatusCode.Internal,
        ReplyStatus.NotLeader => StatusCode.Unavailable,
        ReplyStatus.NoLeader => StatusCode.Unavailable,
        ReplyStatus.NodeStopped => StatusCode.Unavailable,
        ReplyStatus.AccessDenied => StatusCode.PermissionDenied,
        ReplyStatus.Unauthenticated => StatusCode.Unauthenticated,
        ReplyStatus.Overloaded => StatusCode.ResourceExhausted,
        ReplyStatus.SessionExpired => StatusCode.FailedPrecondition,
        ReplyStatus.AlreadyAcknowledged => StatusCode.FailedPrecondition,
        ReplyStatus.WindowExceeded => StatusCode.FailedPrecondition,
        ReplyStatus.MachineHalted => StatusCode.FailedPrecondition,
        ReplyStatus.ReplyUnavailable => StatusCode.DataLoss,
        ReplyStatus.UnknownCommand => StatusCode.Unimplemented,
        ReplyStatus.InvalidCommand => StatusCode.InvalidArgument,
        ReplyStatus.InvalidConsistency => StatusCode.InvalidArgument,
        ReplyStatus.StaleRead => StatusCode.Unavailable,
        ReplyStatus.TooFarBehind => StatusCode.OutOfRange,
        ReplyStatus.PayloadTooLarge => StatusCode.InvalidArgument,
        ReplyStatus.ResultTooLarge => StatusCode.OutOfRange,
        ReplyStatus.PageUnavailable => StatusCode.NotFound,
        ReplyStatus.UnknownMachine => StatusCode.NotFound,
        ReplyStatus.DeadlineExceeded => StatusCode.DeadlineExceeded,
        _ => StatusCode.Unknown,
    };

    /// <summary>Kestrel refuses other letters in a trailer, so an international host name goes in the form that DNS uses.</summary>
    private static string? InAscii(string address) => Ascii.IsValid(address) ? address
        : Uri.TryCreate($"http://{address}", UriKind.Absolute, out Uri? uri) ? $"{uri.IdnHost}:{uri.Port}"
        : null;

    /// <summary>Counts the bytes as gRPC escapes them: three for each one outside printable ASCII, and for the percent sign.</summary>
    private static string Shorten(string text, int bytesMax)
    {
        int length = 0;
        foreach (Rune rune in text.EnumerateRunes())
        {
            bytesMax -= rune.Value is >= ' ' and <= '~' and not '%' ? 1 : 3 * rune.Utf8SequenceLength;
            if (bytesMax < 0)
                return text[..length] + "…";
            length += rune.Utf16SequenceLength;
        }

        return text;
    }
}
