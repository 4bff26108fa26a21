using System.Buffers;
using System.Text;
using ReplicatedState.Client.Wire;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Transport.Clients;

/// <summary>
/// Converts received bytes to calls for the node. The bytes are copied once, into a slab, and the payloads are slices of it.
/// </summary>
internal static class RequestReader
{
    private const int TraceParentLength = 55;

    /// <summary>Copies a message into a slab, which the caller releases.</summary>
    public static PayloadSlab Copy(in ReadOnlySequence<byte> message, int length)
    {
        PayloadSlab slab = RequestSlabs.Shared.Rent(length);
        message.CopyTo(slab.Bytes);
        return slab;
    }

    /// <summary>Fills a call from a <c>ClientRequest</c> in a slab. The call's payload then holds a reference to the slab.</summary>
    /// <param name="request">The call.</param>
    /// <param name="fields">The fields of the message.</param>
    /// <param name="slab">The slab that contains the message.</param>
    /// <param name="offset">The start of the message in the slab.</param>
    /// <param name="mistake">Why the call can't be submitted; null if it can.</param>
    /// <returns>The status with which such a call is refused.</returns>
    /// <exception cref="InvalidDataException">The bytes aren't a valid message.</exception>
    public static ReplyStatus Fill(NodeRequest request, in ClientRequestFields fields, PayloadSlab slab, int offset, out string? mistake)
    {
        request.Kind = (RequestKind)Math.Min(fields.Kind, byte.MaxValue);
        request.Machine = MachineNames.Get(fields.Machine);
        request.Session = fields.Session;
        request.Sequence = fields.Sequence;
        request.AcknowledgedUpTo = fields.AcknowledgedUpTo;
        request.IdempotencyKey = fields.IdempotencyKey.IsEmpty ? default : fields.IdempotencyKey.ToArray();
        request.Caller = MachineNames.Get(fields.Caller) ?? "";
        request.TraceParent = fields.TraceParent.Length != TraceParentLength ? null
            : Ascii.Equals(fields.TraceParent, Tracing.NotSampled) ? Tracing.NotSampled
            : Encoding.ASCII.GetString(fields.TraceParent);
        request.InPages = fields.InPages != 0;
        request.Cursor = fields.Cursor;
        request.Page = Number(fields.Page);
        request.Payload = new Payload(slab, offset + fields.PayloadOffset, fields.PayloadLength);
        request.Payload.Retain();
        mistake = Enum.IsDefined(request.Kind) ? null : $"This node knows no call of kind {fields.Kind}.";
        if (mistake is not null)
            return ReplyStatus.InvalidCommand;
        var session = new SessionToken(Number(fields.SessionGroup), Number(fields.SessionEpoch), fields.SessionIndex);
        bool isValid = ReadConsistency.TryCreate(
            fields.Consistency, fields.MaxStalenessMs, session, out ReadConsistency consistency, out mistake);
        request.Consistency = consistency;
        return isValid ? ReplyStatus.Ok : ReplyStatus.InvalidConsistency;
    }

    /// <summary>
    /// Converts a number. One that is too large for the field becomes its largest value, which is never a valid group, epoch or page.
    /// </summary>
    private static uint Number(ulong sent) => (uint)Math.Min(sent, uint.MaxValue);
}
