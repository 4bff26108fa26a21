using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Wire;

/// <summary>What a leader found out about a member's hash. The numbers are on the wire.</summary>
internal enum VerdictKind : byte
{
    /// <summary>It equals the leader's.</summary>
    Equal = 1,

    /// <summary>It differs from the leader's, and it isn't known yet which one is right.</summary>
    Doubt = 2,

    /// <summary>It differs from the leader's, which a majority of the voters has, or all that aren't being reinstalled.</summary>
    Minority = 3,

    /// <summary>It differs from the leader's, and no majority of the voters has the same hash.</summary>
    NoMajority = 4,
}

/// <summary>Which hash of a state machine is compared. The numbers are on the wire.</summary>
internal enum HashKind : byte
{
    /// <summary>The chained hash of everything that was applied.</summary>
    Apply = 1,

    /// <summary>The hash of the state itself.</summary>
    State = 2,
}

/// <summary>A leader's verdict on a member's state machine. It is repeated until the member shows that it has received it.</summary>
/// <param name="Group">The group.</param>
/// <param name="Term">The leader's term.</param>
/// <param name="Kind">What was found.</param>
/// <param name="Hash">The hash that was compared.</param>
/// <param name="At">
/// The index, and the right hash there; for <see cref="VerdictKind.Doubt"/> and <see cref="VerdictKind.NoMajority"/> the leader's hash.
/// </param>
internal readonly record struct Verdict(GroupId Group, ulong Term, VerdictKind Kind, HashKind Hash, HashCheckpoint At) : IFrameBody
{
    /// <inheritdoc/>
    public void Write(FrameBuffer frame)
    {
        var writer = new WireWriter(frame);
        writer.Varint(Group.Value);
        writer.Varint(Term);
        writer.Byte((byte)Kind);
        writer.Byte((byte)Hash);
        MessageCodec.WriteCheckpoint(writer, At);
    }

    /// <summary>Reads a verdict.</summary>
    /// <exception cref="WireFormatException">The bytes are no verdict.</exception>
    public static Verdict Read(in ReadOnlySequence<byte> body)
    {
        var reader = new WireReader(body);
        var verdict = new Verdict(
            new GroupId((uint)reader.Count(int.MaxValue, "The group's id")),
            reader.Varint(),
            (VerdictKind)reader.Byte(),
            (HashKind)reader.Byte(),
            MessageCodec.ReadCheckpoint(ref reader));
        if (verdict.Kind is < VerdictKind.Equal or > VerdictKind.NoMajority || verdict.Hash is < HashKind.Apply or > HashKind.State)
            throw new WireFormatException($"There is no verdict {(byte)verdict.Kind} on a hash {(byte)verdict.Hash}.");
        return reader.End ? verdict : throw new WireFormatException("A verdict is followed by unexpected bytes.");
    }
}
