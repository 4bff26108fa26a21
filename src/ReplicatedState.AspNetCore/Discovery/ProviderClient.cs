using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore.Discovery;

/// <summary>JSON over HTTP to a provider's servers. After a server fails, the next call goes to the next one. Any thread.</summary>
internal sealed class ProviderClient : IDisposable
{
    private const int AnswerBytesMax = 16 * 1024 * 1024;
    private const int QuotedLengthMax = 400;
    private readonly DiscoverySection _options;
    private readonly Uri[] _servers;
    private readonly string _tokenHeader;
    private readonly Func<string> _token;
    private readonly HttpClient _http;
    private readonly SemaphoreSlim _readingCertificates = new(1);
    private int _current;

    /// <param name="options">The servers and the certificates.</param>
    /// <param name="tokenHeader">The header that carries the token.</param>
    /// <param name="token">Returns the header's value for a call; empty for none.</param>
    public ProviderClient(DiscoverySection options, string tokenHeader, Func<string> token)
    {
        (_options, _tokenHeader, _token) = (options, tokenHeader, token);
        _servers = [.. options.Endpoints.Select(endpoint => DiscoveryRules.UrlOf(options, endpoint)!)];
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false, // a redirect would take the token to another host
            UseProxy = false,
            ActivityHeadersPropagator = null,
            ConnectCallback = ConnectAsync,
            ConnectTimeout = options.Timeout,
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        };
        _http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan, MaxResponseContentBufferSize = AnswerBytesMax };
    }

    /// <summary>The configured token. Its file is read each time, because tokens rotate.</summary>
    public static string TokenOf(DiscoverySection options) =>
        (options.TokenFile.Length > 0 ? PemFile.Read(options.TokenFile) : options.Token).Trim();

    /// <summary>The items of an array. The providers omit an empty one, or write null.</summary>
    public static IEnumerable<JsonNode> Items(JsonNode? array) => array?.AsArray().OfType<JsonNode>() ?? [];

    public static async Task<JsonNode> ReadAsync(HttpResponseMessage answer, CancellationToken cancellation) =>
        Parse(await answer.Content.ReadAsStringAsync(cancellation).ConfigureAwait(false));

    /// <summary>Makes a call, and returns its answer.</summary>
    public async Task<JsonNode> CallAsync(HttpMethod method, string path, JsonNode? body, CancellationToken cancellation)
    {
        using HttpResponseMessage answer = await SendAsync(method, path, body, isWatch: false, cancellation).ConfigureAwait(false);
        return await ReadAsync(answer, cancellation).ConfigureAwait(false);
    }

    /// <summary>Makes calls that any server should accept. One that refuses is left: it may be etcd's learner, or limit its rate.</summary>
    public async Task<T> MoveOnIfRefusedAsync<T>(Func<Task<T>> calls)
    {
        int server = Volatile.Read(ref _current);
        try
        {
            return await calls().ConfigureAwait(false);
        }
        catch (HttpRequestException)
        {
            Interlocked.CompareExchange(ref _current, (server + 1) % _servers.Length, server);
            throw;
        }
    }

    /// <summary>Makes a call that is answered with one value a line, until the server ends it.</summary>
    public async IAsyncEnumerable<JsonNode> WatchAsync(
        HttpMethod method, string path, JsonNode? body, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using HttpResponseMessage answer = await SendAsync(method, path, body, isWatch: true, cancellation).ConfigureAwait(false);
        using var lines = new StreamReader(await answer.Content.ReadAsStreamAsync(cancellation).ConfigureAwait(false));
        while (await lines.ReadLineAsync(cancellation).ConfigureAwait(false) is { } line)
        {
            if (line.Length > 0)
                yield return Parse(line);
        }
    }

    /// <exception cref="HttpRequestException">The server is unreachable, or answers with an error.</exception>
    public async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, JsonNode? body, bool isWatch, CancellationToken cancellation)
    {
        int server = Volatile.Read(ref _current);
        using var request = new HttpRequestMessage(method, new Uri(_servers[server], path));
        request.Content = body is null ? null : new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
        request.Headers.UserAgent.ParseAdd("ReplicatedState");
        string token = _token();
        if (token.Any(char.IsControl))
            throw new InvalidDataException("the token must be one line");
        if (token.Length > 0)
            request.Headers.TryAddWithoutValidation(_tokenHeader, token);
        long sentAt = TimeProvider.System.GetTimestamp();
        try
        {
            HttpCompletionOption until = isWatch ? HttpCompletionOption.ResponseHeadersRead : HttpCompletionOption.ResponseContentRead;
            HttpResponseMessage answer = await _http.SendAsync(request, until, cancellation).ConfigureAwait(false);
            if (answer.IsSuccessStatusCode)
                return answer;
            using (answer)
            {
                string text = Quote(MessageOf(await answer.Content.ReadAsStringAsync(cancellation).ConfigureAwait(false)));
                throw new HttpRequestException($"{_servers[server]} answers {(int)answer.StatusCode}: {text}", null, answer.StatusCode);
            }
        }
        catch (Exception failure) when (!isWatch && IsServerAtFault(failure, TimeProvider.System.GetElapsedTime(sentAt)))
        {
            Interlocked.CompareExchange(ref _current, (server + 1) % _servers.Length, server);
            if (failure is not HttpRequestException { StatusCode: null, InnerException: not null } unanswered)
                throw;
            throw new HttpRequestException(Explain(unanswered, _servers[server]), unanswered);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    /// <summary>An early cancellation means that the node stops. It must then deregister at the same server.</summary>
    private bool IsServerAtFault(Exception failure, TimeSpan waited) => failure is OperationCanceledException
        ? waited > _options.Timeout / 2
        : failure is not HttpRequestException { StatusCode: < HttpStatusCode.InternalServerError };

    /// <summary>A server closes the connection if it expects TLS, or a certificate. HttpClient reports only "an error occurred".</summary>
    private static string Explain(HttpRequestException failure, Uri server) => failure.HttpRequestError switch
    {
        HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError => failure.Message,
        _ => $"{server} gave no answer: {failure.GetBaseException().Message.TrimEnd('.')}. " + (server.Scheme == Uri.UriSchemeHttp
            ? "If it expects TLS, write https:// and set discovery.ca_file"
            : "If it expects a client certificate, set discovery.cert_file"),
    };

    private static JsonNode Parse(string text)
    {
        try
        {
            return (text.Length == 0 ? null : JsonNode.Parse(text)) ?? new JsonObject();
        }
        catch (JsonException)
        {
            throw new InvalidDataException($"the answer is no JSON, so check discovery.endpoints: {Quote(text)}");
        }
    }

    /// <summary>Kubernetes and etcd wrap the message of an error in JSON.</summary>
    private static string MessageOf(string error)
    {
        try
        {
            return JsonNode.Parse(error) is JsonObject fields && fields["message"] is JsonValue message ? message.ToString() : error;
        }
        catch (JsonException)
        {
            return error;
        }
    }

    private static string Quote(string text) => text[..Math.Min(text.Length, QuotedLengthMax)].ReplaceLineEndings(" ").Trim();

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(context.DnsEndPoint, cancellation).ConfigureAwait(false);
            var stream = new NetworkStream(socket, ownsSocket: true);
            if (context.InitialRequestMessage.RequestUri!.Scheme == Uri.UriSchemeHttp)
                return stream;
            CertificateStore certificates = await ReadCertificatesAsync(cancellation).ConfigureAwait(false);
            // A pod gets only its cluster's authority, which a company's root may have signed.
            var tls = new TlsConnector(certificates, skipVerify: false, checksHost: true) { TrustsIntermediates = true };
            string host = context.DnsEndPoint.Host;
            return (await tls.EncryptAsync(stream, host, isHttp2: false, cancellation).ConfigureAwait(false)).Connection;
        }
        catch (Exception failure)
        {
            socket.Dispose();
            if (failure is not (TlsRefusedException or InvalidConfigurationException))
                throw;
            // These messages are written for connections between nodes.
            throw new IOException(failure.Message.Replace("security.", "discovery.").Replace("the node", "the server"), failure);
        }
    }

    /// <summary>
    /// Reads them for each connection, so that renewed ones are used, and a missing file only fails a call. One read runs at a time, so
    /// that a hung mount holds one thread.
    /// </summary>
    private async Task<CertificateStore> ReadCertificatesAsync(CancellationToken cancellation)
    {
        await _readingCertificates.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            var files = new CertificateFiles(_options.CertFile, _options.KeyFile, "", _options.CaFile);
            return new CertificateStore(files, TimeProvider.System);
        }
        finally
        {
            _readingCertificates.Release();
        }
    }
}
