using System.Globalization;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.Transport.Clients;

/// <summary>Admits clients, and serves their streams.</summary>
internal sealed partial class ClientAcceptor(NodeTransport transport, IRequestSink sink, IClock clock, ILogger logger)
{
    private const long FullLogIntervalMs = 60_000;

    /// <summary>How long a stopping node waits for a client to read its last replies.</summary>
    public static readonly TimeSpan LastRepliesTimeout = TimeSpan.FromSeconds(1);

    private long _nextFullLogMs = long.MinValue;

    public ReplyBudget Replies => transport.Replies;

    /// <summary>Passes a stream's calls to the node, and sends the replies, until the stream ends.</summary>
    public async Task ServeAsync(IAcceptedStream stream, CancellationToken cancellation)
    {
        bool isAdmitted = TryAdmit(stream.Request);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation, transport.Stopping);
        IRequestSink node = SinkFor(stream.Request);
        var replies = new ReplyStream(
            transport.Settings.CallsPerStreamMax, () => node.MemberAddresses, transport.Settings.ReplyBytesMax, transport.Replies);
        Metadata headers = ClientProtocol.Accept(transport.Settings.MaxMessageSize);
        if (node is IClientGateway gateway)
            headers.Add(ClientProtocol.GatewayHeader, gateway.MemberCount.ToString(CultureInfo.InvariantCulture));
        if (transport.Settings.ClusterId is { } cluster)
            headers.Add(ClientProtocol.ClusterHeader, cluster);
        if (node.Identity is { } own)
            headers.Add(ClientProtocol.IdentityHeader, new ClusterIdentity(own.ClusterGuid ?? default, own.Epoch).ToString());
        if (!isAdmitted)
            headers.Add(ClientProtocol.FullHeader, "1");

        // The client sends no calls before it has received these headers. So it can distinguish calls that were never sent from calls that
        // were lost.
        await stream.WriteHeadersAsync(headers).ConfigureAwait(false);
        if (!isAdmitted)
            throw new RpcException(new Status(StatusCode.Unavailable, ClientProtocol.Full));
        using var writingEnds = new CancellationTokenSource();
        Task writing = WriteAsync(replies, stream, ending, writingEnds.Token);

        // The stream's own code must not run on the thread that evicts it.
        using var eviction = new StallEviction(transport.Replies, () => replies.StalledFor, () => _ = ending.CancelAsync());
        try
        {
            using var calls = new CallReceiver(
                node, clock, transport.Arrivals, replies, ClientIdentity.Of(stream.Request), ReplySizeMax(stream.Request));
            await stream.ReadAllAsync(calls, ending.Token).ConfigureAwait(false);
            replies.EndWhenAnswered();
            await writing.WaitAsync(ending.Token).ConfigureAwait(false);
        }
        catch (InvalidDataException e)
        {
            LogMalformed(logger, stream.Peer, e.Message);
            throw new RpcException(new Status(StatusCode.InvalidArgument, e.Message));
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            if (eviction.HasEvicted)
                ReportStalled(stream.Peer);
            else
                LogEnded(logger, stream.Peer, e.Message);
            throw new RpcException(new Status(StatusCode.Unavailable, "The node ended the stream."));
        }
        finally
        {
            // The node has answered its calls before it stops. Without those replies, their outcomes would be unknown.
            if (transport.Stopping.IsCancellationRequested)
            {
                replies.EndWhenWritten();
                await writing.WaitAsync(LastRepliesTimeout, transport.Settings.Connections.Time, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            // No write may outlast this method. Cancel a write that is blocked because the client doesn't read.
            replies.End();
            await writingEnds.CancelAsync().ConfigureAwait(false);
            await writing.ConfigureAwait(false);
        }
    }

    /// <summary>A failure of this process, such as a lack of memory, has to end the reading too, or no call would get a reply.</summary>
    private static async Task WriteAsync(
        ReplyStream replies, IAcceptedStream stream, CancellationTokenSource ending, CancellationToken cancellation)
    {
        try
        {
            await replies.RunAsync(stream, cancellation).ConfigureAwait(false);
        }
        catch
        {
            await ending.CancelAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Logs that a client's stream was closed, because it doesn't read.</summary>
    public void ReportStalled(string peer) => LogStalled(logger, peer);

    /// <summary>The receiver of a client's calls.</summary>
    public IRequestSink SinkFor(HttpContext request) =>
        sink is IClientGateway gateway ? gateway.SinkFor(request.Request.Headers.Host, isMember: ClaimsMember(request)) : sink;

    /// <summary>The largest result that both the node and the client accept, in bytes.</summary>
    public int ReplySizeMax(HttpContext request) => Math.Min(
        transport.Settings.MaxMessageSize,
        ClientProtocol.SizeIn(request.Request.Headers[ClientProtocol.MessageSizeHeader]) ?? int.MaxValue);

    /// <summary>
    /// Whether a client is asked to come again over another transport. In a crowd, it would give up a finished handshake, and its next
    /// connection would probably be closed for a newer one.
    /// </summary>
    public static bool MayUpgrade(HttpContext request) =>
        request.Features.Get<IPeerPortConnection>() is not { IsCrowded: true }
        || request.Features.Get<ClientIdentity>() is { IsMember: true };

    /// <summary>Accepts a client's call if the number of client connections allows it: members need the others.</summary>
    public bool TryAdmit(HttpContext request)
    {
        IPeerPortConnection? connection = request.Features.Get<IPeerPortConnection>();
        if (request.Features.Get<ClientIdentity>() is { IsMember: true })
            connection?.ServeMember();
        if (connection?.TryServeClient(ClaimsMember(request)) != false)
            return true;
        long nowMs = clock.MonotonicMs;
        long nextMs = Volatile.Read(ref _nextFullLogMs);
        if (nowMs >= nextMs && Interlocked.CompareExchange(ref _nextFullLogMs, nowMs + FullLogIntervalMs, nextMs) == nextMs)
            LogFull(logger, $"{request.Connection.RemoteIpAddress}:{request.Connection.RemotePort}");
        return false;
    }

    private static bool ClaimsMember(HttpContext request) => request.Request.Headers.ContainsKey(ClientProtocol.MemberHeader);

    [LoggerMessage(
        70,
        LogLevel.Warning,
        "Closed the stream of the client at {Peer}, because it violates the client protocol: {Reason} "
            + "Check that the client has a compatible version.")]
    private static partial void LogMalformed(ILogger logger, string peer, string reason);

    [LoggerMessage(
        71,
        LogLevel.Warning,
        "Refused the client at {Peer}, because clients have the maximum number of connections. "
            + "Use one ReplicatedStateClient per process, so that its calls share a connection, or raise transport.max_connections. "
            + "This warning is logged at most once a minute.")]
    private static partial void LogFull(ILogger logger, string peer);

    [LoggerMessage(72, LogLevel.Debug, "The stream of the client at {Peer} ended: {Reason}")]
    private static partial void LogEnded(ILogger logger, string peer, string reason);

    [LoggerMessage(
        74,
        LogLevel.Warning,
        "Closed the stream of the client at {Peer}, because it reads its replies too slowly, and other clients need their memory. "
            + "Check that client and its network, or raise this process's memory limit.")]
    private static partial void LogStalled(ILogger logger, string peer);
}
