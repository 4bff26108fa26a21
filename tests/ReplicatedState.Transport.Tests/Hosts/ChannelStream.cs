using System.Buffers;
using System.Threading.Channels;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Transport.Tests.Hosts;

/// <summary>A whole third transport: either end of a stream whose messages pass through two channels.</summary>
internal sealed class ChannelStream(Channel<byte[]> input, Channel<byte[]> output, TaskCompletionSource<Metadata> answer)
    : IDialledStream, IRoutedStream
{
    public string Transport => "channels";

    public string Peer => "this process";

    public IReadOnlyList<string>? CertificateNames => null;

    public HttpContext Request { get; } = new DefaultHttpContext();

    public Metadata Headers { get; private set; } = [];

    public int ReceivedBytesMax { get; set; }

    public static TransportUpgrade To(Func<StreamRouter> node) => new(
        "channels",
        new Metadata.Entry("consensus-upgrade-channels", "1"),
        async (_, settings, name, headers, greeting, cancellation) =>
        {
            Channel<byte[]> there = Channel.CreateUnbounded<byte[]>(), back = Channel.CreateUnbounded<byte[]>();
            var answer = new TaskCompletionSource<Metadata>(TaskCreationOptions.RunContinuationsAsynchronously);
            var dialled = new ChannelStream(back, there, answer) { ReceivedBytesMax = settings.ReceivedBytesMax };
            Task serving = new ChannelStream(there, back, answer) { Headers = headers }.ServeAsync(node(), name.Path);
            if (greeting is not null)
                await dialled.WriteAsync(greeting, cancellation);
            dialled.Headers = await answer.Task.WaitAsync(cancellation);
            return dialled;
        });

    public async ValueTask<bool> ReadAsync(IMessageReceiver receiver, CancellationToken cancellation)
    {
        if (!await input.Reader.WaitToReadAsync(cancellation) || !input.Reader.TryRead(out byte[]? message))
            return false;
        if (message.Length > ReceivedBytesMax)
            throw new InvalidDataException("The message is too large.");
        receiver.OnMessage(new ReadOnlySequence<byte>(message));
        return true;
    }

    public ValueTask WriteAsync(IOutgoingMessage message, CancellationToken cancellation = default)
    {
        byte[] bytes = new byte[message.Length];
        message.WriteTo(bytes);
        return output.Writer.WriteAsync(bytes, cancellation);
    }

    public Task WriteHeadersAsync(Metadata headers) => Task.FromResult(answer.TrySetResult(headers));

    public Task CompleteAsync() => Task.FromResult(output.Writer.TryComplete());

    public void Dispose()
    {
        input.Writer.TryComplete(new IOException("The stream was closed."));
        output.Writer.TryComplete(new IOException("The stream was closed."));
    }

    private async Task ServeAsync(StreamRouter router, string path)
    {
        foreach (Metadata.Entry header in Headers)
            Request.Request.Headers.Append(header.Key, header.Value);
        Task serving = router.ServeAsync(path, this, CancellationToken.None);
        await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        answer.TrySetResult([]);
        output.Writer.TryComplete(serving.Exception?.InnerException);
    }
}
