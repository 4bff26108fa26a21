using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using Grpc.Net.Client;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

public sealed class GrpcConnectionTests
{
    /// <summary>The handler prepares itself on the thread pool, so the closing can't be placed exactly.</summary>
    private const int Attempts = 50;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_connection_that_is_closed_during_its_first_request_leaves_no_socket_open(bool isDisposed)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        for (int attempt = 0; attempt < Attempts; attempt++)
        {
            using var connection = new GrpcConnection($"{listener.LocalEndpoint}", new ReplicatedStateClientOptions().Connections);
            GrpcChannel channel = connection.BeginStream(out LongMessageHandler handler);
            using var invoker = new HttpMessageInvoker(handler, disposeHandler: false);
            using HttpRequestMessage request = RequestTo(listener);
            using var call = new CancellationTokenSource();
            Task sending = invoker.SendAsync(request, call.Token);

            await call.CancelAsync();
            connection.OnStreamEnded(channel);
            if (isDisposed)
                connection.Dispose();
            else
                connection.CloseIfUnused();
            await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        while (listener.Pending())
        {
            using Socket accepted = await listener.AcceptSocketAsync();
            await ReadToEndAsync(accepted).WaitAsync(Wait.Limit);
        }
    }

    [Fact]
    public async Task A_connection_adds_no_instruments_to_the_process()
    {
        var isOwnFlow = new AsyncLocal<bool>();
        var added = new ConcurrentQueue<string>();
        using var meters = new MeterListener();
        meters.InstrumentPublished = (instrument, _) =>
        {
            if (isOwnFlow.Value && instrument.Name.StartsWith("http.client.", StringComparison.Ordinal))
                added.Enqueue(instrument.Name);
        };
        meters.Start();
        isOwnFlow.Value = true;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var connection = new GrpcConnection($"{listener.LocalEndpoint}", new ReplicatedStateClientOptions().Connections);
        using GrpcChannel channel = connection.BeginStream(out LongMessageHandler handler);
        using var invoker = new HttpMessageInvoker(handler, disposeHandler: false);
        using HttpRequestMessage request = RequestTo(listener);

        Task sending = invoker.SendAsync(request, CancellationToken.None);
        (await listener.AcceptSocketAsync().WaitAsync(Wait.Limit)).Dispose();
        listener.Stop();

        await Assert.ThrowsAsync<HttpRequestException>(() => sending);
        Assert.Empty(added);
    }

    private static HttpRequestMessage RequestTo(TcpListener listener) => new(HttpMethod.Post, $"http://{listener.LocalEndpoint}")
    {
        Version = HttpVersion.Version20,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };

    private static async Task ReadToEndAsync(Socket socket)
    {
        try
        {
            await new NetworkStream(socket).CopyToAsync(Stream.Null);
        }
        catch (IOException)
        {
            // A reset closes it too.
        }
    }
}
