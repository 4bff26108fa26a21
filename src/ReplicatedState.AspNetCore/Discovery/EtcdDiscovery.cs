using System.Text;
using System.Text.Json.Nodes;

namespace ReplicatedState.AspNetCore.Discovery;

/// <summary>
/// Keeps each node's address in etcd, in the key <c>/namespace/service/node@address</c> under a lease. It uses the JSON gateway of API v3,
/// which writes bytes in Base64 and 64-bit numbers as strings, and omits zeros.
/// </summary>
internal sealed class EtcdDiscovery : INodeDiscovery, IDisposable
{
    private readonly DiscoverySection _options;
    private readonly ProviderClient _client;
    private readonly string _folder;
    private volatile string _token = "";
    private string? _lease;
    private long _revision;

    public EtcdDiscovery(DiscoverySection options)
    {
        _options = options;
        _client = new ProviderClient(options, "Authorization", () => _token);
        _folder = $"/{options.NamespaceOrDefault.Trim('/')}/{options.ServiceName}";
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken)
    {
        JsonNode range = await _client.MoveOnIfRefusedAsync(() => CallAsync("kv/range", AllNodes(), cancellationToken))
            .ConfigureAwait(false);
        if (!long.TryParse((string?)range["header"]?["revision"], out _revision))
            throw new InvalidDataException("the answer isn't etcd's: check discovery.endpoints");
        return [.. ProviderClient.Items(range["kvs"]).Select(static entry => Decode(entry["value"]))];
    }

    /// <inheritdoc/>
    public async Task<bool> WaitForChangeAsync(CancellationToken cancellationToken)
    {
        JsonObject range = AllNodes();
        range["start_revision"] = _revision + 1;
        var request = new JsonObject { ["create_request"] = range };
        await foreach (JsonNode line in _client.WatchAsync(HttpMethod.Post, "v3/watch", request, cancellationToken).ConfigureAwait(false))
        {
            JsonNode? result = line["result"];
            if ((result?["events"] ?? result?["compact_revision"]) is not null)
                break;
            if (result is null || result["canceled"] is not null)
                throw new IOException($"etcd ended it: {result?["cancel_reason"] ?? line["error"]?["message"]}");
        }

        return true;
    }

    /// <inheritdoc/>
    public async Task RegisterAsync(string nodeId, string address, CancellationToken cancellationToken)
    {
        if (_lease is null || !await TryRenewAsync(cancellationToken).ConfigureAwait(false))
        {
            var grant = new JsonObject { ["TTL"] = (long)Math.Ceiling(_options.Ttl.TotalSeconds) };
            _lease = (string?)(await CallAsync("lease/grant", grant, cancellationToken).ConfigureAwait(false))["ID"];
        }

        // Every put wakes all watches, so a key that is in place isn't written again.
        string key = Encode($"{_folder}/{nodeId}@{address}");
        JsonNode present = await CallAsync("kv/range", new() { ["key"] = key }, cancellationToken).ConfigureAwait(false);
        if (!ProviderClient.Items(present["kvs"]).Any(entry => (string?)entry["lease"] == _lease))
            await CallAsync("kv/put", new() { ["key"] = key, ["value"] = Encode(address), ["lease"] = _lease }, cancellationToken)
                .ConfigureAwait(false);
    }

    /// <summary>Revokes the lease. If the node's next process has registered already, the key has another lease, and stays.</summary>
    public Task DeregisterAsync(string nodeId, CancellationToken cancellationToken) =>
        _lease is null ? Task.CompletedTask : CallAsync("lease/revoke", new() { ["ID"] = _lease }, cancellationToken);

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();

    /// <inheritdoc/>
    public override string ToString() => $"etcd's keys below {_folder}/ (discovery.namespace, discovery.service_name)";

    private static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private static string Decode(JsonNode? bytes) => Encoding.UTF8.GetString(Convert.FromBase64String((string?)bytes ?? ""));

    /// <summary>The range of the keys in the folder: '0' follows '/'.</summary>
    private JsonObject AllNodes() => new() { ["key"] = Encode(_folder + '/'), ["range_end"] = Encode(_folder + '0') };

    private async Task<bool> TryRenewAsync(CancellationToken cancellation) =>
        (await CallAsync("lease/keepalive", new() { ["ID"] = _lease }, cancellation).ConfigureAwait(false))["result"]?["TTL"] is not null;

    private async Task<JsonNode> CallAsync(string method, JsonObject request, CancellationToken cancellation)
    {
        if (_token.Length > 0)
        {
            try
            {
                return await PostAsync(method, request).ConfigureAwait(false);
            }
            catch (HttpRequestException refusal) when (refusal.StatusCode is not null)
            {
                _token = ""; // tokens expire, and the status for that depends on their kind
            }
        }

        if (_options.Username.Length > 0)
        {
            try
            {
                var user = new JsonObject { ["name"] = _options.Username, ["password"] = _options.Password };
                _token = (string?)(await PostAsync("auth/authenticate", user).ConfigureAwait(false))["token"] ?? "";
            }
            catch (HttpRequestException refusal) when (refusal.Message.Contains("authentication is not enabled", StringComparison.Ordinal))
            {
                // Credentials are rolled out before etcd asks for them.
            }
        }

        return await PostAsync(method, request).ConfigureAwait(false);

        Task<JsonNode> PostAsync(string path, JsonObject body) => _client.CallAsync(HttpMethod.Post, $"v3/{path}", body, cancellation);
    }
}
