using System.Buffers;
using Grpc.Core;

namespace ReplicatedState.Client.Wire;

/// <summary>Carries messages in order, in both directions. This is all that a transport has to provide.</summary>
/// <remarks>One read and one write may be under way at a time. Headers and final statuses are those of gRPC on every transport.</remarks>
internal interface IMessageStream
{
    /// <summary>The headers that the other end has sent.</summary>
    Metadata Headers { get; }

    /// <summary>Passes the next message to a receiver. Returns false if the other end has sent its last one.</summary>
    /// <exception cref="RpcException">The stream ended with an error.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    /// <exception cref="InvalidDataException">The bytes are damaged.</exception>
    ValueTask<bool> ReadAsync(IMessageReceiver receiver, CancellationToken cancellation);

    /// <summary>Passes all further messages to a receiver.</summary>
    async Task ReadAllAsync(IMessageReceiver receiver, CancellationToken cancellation)
    {
        while (await ReadAsync(receiver, cancellation).ConfigureAwait(false))
        {
        }
    }

    /// <summary>Sends a message. It must stay unchanged until the write has ended.</summary>
    ValueTask WriteAsync(IOutgoingMessage message, CancellationToken cancellation = default);
}

/// <summary>The end of a stream that has opened it. Disposing it ends the read and the write that are under way.</summary>
internal interface IDialledStream : IMessageStream, IDisposable
{
    /// <summary>The transport's name.</summary>
    string Transport { get; }

    /// <summary>Whether the stream uses gRPC only because the node wasn't reached over the transport that it announces.</summary>
    bool IsFallback => false;

    /// <summary>Whether the node has announced a refusal of the client, which a write could make unreadable.</summary>
    bool IsBeingRefused => false;

    /// <summary>The names in the node's certificate; null if the connection isn't encrypted.</summary>
    IReadOnlyList<string>? CertificateNames { get; }

    /// <summary>Tells the node that no further message follows.</summary>
    Task CompleteAsync();
}

/// <summary>A message that encodes itself into the transport's buffer.</summary>
internal interface IOutgoingMessage
{
    /// <summary>The encoded size in bytes.</summary>
    int Length { get; }

    /// <summary>Writes exactly <see cref="Length"/> bytes.</summary>
    void WriteTo(Span<byte> into);

    /// <summary>The encoded message in its own memory, behind up to 10 bytes for the transport; empty if it has to be copied.</summary>
    Memory<byte> WithRoomBefore(int room) => default;
}

/// <summary>Reads messages in the transport's buffer, without a copy.</summary>
internal interface IMessageReceiver
{
    /// <summary>Handles a message. Its memory is valid only during the call.</summary>
    void OnMessage(in ReadOnlySequence<byte> message);

    /// <summary>More bytes of a long message have arrived. On a slow link, they are the only sign that the other end answers.</summary>
    void OnPartOfMessage()
    {
    }
}

/// <summary>A receiver that decides when a message above <see cref="ClientProtocol.BatchSizeTarget"/> is read.</summary>
internal interface IPacedReceiver : IMessageReceiver
{
    /// <summary>Such a message has begun to arrive. The stream reads on when the task has ended. Later calls for it end at once.</summary>
    ValueTask WaitForTurnAsync(long length, CancellationToken cancellation);
}
