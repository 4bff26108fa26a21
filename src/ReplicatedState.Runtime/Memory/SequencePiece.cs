using System.Buffers;

namespace ReplicatedState.Runtime.Memory;

/// <summary>A segment of a <see cref="ReadOnlySequence{T}"/> of bytes.</summary>
internal sealed class SequencePiece : ReadOnlySequenceSegment<byte>
{
    public SequencePiece(ReadOnlyMemory<byte> bytes) => Memory = bytes;

    /// <summary>Adds the next segment, and returns it.</summary>
    public SequencePiece Append(ReadOnlyMemory<byte> bytes)
    {
        var next = new SequencePiece(bytes) { RunningIndex = RunningIndex + Memory.Length };
        Next = next;
        return next;
    }
}
