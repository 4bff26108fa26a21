using System.Buffers;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Transport;

/// <summary>Waits for the end of a stream, and ignores its messages.</summary>
internal sealed class StreamDrain : IMessageReceiver
{
    public static Task RunAsync(IMessageStream stream, CancellationToken cancellation) =>
        stream.ReadAllAsync(new StreamDrain(), cancellation);

    public void OnMessage(in ReadOnlySequence<byte> message)
    {
    }
}
