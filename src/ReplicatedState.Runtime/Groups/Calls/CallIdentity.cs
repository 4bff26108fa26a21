using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>What all attempts of a command share: its session and sequence number, or its idempotency key.</summary>
internal sealed record CallIdentity(ulong Session, ulong Sequence, string? Key)
{
    /// <summary>Null for a call whose repetition the group can't recognise.</summary>
    public static CallIdentity? Of(NodeRequest request) => request switch
    {
        { Kind: not RequestKind.Command } => null,
        { Session: not 0 } => new(request.Session, request.Sequence, null),
        { IdempotencyKey.IsEmpty: false } => new(0, 0, Convert.ToBase64String(request.IdempotencyKey.Span)),
        _ => null,
    };
}
