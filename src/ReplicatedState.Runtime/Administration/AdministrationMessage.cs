using System.Globalization;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Administration;

/// <summary>An operator's request on its way to the leader, or the answer on its way back.</summary>
/// <param name="Id">The number that the asking node gave it.</param>
/// <param name="IsRepeated">Whether it was sent before, to this leader or another one, which may have begun or finished it.</param>
/// <param name="Order">The request; null in answers.</param>
/// <param name="Outcome">The answer; null in requests.</param>
internal sealed record AdministrationMessage(ulong Id, bool IsRepeated, AdministrationOrder? Order, AdministrationOutcome? Outcome)
    : IFrameBody
{
    private const byte RequestKind = 1;
    private const byte AnswerKind = 2;
    private const string IdPrefix = "id:";
    private const int TimeoutMsMax = 24 * 60 * 60 * 1000; // the receiver closes the stream for a longer one

    public static AdministrationMessage Request(ulong id, bool isRepeated, AdministrationOrder order) => new(id, isRepeated, order, null);

    public static AdministrationMessage Answer(ulong id, AdministrationOutcome outcome) => new(id, false, null, outcome);

    /// <inheritdoc/>
    public void Write(FrameBuffer frame)
    {
        var writer = new WireWriter(frame);
        writer.Byte(Order is null ? AnswerKind : RequestKind);
        writer.UInt64(Id);
        if (Order is { } order)
        {
            writer.Bool(IsRepeated);
            writer.Byte((byte)order.Action);
            // A change of members concerns all groups, so the member's address or id has this place. Earlier releases ignore them.
            string? id = order.MemberId.IsNone ? null : IdPrefix + order.MemberId.Value.ToString(CultureInfo.InvariantCulture);
            writer.Text(id ?? order.Address ?? order.Group ?? "");
            writer.Text(order.Member ?? "");
            writer.Bool(order.AsLearner);
            writer.Bool(order.Force);
            writer.Varint((ulong)order.Version);
            writer.Varint((ulong)Math.Min(order.TimeoutMs, TimeoutMsMax));
        }
        else if (Outcome is { } outcome)
        {
            writer.Byte((byte)outcome.Status);
            writer.Byte((byte)outcome.Reason);
            writer.Text(outcome.Message);
            writer.Varint(outcome.Index);
        }
    }

    /// <summary>Reads the body of a frame.</summary>
    /// <exception cref="WireFormatException">The bytes are no such message.</exception>
    public static AdministrationMessage Read(ref WireReader reader)
    {
        byte kind = reader.Byte();
        ulong id = reader.UInt64();
        AdministrationMessage message = kind switch
        {
            RequestKind => Request(id, reader.Bool(), ReadOrder(ref reader)),
            AnswerKind => Answer(id, ReadOutcome(ref reader)),
            _ => throw new WireFormatException($"An administrative message of kind {kind} is not known here."),
        };
        return reader.End
            ? message
            : throw new WireFormatException($"An administrative message is followed by {reader.Remaining} unexpected bytes.");
    }

    private static AdministrationOrder ReadOrder(ref WireReader reader)
    {
        byte action = reader.Byte();
        if (action is < (byte)AdministrationAction.AddMember or > (byte)AdministrationAction.RetireMachine)
            throw new WireFormatException($"An administrative request of kind {action} is not known here.");
        string text = reader.Text("A group's name");
        string? place = text.Length == 0 ? null : text;
        bool isAddress = action == (byte)AdministrationAction.AddMember && text.Contains(':', StringComparison.Ordinal);
        string member = reader.Text("A member's name");
        var order = new AdministrationOrder((AdministrationAction)action)
        {
            Group = isAddress ? null : place,
            Address = isAddress ? place : null,
            Member = member.Length == 0 ? null : member,
            AsLearner = reader.Bool(),
            Force = reader.Bool(),
            Version = reader.Count(int.MaxValue, "A machine version"),
            TimeoutMs = reader.Count(TimeoutMsMax, "A timeout"),
        };
        return order.IsForOneId
            && text.StartsWith(IdPrefix, StringComparison.Ordinal)
            && ulong.TryParse(text.AsSpan(IdPrefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out ulong id)
                ? order with { Group = null, MemberId = new RaftId(id) }
                : order;
    }

    private static AdministrationOutcome ReadOutcome(ref WireReader reader)
    {
        byte status = reader.Byte();
        byte reason = reader.Byte();
        if (status > (byte)AdministrationStatus.NodeStopped || reason > (byte)AdministrationRefusal.Rejected)
            throw new WireFormatException($"An administrative answer says {status}/{reason}, which means nothing here.");
        return new AdministrationOutcome(
            (AdministrationStatus)status, reader.Text("A message"), (AdministrationRefusal)reason, reader.Varint());
    }
}
