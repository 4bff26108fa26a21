using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Wire;

/// <summary>
/// What a member reports to its leader about itself, beyond what Raft needs. A report may be lost, and is repeated.
/// </summary>
/// <param name="Group">The group.</param>
/// <param name="SnapshotIndex">The index of the member's newest snapshot.</param>
/// <param name="Refusal">Why it takes no entries or no leadership, as a message; empty while it takes both.</param>
internal readonly record struct ReplicaReport(GroupId Group, ulong SnapshotIndex, string Refusal) : IFrameBody
{
    /// <summary>Whether its state is trusted.</summary>
    public ReplicaStanding Standing { get; init; }

    /// <summary>Why its state isn't trusted, as a message; empty while it is.</summary>
    public string Distrust { get; init; } = "";

    /// <summary>
    /// Quarantined: the lowest index of a snapshot that it needs; 0 if it needs none. Proving: the index from which on its hash has to be
    /// found right. Doubted: the <see cref="HashKind"/> that is in doubt. Trusted: the index of a snapshot that it wants confirmed, or 0;
    /// earlier releases ignore that.
    /// </summary>
    public ulong Since { get; init; }

    /// <summary>The hash of its whole state at the last index where one was ordered; default if there was none.</summary>
    public HashCheckpoint State { get; init; }

    /// <summary>Whether the report is repeated steadily: anything is wrong, or the member waits for an answer.</summary>
    public bool IsRepeated => Refusal.Length > 0 || Standing != ReplicaStanding.Trusted || Since > 0;

    /// <inheritdoc/>
    public void Write(FrameBuffer frame)
    {
        var writer = new WireWriter(frame);
        writer.Varint(Group.Value);
        writer.Varint(SnapshotIndex);
        writer.Text(Refusal);
        writer.Byte((byte)Standing);
        writer.Text(Distrust);
        writer.Varint(Since);
        MessageCodec.WriteCheckpoint(writer, State);
    }

    /// <summary>Reads a report.</summary>
    /// <exception cref="WireFormatException">The bytes are no report.</exception>
    public static ReplicaReport Read(in ReadOnlySequence<byte> body)
    {
        var reader = new WireReader(body);
        var report = new ReplicaReport(
            new GroupId((uint)reader.Count(int.MaxValue, "The group's id")), reader.Varint(), reader.Text("The refusal"))
        {
            Standing = (ReplicaStanding)reader.Byte(),
            Distrust = reader.Text("Why it isn't trusted"),
            Since = reader.Varint(),
            State = MessageCodec.ReadCheckpoint(ref reader),
        };
        if (report.Standing > ReplicaStanding.Proving)
            throw new WireFormatException($"There is no standing {(byte)report.Standing}.");
        return reader.End ? report : throw new WireFormatException("A report of a member is followed by unexpected bytes.");
    }
}
