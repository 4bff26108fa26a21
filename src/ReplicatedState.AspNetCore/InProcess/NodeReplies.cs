using ReplicatedState.Client;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.AspNetCore.InProcess;

/// <summary>Converts a node's replies for the client in its process.</summary>
internal static class NodeReplies
{
    private static readonly EndpointReply NoMemory = EndpointReply.Lost("the process has no memory for the reply");

    /// <summary>Converts a reply with a copy of its body. It doesn't throw, because nothing else would end the call.</summary>
    public static EndpointReply Copy(in NodeReply reply)
    {
        try
        {
            return Convert(reply, ReplyBuffer.Copy(reply.Body));
        }
        catch (OutOfMemoryException)
        {
            return NoMemory;
        }
    }

    public static EndpointReply Convert(in NodeReply reply, ReplyBuffer body) => new()
    {
        Delivery = Delivery.Answered,
        Status = reply.Status,
        Body = body,
        Index = reply.Index,
        Term = reply.Term,
        Code = reply.Code,
        Message = reply.Message,
        LeaderName = reply.LeaderName,
        LeaderAddress = reply.LeaderAddress,
        Group = reply.Group,
        Epoch = reply.Epoch,
        Cursor = reply.Cursor,
    };
}
