using System.Text;

namespace ReplicatedState.Client.Wire;

/// <summary>
/// The protobuf message <c>ClientReply</c> of <c>client.proto</c>. The fields are slices of the bytes that it is read from or written from.
/// </summary>
internal ref struct ClientReplyFields
{
    public ulong Id;
    public ulong Status;
    public ReadOnlySpan<byte> Body;
    public ulong Index;
    public ulong Term;
    public ReadOnlySpan<byte> Code;
    public ReadOnlySpan<byte> Message;
    public ReadOnlySpan<byte> LeaderName;
    public ReadOnlySpan<byte> LeaderAddress;
    public ulong Group;
    public ulong Epoch;
    public ulong Cursor;
    public ReadOnlySpan<byte> Members;

    /// <summary>Parses a message. If a field occurs twice, the last one counts. Unknown fields are skipped.</summary>
    /// <exception cref="InvalidDataException">The bytes are no valid message.</exception>
    public static ClientReplyFields Parse(ReadOnlySpan<byte> message)
    {
        var fields = default(ClientReplyFields);
        var reader = new ProtoReader(message);
        while (reader.TryReadField(out int number))
        {
            switch (number)
            {
                case 1:
                    fields.Id = reader.Number();
                    break;
                case 2:
                    fields.Status = reader.Number();
                    break;
                case 3:
                    fields.Body = reader.Bytes();
                    break;
                case 4:
                    fields.Index = reader.Number();
                    break;
                case 5:
                    fields.Term = reader.Number();
                    break;
                case 6:
                    fields.Code = reader.Bytes();
                    break;
                case 7:
                    fields.Message = reader.Bytes();
                    break;
                case 8:
                    fields.LeaderName = reader.Bytes();
                    break;
                case 9:
                    fields.LeaderAddress = reader.Bytes();
                    break;
                case 10:
                    fields.Group = reader.Number();
                    break;
                case 11:
                    fields.Epoch = reader.Number();
                    break;
                case 12:
                    fields.Cursor = reader.Number();
                    break;
                case 13:
                    fields.Members = reader.Bytes();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return fields;
    }

    /// <summary>Converts the message to an <see cref="EndpointReply"/>, with the body in pooled memory.</summary>
    /// <param name="owner">The message whose memory the body takes over; null to copy the body.</param>
    public readonly EndpointReply ToReply(WireMessage? owner) => new()
    {
        Delivery = Delivery.Answered,
        Status = (ReplyStatus)Math.Min(Status, byte.MaxValue),
        Body = owner?.GiveTo(Body) ?? ReplyBuffer.Copy(Body),
        Index = Index,
        Term = Term,
        Code = Text(Code),
        Message = Text(Message),
        LeaderName = Text(LeaderName),
        LeaderAddress = Text(LeaderAddress),
        Group = (uint)Group,
        Epoch = (uint)Epoch,
        Cursor = Cursor,
    };

    private static string? Text(ReadOnlySpan<byte> utf8) => utf8.IsEmpty ? null : Encoding.UTF8.GetString(utf8);
}
