using System.Net;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Client;

namespace ReplicatedState.Cli.Connection;

/// <summary>Sends requests to one node. Every failure is a <see cref="ToolException"/>.</summary>
internal sealed class NodeClient : IDisposable
{
    /// <summary>The tool waits this much longer than the node, whose own answer says more than a timeout.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(15);

    private readonly HttpClient _http;
    private readonly CancellationToken _cancellation;

    public NodeClient(Uri url, Credentials credentials, CancellationToken cancellation)
    {
        Url = url;
        _cancellation = cancellation;
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false, // a redirect would drop the key, and may turn a change into a GET
            UseProxy = !url.IsLoopback,
            RequestHeaderEncodingSelector = static (_, _) => Encoding.UTF8,
        };
        handler.SslOptions.ClientCertificateContext = credentials.Certificates.Own;
        handler.SslOptions.CertificateChainPolicy = CertificateCheck.WithoutSearch();
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
        {
            string? problem = CertificateCheck.ProblemOf(
                certificate as X509Certificate2, chain, credentials.Certificates.Authorities, isServer: true, url.IdnHost);
            return problem is null
                ? true
                : throw new AuthenticationException(Credentials.WithOptionNames(credentials.Certificates.WithIgnored(problem)));
        };
        _http = new HttpClient(handler) { BaseAddress = url, Timeout = Timeout.InfiniteTimeSpan };
        if (credentials.ApiKey.Length > 0)
            _http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", $"Bearer {credentials.ApiKey}");
    }

    public Uri Url { get; }

    /// <summary>The endpoint, for people.</summary>
    public string Name => Url.AbsolutePath == EndpointUrl.DefaultPath ? Url.GetLeftPart(UriPartial.Authority) : Url.AbsoluteUri[..^1];

    /// <summary>Adds a parameter to a route, unless its value is null.</summary>
    public static string With(string route, string name, object? value) => value is null
        ? route
        : $"{route}{(route.Contains('?') ? '&' : '?')}{name}="
            + Uri.EscapeDataString(value is TimeSpan time ? Duration.Format(time) : $"{value}");

    public static string RouteOf(string member, string action = "") => $"cluster/nodes/{Uri.EscapeDataString(member)}{action}";

    public async Task<JsonObject> GetAsync(string route, TimeSpan timeout) => Parse(await GetTextAsync(route, timeout));

    public async Task<string> GetTextAsync(string route, TimeSpan timeout)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, route);
        using HttpResponseMessage response = await SendAsync(request, timeout, HttpCompletionOption.ResponseContentRead, isChange: false);
        return await response.Content.ReadAsStringAsync(_cancellation);
    }

    /// <summary>Requests a change, once, and waits for its end.</summary>
    public async Task<JsonObject> ChangeAsync(string route, TimeSpan timeout, JsonObject? body = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, With(route, "timeout", timeout));
        request.Content = new StringContent(body?.ToJsonString() ?? "{}", Encoding.UTF8, "application/json");
        using HttpResponseMessage response =
            await SendAsync(request, timeout + Grace, HttpCompletionOption.ResponseContentRead, isChange: true);
        return Parse(await response.Content.ReadAsStringAsync(_cancellation));
    }

    /// <summary>Returns as soon as the answer begins.</summary>
    public async Task<HttpResponseMessage> DownloadAsync(string route, TimeSpan timeout)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, With(route, "timeout", timeout));
        return await SendAsync(request, timeout + Grace, HttpCompletionOption.ResponseHeadersRead, isChange: false);
    }

    public ToolException NoNode() => new(ExitCode.Unavailable, $"{Name} doesn't answer like a node. Is it a node's HTTP endpoint?");

    public void Dispose() => _http.Dispose();

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, TimeSpan timeout, HttpCompletionOption end, bool isChange)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_cancellation);
        limit.CancelAfter(timeout);
        bool isHealth = request.RequestUri!.OriginalString.StartsWith("health/", StringComparison.Ordinal);
        try
        {
            HttpResponseMessage response = await _http.SendAsync(request, end, limit.Token);
            // A node that isn't ready reports its health with 503.
            if (response.IsSuccessStatusCode || (isHealth && response.StatusCode == HttpStatusCode.ServiceUnavailable))
                return response;
            using (response)
                throw NodeFailures.OfAnswer(Name, response, await response.Content.ReadAsStringAsync(limit.Token), isChange);
        }
        catch (HttpRequestException error)
        {
            throw NodeFailures.OfConnection(Name, error, isChange);
        }
        catch (OperationCanceledException) when (!_cancellation.IsCancellationRequested)
        {
            throw NodeFailures.Unanswered($"{Name} didn't answer within {Duration.Format(timeout)}.", isChange);
        }
    }

    private JsonObject Parse(string text)
    {
        try
        {
            return JsonNode.Parse(text) as JsonObject ?? throw NoNode();
        }
        catch (JsonException)
        {
            throw NoNode();
        }
    }
}
