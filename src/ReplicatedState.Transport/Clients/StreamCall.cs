using ReplicatedState.Client.Wire;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Transport.Clients;

/// <summary>One call of a client stream on its way through the node. Instances are pooled.</summary>
internal sealed class StreamCall : ClientCall
{
    private const int PooledMax = 16 * 1024;

    private StreamCall()
    {
    }

    /// <summary>The client's id of the call.</summary>
    public ulong Id { get; set; }

    /// <summary>The stream for the reply.</summary>
    public ReplyStream? Replies { get; set; }

    internal override bool IsAbandoned => Replies!.IsUnwanted(Id);

    internal override bool HasRoomForLargeResult => Replies!.AdmitsCommand();

    /// <summary>Creates a call from a received message in a slab.</summary>
    public static StreamCall Read(in ClientRequestFields fields, PayloadSlab slab, int offset)
    {
        StreamCall call = ObjectPool<StreamCall>.Take() ?? new StreamCall();
        call.Id = fields.Id;
        call.Fill(fields, slab, offset);
        return call;
    }

    /// <summary>Releases the call without a reply.</summary>
    public void Discard()
    {
        Payload.Release();
        Recycle();
    }

    protected override bool HasRoomForCommand() => Replies!.HasRoomForCommand();

    protected override void Answer(in NodeReply reply)
    {
        if (Kind == RequestKind.Watch)
            Replies!.EndWatch();
        if (IsRepeatable(reply))
            Replies!.WriteRepeatable(Id, reply);
        else
            Replies!.Write(Id, reply);
        Recycle();
    }

    private void Recycle()
    {
        Payload = default;
        IdempotencyKey = default;
        DeadlineMs = long.MaxValue;
        Replies = null;
        ObjectPool<StreamCall>.Return(this, PooledMax);
    }
}
