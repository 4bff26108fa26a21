using Grpc.Core;
using ReplicatedState.Client.Connections;

namespace ReplicatedState.Transport.Tests;

public sealed class ConnectionFailureTests
{
    [Fact]
    public void A_connection_that_closes_during_the_handshake_is_not_reported_as_a_disposed_object()
    {
        var request = new HttpRequestException("", new IOException("", new ObjectDisposedException("SslStream")));

        string told = ConnectionFailure.Reason(new RpcException(new Status(StatusCode.Unavailable, request.ToString(), request)));

        Assert.Equal("the connection was closed", told);
    }

    [Theory]
    [InlineData(0, "the node closed the connection")]
    [InlineData(1, "the server at that address doesn't speak HTTP/2")]
    public void A_server_that_stops_is_not_taken_for_one_with_another_protocol(long errorCode, string reason)
    {
        var request = new HttpRequestException(HttpRequestError.HttpProtocolError, "", new HttpProtocolException(errorCode, "", null));

        string told = ConnectionFailure.Reason(new RpcException(new Status(StatusCode.Internal, "", request)));

        Assert.StartsWith(reason, told, StringComparison.Ordinal);
    }
}
