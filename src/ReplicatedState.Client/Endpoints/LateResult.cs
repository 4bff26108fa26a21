using System.Runtime.CompilerServices;

namespace ReplicatedState.Client;

/// <summary>The result of an attempt that has timed out. A large one reaches the command's retry in no other way. Any thread.</summary>
internal sealed class LateResult
{
    private StrongBox<EndpointReply>? _result;

    /// <summary>Takes a reply with its body, and keeps it if it is the first with a result.</summary>
    public void Offer(in EndpointReply reply)
    {
        if (!Refusal.IsResult(reply.Status) || reply.Status == ReplyStatus.ReplyUnavailable
            || Interlocked.CompareExchange(ref _result, new StrongBox<EndpointReply>(reply), null) is not null)
            reply.Body.Dispose();
    }

    /// <summary>Returns the result with its body, once; null if none has arrived.</summary>
    public EndpointReply? Take() => Interlocked.Exchange(ref _result, null)?.Value;
}
