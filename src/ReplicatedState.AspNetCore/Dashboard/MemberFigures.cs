using System.Net;
using System.Text.Json;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.Dashboard;

/// <summary>Asks the other members for their figures while a dashboard is open. All viewers share the answers. Any thread.</summary>
/// <remarks>
/// A follower knows neither the other followers' lag nor the calls that the leader answers. It asks at the peer ports, because those are
/// the only addresses that members must be able to reach.
/// </remarks>
internal sealed class MemberFigures(ReplicatedNode node, NodeSecurity security, IClock clock) : IDisposable
{
    private const int SharedForMs = 500;
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);
    private readonly Lock _gate = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        ConnectCallback = (context, cancellation) =>
            security.Connect().ConnectAsync(context.DnsEndPoint, settings: null, isHttp2: true, cancellation),
        ConnectTimeout = AnswerTimeout,
        PooledConnectionIdleTimeout = TimeSpan.FromSeconds(10),
        PooledConnectionLifetime = TimeSpan.FromSeconds(30),
        UseProxy = false,
        AllowAutoRedirect = false,
        ActivityHeadersPropagator = null,
    })
    {
        Timeout = AnswerTimeout,
        MaxResponseContentBufferSize = 4 * 1024 * 1024,
    };

    private Task<NodeFigures?[]>? _round;
    private long _askedAtMs;

    /// <summary>The figures of the connected members; null for one that gave none.</summary>
    public Task<NodeFigures?[]> ReadAsync()
    {
        lock (_gate)
        {
            if (_round is not null && (!_round.IsCompleted || clock.MonotonicMs - _askedAtMs < SharedForMs))
                return _round;
            _askedAtMs = clock.MonotonicMs;
            return _round = Task.WhenAll(node.Status.Members.Where(static member => member.IsConnected && !member.IsSelf).Select(AskAsync));
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    private async Task<NodeFigures?> AskAsync(MemberStatus member)
    {
        // The connector adds TLS below HTTP.
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{member.PeerAddress}{OwnFigures.Path}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        (string header, string proof) = security.CallProof;
        request.Headers.Add(header, proof);
        try
        {
            using HttpResponseMessage answer = await _http.SendAsync(request).ConfigureAwait(false);
            // An older release answers 404, and a refusal has the type of gRPC.
            if (answer.Content.Headers.ContentType?.MediaType != "application/json")
                return null;
            byte[] json = await answer.Content.ReadAsByteArrayAsync().ConfigureAwait(false);
            NodeFigures? figures = JsonSerializer.Deserialize(json, DashboardJson.Default.NodeFigures);
            return figures?.Id == member.Name ? figures : null;
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException or OperationCanceledException or JsonException)
        {
            return null;
        }
    }
}
