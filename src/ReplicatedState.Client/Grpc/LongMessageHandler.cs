using System.Net.Http.Headers;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Grpc;

/// <summary>Puts a <see cref="LongMessageReader"/> between the response of one call and the gRPC library.</summary>
/// <param name="connection">Sends the request. It outlives this handler, which therefore is never disposed.</param>
/// <param name="receivedBytesMax">The largest message that the channel accepts.</param>
internal sealed class LongMessageHandler(HttpMessageHandler connection, int receivedBytesMax) : DelegatingHandler(connection)
{
    private LongMessageReader? _reader;

    /// <summary>Is told of the parts of long messages.</summary>
    public IMessageReceiver? Receiver { get; set; }

    /// <inheritdoc cref="LongMessageReader.Take"/>
    public WireMessage? Take() => _reader?.Take();

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        HttpResponseMessage response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        HttpContent original = response.Content;
        Stream body = await original.ReadAsStreamAsync(CancellationToken.None).ConfigureAwait(false);
        _reader = new LongMessageReader(body, receivedBytesMax, () => Receiver?.OnPartOfMessage());
        response.Content = new StreamContent(_reader);
        foreach ((string name, HeaderStringValues values) in original.Headers.NonValidated)
            response.Content.Headers.TryAddWithoutValidation(name, values);
        return response;
    }
}
