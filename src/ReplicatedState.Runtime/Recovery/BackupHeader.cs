using System.Buffers;
using MessagePack;
using ReplicatedState.Serialization;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>The table of a backup's content, as MessagePack values.</summary>
/// <param name="Node">The name of the node that saved it.</param>
/// <param name="SavedAtMs">When, in Unix milliseconds.</param>
/// <param name="Encodings">That node's <c>encodings.json</c>, by which a binary that would misread the state is recognised.</param>
/// <param name="Lengths">The sizes of the snapshot files.</param>
/// <param name="Logs">
/// For each snapshot but the first, the size of its group's log, and the hash of the node's state at its end. Empty without logs.
/// </param>
internal sealed record BackupHeader(
    string Node, long SavedAtMs, string Encodings, IReadOnlyList<long> Lengths, IReadOnlyList<(long Length, UInt128 StateHash)> Logs)
{
    /// <summary>The bytes that follow the header.</summary>
    public long PartBytes => Lengths.Sum() + Logs.Sum(static log => log.Length);

    public static BackupHeader Decode(byte[] bytes)
    {
        var reader = new MessagePackReader(bytes);
        (string node, long savedAtMs, string encodings) = (reader.ReadString() ?? "", reader.ReadInt64(), reader.ReadString() ?? "");
        long[] lengths = new long[reader.ReadArrayHeader()];
        for (int i = 0; i < lengths.Length; i++)
            lengths[i] = reader.ReadInt64();
        var logs = new List<(long, UInt128)>();
        while (!reader.End)
            logs.Add((reader.ReadInt64(), ScalarFormat.ReadUInt128(ref reader)));
        return new BackupHeader(node, savedAtMs, encodings, lengths, logs);
    }

    public byte[] Encode()
    {
        var body = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(body);
        writer.Write(Node);
        writer.Write(SavedAtMs);
        writer.Write(Encodings);
        writer.WriteArrayHeader(Lengths.Count);
        foreach (long length in Lengths)
            writer.Write(length);
        foreach ((long length, UInt128 stateHash) in Logs)
        {
            writer.Write(length);
            ScalarFormat.Write(ref writer, stateHash);
        }

        writer.Flush();
        return body.WrittenSpan.ToArray();
    }
}
