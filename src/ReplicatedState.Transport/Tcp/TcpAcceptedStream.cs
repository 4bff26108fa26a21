using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Tcp;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Transport.Tcp;

/// <summary>The node's end of a connection of the TCP transport.</summary>
/// <param name="connection">The connection.</param>
/// <param name="settings">The settings of its pings.</param>
/// <param name="leaving">Ends <see cref="Lingering"/>.</param>
internal sealed class TcpAcceptedStream(ConnectionContext connection, ConnectionSettings settings, CancellationToken leaving)
    : TcpMessageStream(connection.Transport.Input, connection.Transport.Output, settings), IRoutedStream
{
    /// <summary>How long the last frame may wait for a dialler that doesn't read.</summary>
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(1);
    private bool _hasSentHeaders;

    public string Peer => connection.RemoteEndPoint?.ToString() ?? "";

    public HttpContext Request => field ??= Describe();

    /// <summary>The read from the dialler's last message until it closes the connection. It ends with an exception.</summary>
    public Task Lingering { get; private set; } = Task.CompletedTask;

    protected override Socket? Socket => connection.Features.Get<IConnectionSocketFeature>()?.Socket;

    /// <summary>Pings are answered after the last message too, because a client still waits for its replies.</summary>
    public override async Task ReadAllAsync(IMessageReceiver receiver, CancellationToken cancellation)
    {
        await base.ReadAllAsync(receiver, cancellation).ConfigureAwait(false);
        Lingering = ReadSignalsAsync(leaving);
    }

    public Task WriteHeadersAsync(Metadata headers)
    {
        _hasSentHeaders = true;
        Metadata all = [.. headers, .. Request.Response.Headers.Select(static header => new Metadata.Entry(header.Key, header.Value!))];
        return WriteControlAsync(TcpFrameKind.Headers, TcpProtocol.Encode(all), CancellationToken.None);
    }

    /// <summary>Tells the dialler why the stream ends, if it still listens. The server closes the connection afterwards.</summary>
    public async Task EndAsync(Status status)
    {
        // Only a write that waits is timed. A pause of this process says nothing about the dialler.
        Task ending = WriteEndAsync(status);
        await using ITimer? timeout =
            ending.IsCompleted ? null : TimeProvider.System.CreateTimer(_ => Abort(), null, EndTimeout, Timeout.InfiniteTimeSpan);
        await ending.ConfigureAwait(false);
    }

    protected override void Abort() => connection.Abort();

    private async Task WriteEndAsync(Status status)
    {
        if (!_hasSentHeaders)
            await WriteHeadersAsync([]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await WriteControlAsync(TcpFrameKind.End, TcpProtocol.Encode(status), CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await StopWritingAsync().ConfigureAwait(false);
    }

    /// <summary>Presents connection and headers as a request, so that one guard decides about gRPC and TCP.</summary>
    private DefaultHttpContext Describe()
    {
        var features = new FeatureCollection(connection.Features);
        features.Set<IHttpRequestFeature>(new HttpRequestFeature { Path = Headers.GetValue(TcpProtocol.PathHeader) ?? "" });
        features.Set<IHttpResponseFeature>(new HttpResponseFeature());
        var request = new DefaultHttpContext(features) { RequestAborted = connection.ConnectionClosed };
        request.Connection.LocalIpAddress = (connection.LocalEndPoint as IPEndPoint)?.Address;
        if (connection.RemoteEndPoint is IPEndPoint remote)
            (request.Connection.RemoteIpAddress, request.Connection.RemotePort) = (remote.Address, remote.Port);
        foreach (Metadata.Entry header in Headers)
            request.Request.Headers.Append(header.Key, header.Value);
        return request;
    }
}
