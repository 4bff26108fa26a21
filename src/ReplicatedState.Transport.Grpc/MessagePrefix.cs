using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Transport.Grpc;

/// <summary>Looks at the prefix of a request's next message. The gRPC library tells nothing of a message until it has all of it.</summary>
internal static class MessagePrefix
{
    /// <summary>A byte that tells whether the message is compressed, and four with its length.</summary>
    public const int Size = 5;

    /// <summary>Waits for the prefix, and leaves it to the library.</summary>
    /// <returns>The message's length if it is longer than a batch and still arriving. Null otherwise, or if it will be refused.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<long?> PeekLongAsync(PipeReader body, int lengthMax, CancellationToken cancellation)
    {
        while (true)
        {
            ReadResult read = await body.ReadAsync(cancellation).ConfigureAwait(false);
            ReadOnlySequence<byte> bytes = read.Buffer;
            if (bytes.Length >= Size)
            {
                long length = LengthIn(bytes);
                bool isLong = length > ClientProtocol.BatchSizeTarget && length <= lengthMax && bytes.Length - Size < length;

                // One byte stays unexamined, so that the library's read doesn't wait for more.
                body.AdvanceTo(bytes.Start, bytes.GetPosition(Size - 1));
                return isLong ? length : null;
            }

            body.AdvanceTo(bytes.Start, bytes.End);
            if (read.IsCompleted || read.IsCanceled)
                return null;
        }
    }

    private static uint LengthIn(in ReadOnlySequence<byte> bytes)
    {
        Span<byte> length = stackalloc byte[Size - 1];
        bytes.Slice(1, length.Length).CopyTo(length);
        return BinaryPrimitives.ReadUInt32BigEndian(length);
    }
}
