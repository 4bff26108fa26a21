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

    /// <summary>Returns the result in place of a retry's reply that lacks it. Any other reply stays as it is.</summary>
    public async ValueTask<EndpointReply> FillAsync(ValueTask<EndpointReply> retry)
    {
        // The stream delivers the first attempt's result before the reply to the retry.
        EndpointReply reply = await retry.ConfigureAwait(false);
        if (reply.Status != ReplyStatus.ReplyUnavailable || Interlocked.Exchange(ref _result, null) is not { } late)
            return reply;
        reply.Body.Dispose();
        return late.Value;
    }
}
