using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Turns calls into entries of the log.</summary>
internal static class CallEntries
{
    /// <summary>Builds the entry's payload. A command's header names its caller and identifies a repetition.</summary>
    public static ProposalData Encode(NodeRequest request, PayloadWriter payloads)
    {
        switch (request.Kind)
        {
            case RequestKind.OpenSession:
                return new ProposalData(EntryKind.OpenSession, Payload.Empty);
            case RequestKind.CloseSession:
                {
                    Payload payload = payloads.Reserve(CloseSessionPayload.Size(request.Session), out Span<byte> room);
                    CloseSessionPayload.Write(room, request.Session);
                    return new ProposalData(EntryKind.CloseSession, payload);
                }

            default:
                {
                    var header = new CommandHeader
                    {
                        Session = request.Session,
                        Sequence = request.Sequence,
                        AcknowledgedUpTo = request.AcknowledgedUpTo,
                        IdempotencyKey = request.IdempotencyKey.Span,
                        Caller = request.Caller,
                    };
                    Payload payload = payloads.Reserve(header.Size + request.Payload.Length, out Span<byte> room);
                    int headerSize = header.Write(room);
                    request.Payload.Span.CopyTo(room[headerSize..]);
                    return new ProposalData(EntryKind.Command, payload);
                }
        }
    }
}
