using System.Collections.Concurrent;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Transport.Tests.Hosts;

/// <summary>Replaces the node behind the services: records its requests and replies by a script.</summary>
internal sealed class ScriptedNode(Action<ScriptedNode, NodeRequest> script) : IRequestSink
{
    /// <summary>A copy of every request.</summary>
    public ConcurrentQueue<Asked> Requests { get; } = new();

    /// <summary>Requests that the script keeps to reply later.</summary>
    public ConcurrentQueue<NodeRequest> Kept { get; } = new();

    public string MemberAddresses { get; set; } = "";

    public NodeIdentity? Identity { get; set; }

    NodeIdentity? IRequestSink.Identity => Identity;

    public void Submit(NodeRequest request)
    {
        Requests.Enqueue(new Asked(
            request.Kind, request.Machine, request.Session, request.Sequence, request.AcknowledgedUpTo,
            request.Consistency, request.Payload.Span.ToArray(), request.IdempotencyKey.ToArray(), request.Caller, request.DeadlineMs)
        {
            InPages = request.InPages,
            Cursor = request.Cursor,
            Page = request.Page,
        });
        script(this, request);
    }

    /// <summary>Replies like the node, which releases the payload first.</summary>
    public static void Answer(NodeRequest request, ReplyStatus status = ReplyStatus.Ok, byte[]? body = null, ulong index = 0)
    {
        request.Payload.Release();
        request.Complete(
            new NodeReply { Status = status, Body = body, Index = index, Message = status == ReplyStatus.Ok ? null : $"It is {status}." });
    }

    /// <summary>Echoes every payload.</summary>
    public static ScriptedNode Echo() => new((_, request) => Answer(request, body: request.Payload.Span.ToArray(), index: 7));

    public sealed record Asked(
        RequestKind Kind, string? Machine, ulong Session, ulong Sequence, ulong AcknowledgedUpTo, ReadConsistency Consistency,
        byte[] Payload, byte[] IdempotencyKey, string Caller, long DeadlineMs)
    {
        public bool InPages { get; init; }

        public ulong Cursor { get; init; }

        public uint Page { get; init; }
    }
}
