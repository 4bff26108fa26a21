using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Transport.Clients;

/// <summary>
/// Replaces a result that is too large for the client's connection, or for the node's heap. Sending it would end other calls too.
/// </summary>
internal static class ReplyTooLarge
{
    /// <summary>Code and message of this length fit into the 64 KiB that a client accepts besides a result.</summary>
    private const int TextCharactersMax = 8000;

    /// <summary>Shortens the texts of a rejection or an exception, which the application chooses, if they may not fit.</summary>
    public static NodeReply WithFittingTexts(in NodeReply reply, int sizeMax)
    {
        long bytesMax = reply.Body.Length + (3L * ((reply.Code?.Length ?? 0) + (reply.Message?.Length ?? 0)));
        return bytesMax <= sizeMax ? reply : reply with { Code = Shorten(reply.Code), Message = Shorten(reply.Message) };

        static string? Shorten(string? text) => text is { Length: > TextCharactersMax } ? text[..TextCharactersMax] + "…" : text;
    }

    /// <summary>
    /// For a command, the replacement says that it was executed but its reply can't be sent; for a query, that it can't be answered.
    /// </summary>
    public static NodeReply Instead(in NodeReply reply, RequestKind kind, int sizeMax) => Replace(
        reply,
        kind == RequestKind.Command ? ReplyStatus.ReplyUnavailable : ReplyStatus.PayloadTooLarge,
        (kind == RequestKind.Command ? "The command was executed. " : "")
            + $"The result has {reply.Body.Length} bytes; at most {sizeMax} are accepted. That is the smaller of the client's "
            + "MaxMessageSize and the transport.max_message_size of the node that answered, which may be another one than before.");

    /// <summary>Replaces a command's result that the node has no memory for.</summary>
    public static NodeReply Dropped(in NodeReply reply) => Replace(
        reply,
        ReplyStatus.ReplyUnavailable,
        $"The command was executed. Its result of {reply.Body.Length} bytes was dropped, because replies that wait for their clients "
            + "fill the node's heap. Return large values from queries, or raise the node's memory limit.");

    private static NodeReply Replace(in NodeReply reply, ReplyStatus status, string message) =>
        new() { Status = status, Message = message, Index = reply.Index, Term = reply.Term, Group = reply.Group, Epoch = reply.Epoch };
}
