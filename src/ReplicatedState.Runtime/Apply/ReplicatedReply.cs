using System.Buffers;
using System.Text;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Apply;

/// <summary>The part of a reply that is equal on every replica. The apply hash covers it, and it is kept for retries.</summary>
/// <remarks>
/// The bytes depend on the status. Ok: the encoded result. Rejected: a varint length, the code and the message. Failed: the exception's
/// type. Otherwise there are none.
/// </remarks>
internal readonly ref struct ReplicatedReply(ReplyStatus status, ReadOnlySpan<byte> bytes)
{
    /// <summary>Why a new session or idempotency key is refused.</summary>
    public const string HistoryFull = "The group has as many sessions or idempotency keys as it may have.";

    public ReplyStatus Status { get; } = status;

    public ReadOnlySpan<byte> Bytes { get; } = bytes;

    /// <summary>For a retry: the entry that executed the command; none if this entry did, or if the position isn't remembered.</summary>
    public LogPosition Place { get; init; }

    /// <summary>For a full session: whether it can never execute the command. This follows from the state, and isn't hashed.</summary>
    public bool IsFinal { get; init; }

    /// <summary>Writes the bytes of a rejection.</summary>
    public static void WriteRejection(IBufferWriter<byte> into, string code, string message)
    {
        int length = Encoding.UTF8.GetByteCount(code);
        Span<byte> room = into.GetSpan(Varint.SizeMax + length);
        int size = Varint.Write(room, (ulong)length);
        size += Encoding.UTF8.GetBytes(code, room[size..]);
        into.Advance(size);

        // The overload for a buffer writer converts long text in pieces, and can throw for halves of surrogate pairs.
        into.Advance(Encoding.UTF8.GetBytes(message, into.GetSpan(Encoding.UTF8.GetByteCount(message))));
    }

    /// <summary>Writes the bytes of a failure: the exception's type, not its message, which varies with culture and runtime.</summary>
    /// <remarks>
    /// This isn't the type's full name, which for a generic type contains the assembly versions of its arguments. For any other type, both
    /// are the same.
    /// </remarks>
    public static void WriteFailure(IBufferWriter<byte> into, Exception exception) =>
        Encoding.UTF8.GetBytes(exception.GetType().ToString(), into);

    /// <summary>
    /// An exception's message. The application's own exceptions may throw when it is read, which must not stop the replica.
    /// </summary>
    public static string MessageOf(Exception exception)
    {
        try
        {
            return exception.Message;
        }
        catch (Exception failure)
        {
            return $"Its message can't be read: {failure.GetType()}.";
        }
    }

    /// <summary>
    /// The answer for the caller. <paramref name="localMessage"/> is known only to this node: the message of the exception that was just
    /// thrown here.
    /// </summary>
    public NodeReply ToNodeReply(ulong index, ulong term, string? localMessage)
    {
        if (Place.Index > 0)
            (index, term) = (Place.Index, Place.Term);
        string? code = null;
        string? message = null;
        switch (Status)
        {
            case ReplyStatus.Ok:
                return new NodeReply { Status = ReplyStatus.Ok, Body = Bytes, Index = index, Term = term };
            case ReplyStatus.Rejected:
                ReadOnlySpan<byte> rest = Bytes;
                Invariant.Holds(
                    Varint.TryRead(ref rest, out ulong codeLength) && codeLength <= (ulong)rest.Length,
                    "a rejection was written by WriteRejection");
                code = Encoding.UTF8.GetString(rest[..(int)codeLength]);
                message = Encoding.UTF8.GetString(rest[(int)codeLength..]);
                break;
            case ReplyStatus.Failed:
                code = Encoding.UTF8.GetString(Bytes);
                message = localMessage
                    ?? $"The command threw {code} when it was executed; only the node that answered then knew the message.";
                break;
            case ReplyStatus.SessionExpired:
                message = "The session is not known: it was closed, or not used for longer than its time to live.";
                break;
            case ReplyStatus.AlreadyAcknowledged:
                message = "The client said before that it has the answer to this sequence.";
                break;
            case ReplyStatus.WindowExceeded:
                code = IsFinal ? ReplyCodes.NeverExecuted : null;
                message = "The session has too many sequences, or too many bytes of replies, above what its client acknowledged.";
                break;
            case ReplyStatus.ReplyUnavailable:
                message = "The command was executed exactly once, by an earlier attempt, and its reply was too large to be kept. "
                    + "That reply may have been a rejection or a failure.";
                break;
            case ReplyStatus.Overloaded:
                code = ReplyCodes.LeaderBusy;
                message = HistoryFull;
                break;
        }

        return new NodeReply { Status = Status, Index = index, Term = term, Code = code, Message = message };
    }
}
