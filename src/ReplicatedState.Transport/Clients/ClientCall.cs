using ReplicatedState.Client.Wire;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Transport.Clients;

/// <summary>A call that has arrived from a client, on its way through the node.</summary>
internal abstract class ClientCall : NodeRequest
{
    private ulong _timeoutMs;
    private ulong _resultSizeMax;
    private string? _mistake;
    private ReplyStatus _mistakeStatus;

    /// <summary>Passes the call to the node, or refuses it if it is malformed or not permitted.</summary>
    public void Submit(IRequestSink node, ClientIdentity caller, long receivedMs)
    {
        Caller = caller.NameFor(this);
        if (_timeoutMs > 0)
            DeadlineMs = Math.Min(DeadlineMs, receivedMs + (long)Math.Min(_timeoutMs, int.MaxValue));
        if (_resultSizeMax > 0)
            ReplySizeMax = (int)Math.Min((ulong)ReplySizeMax, _resultSizeMax);
        if (caller.RefusalOf(Kind) is { } refusal)
            Refuse(node, ReplyStatus.AccessDenied, refusal);
        else if (_mistake is not null)
            Refuse(node, _mistakeStatus, _mistake);
        else
            node.Submit(this);
    }

    /// <summary>Refuses a call that wasn't submitted, and has the node count it.</summary>
    public void Refuse(IRequestSink node, ReplyStatus status, string message)
    {
        node.CountRefused(this, status);
        Refuse(status, message);
    }

    /// <summary>Ends a call that wasn't submitted.</summary>
    public void Refuse(ReplyStatus status, string message)
    {
        Payload.Release();
        Answer(new NodeReply { Status = status, Message = message });
    }

    public sealed override void Complete(in NodeReply reply)
    {
        if (reply.Body.Length > ReplySizeMax)
            Answer(ReplyTooLarge.Instead(reply, Kind, ReplySizeMax));
        else if (reply.Body.Length > ClientProtocol.BatchSizeTarget && Kind == RequestKind.Command && !HasRoomForCommand())
            Answer(ReplyTooLarge.Dropped(reply));
        else if (reply.Message is not null)
            Answer(ReplyTooLarge.WithFittingTexts(reply, ReplySizeMax));
        else
            Answer(reply);
    }

    /// <summary>Fills the call from a received message in a slab.</summary>
    protected void Fill(in ClientRequestFields fields, PayloadSlab slab, int offset)
    {
        (_timeoutMs, _resultSizeMax) = (fields.TimeoutMs, fields.ResultSizeMax);
        GraceMs = (int)Math.Min(fields.GraceMs, int.MaxValue);
        _mistakeStatus = RequestReader.Fill(this, fields, slab, offset, out _mistake);
    }

    /// <summary>Whether a reply may be dropped for lack of room, because asking again gives another.</summary>
    protected bool IsRepeatable(in NodeReply reply) => Kind is RequestKind.Query or RequestKind.Watch && reply.Cursor == 0;

    /// <inheritdoc cref="ReplyBudget.HasRoomForCommand"/>
    protected abstract bool HasRoomForCommand();

    /// <summary>Sends the reply.</summary>
    protected abstract void Answer(in NodeReply reply);
}
