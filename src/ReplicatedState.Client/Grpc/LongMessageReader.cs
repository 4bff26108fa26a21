using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Grpc;

/// <summary>The body of a gRPC response. It reads long messages itself, and gives the gRPC library an empty one in their place.</summary>
/// <remarks>
/// Grpc.Net.Client 2.85 returns its first buffer to the shared pool before it rents a longer one, and again if that fails for lack of
/// memory. Two users of the pool then overwrite each other's bytes, which can change a command. Reading here also saves a copy.
/// </remarks>
internal sealed class LongMessageReader(Stream body, int receivedBytesMax, Action onPart) : Stream
{
    /// <summary>The size of the library's first buffer.</summary>
    public const int ShortBytesMax = 4096;

    /// <summary>A byte that tells whether the message is compressed, and four with its length.</summary>
    private const int PrefixSize = 5;

    private readonly byte[] _prefix = new byte[PrefixSize];
    private int _prefixLeft;
    private long _messageLeft;
    private WireMessage? _long;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>Takes the message that the library's latest one stands for; null if that was short. The caller disposes it.</summary>
    public WireMessage? Take() => Interlocked.Exchange(ref _long, null);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _prefixLeft > 0 ? new(PassPrefix(buffer.Span))
        : buffer.IsEmpty ? body.ReadAsync(buffer, cancellationToken)
        : _messageLeft > 0 ? PassMessageAsync(buffer, cancellationToken)
        : BeginMessageAsync(buffer, cancellationToken);

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            body.Dispose();
        base.Dispose(disposing);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> BeginMessageAsync(Memory<byte> buffer, CancellationToken cancellation)
    {
        int read = await body.ReadAsync(_prefix, cancellation).ConfigureAwait(false);
        if (read == 0)
            return 0;
        await body.ReadExactlyAsync(_prefix.AsMemory(read), cancellation).ConfigureAwait(false);
        _messageLeft = BinaryPrimitives.ReadUInt32BigEndian(_prefix.AsSpan(1));

        // The library refuses a message above the limit by its prefix. Nodes don't use gRPC's compression.
        if (_prefix[0] == 0 && _messageLeft > ShortBytesMax && _messageLeft <= receivedBytesMax)
        {
            var message = WireMessage.Rent((int)_messageLeft);
            message.Append((int)_messageLeft);
            for (Memory<byte> rest = message.WithRoomBefore(0); !rest.IsEmpty; rest = rest[read..])
            {
                onPart();
                read = await body.ReadAsync(rest, cancellation).ConfigureAwait(false);
                if (read == 0)
                    throw new EndOfStreamException();
            }

            (_long, _messageLeft) = (message, 0);
            Array.Clear(_prefix);
        }

        _prefixLeft = PrefixSize;
        return PassPrefix(buffer.Span);
    }

    private int PassPrefix(Span<byte> buffer)
    {
        int count = Math.Min(buffer.Length, _prefixLeft);
        _prefix.AsSpan(PrefixSize - _prefixLeft, count).CopyTo(buffer);
        _prefixLeft -= count;
        return count;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> PassMessageAsync(Memory<byte> buffer, CancellationToken cancellation)
    {
        int read = await body.ReadAsync(buffer[..(int)Math.Min(buffer.Length, _messageLeft)], cancellation).ConfigureAwait(false);
        _messageLeft -= read;
        return read;
    }
}
