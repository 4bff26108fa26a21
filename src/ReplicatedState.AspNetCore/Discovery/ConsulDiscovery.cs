using System.Text.Json.Nodes;
using ReplicatedState.AspNetCore.Configuration;

namespace ReplicatedState.AspNetCore.Discovery;

/// <summary>
/// Registers each node with a Consul agent, as an instance of a service. Its TTL check passes while the process runs, ready or not.
/// </summary>
internal sealed class ConsulDiscovery(DiscoverySection options) : INodeDiscovery, IDisposable
{
    private readonly ProviderClient _client = ClientFor(options);

    /// <summary>A registration belongs to one agent, and stays there when a look-up moves on.</summary>
    private readonly ProviderClient _agent = ClientFor(options);
    private ulong _index;
    private string? _id;
    private string? _registeredWith;

    private string Instances => $"health/service/{options.ServiceName}";

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken)
    {
        using HttpResponseMessage answer = await _client
            .MoveOnIfRefusedAsync(() => _client.SendAsync(HttpMethod.Get, PathOf(Instances), null, isWatch: false, cancellationToken))
            .ConfigureAwait(false);
        // The index is taken as it comes, because it may go backwards. A query with 0 wouldn't block.
        _index = answer.Headers.TryGetValues("X-Consul-Index", out IEnumerable<string>? values)
            && ulong.TryParse(values.First(), out ulong index)
            ? Math.Max(1, index)
            : throw new InvalidDataException("the answer isn't Consul's: check discovery.endpoints");
        JsonNode instances = await ProviderClient.ReadAsync(answer, cancellationToken).ConfigureAwait(false);
        return [.. ProviderClient.Items(instances).Where(IsAlive).Select(AddressOf)];
    }

    /// <inheritdoc/>
    public async Task<bool> WaitForChangeAsync(CancellationToken cancellationToken)
    {
        // The wait ends on the server, which logs a cancelled query as an error. Consul adds up to a sixteenth.
        string path = PathOf($"{Instances}?index={_index}&wait={(long)(options.RefreshInterval.TotalMilliseconds * 0.9)}ms");
        (await _client.SendAsync(HttpMethod.Get, path, null, isWatch: true, cancellationToken).ConfigureAwait(false)).Dispose();
        return true;
    }

    /// <inheritdoc/>
    public async Task RegisterAsync(string nodeId, string address, CancellationToken cancellationToken)
    {
        _id = $"{options.ServiceName}-{nodeId}-{string.Concat(address.Select(static c => char.IsAsciiLetterOrDigit(c) ? c : '-'))}";

        // The agent updates the catalog with the token of the registration, so a rotated token needs a new one.
        string token = ProviderClient.TokenOf(options);
        if (_registeredWith == token)
        {
            try
            {
                await PutAsync($"check/pass/service:{_id}", null, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (HttpRequestException refusal) when (refusal.StatusCode is not null)
            {
                _registeredWith = null; // the agent has lost the service, or is another agent
            }
        }

        var place = new Uri($"http://{address}");
        string ttl = $"{(long)options.Ttl.TotalMilliseconds}ms";
        var service = new JsonObject
        {
            ["ID"] = _id,
            ["Name"] = options.ServiceName,
            ["Address"] = place.IdnHost,
            ["Port"] = place.Port,
            ["Check"] = new JsonObject { ["TTL"] = ttl, ["Status"] = "passing", ["DeregisterCriticalServiceAfter"] = "10m" },
        };
        await _agent.MoveOnIfRefusedAsync(() => PutAsync("service/register", service, cancellationToken)).ConfigureAwait(false);
        // An agent may keep the critical status that the node's last process left.
        await PutAsync($"check/pass/service:{_id}", null, cancellationToken).ConfigureAwait(false);
        _registeredWith = token;
    }

    /// <inheritdoc/>
    public Task DeregisterAsync(string nodeId, CancellationToken cancellationToken) =>
        _id is null ? Task.CompletedTask : PutAsync($"service/deregister/{_id}", null, cancellationToken);

    /// <inheritdoc/>
    public void Dispose()
    {
        _client.Dispose();
        _agent.Dispose();
    }

    /// <summary>Consul leaves out what a token may not read, without an error.</summary>
    public override string ToString() =>
        $"Consul's service '{options.ServiceName}' (discovery.service_name; with ACLs, the token needs service:write and node:read)";

    private static ProviderClient ClientFor(DiscoverySection options) =>
        new(options, "X-Consul-Token", () => ProviderClient.TokenOf(options));

    /// <summary>
    /// Consul's own filter would hide a node for any check of its computer, such as a nearly full disk. The agent's health counts, because
    /// a dead agent lets no check expire.
    /// </summary>
    private static bool IsAlive(JsonNode instance) => !ProviderClient.Items(instance["Checks"]).Any(static check =>
        (string?)check["Status"] == "critical"
        && ((string?)check["ServiceID"] is { Length: > 0 } || (string?)check["CheckID"] == "serfHealth"));

    /// <summary>A service without an address of its own has that of its agent's node.</summary>
    private static string AddressOf(JsonNode instance) => NodeAddresses.HostAndPort(
        (string?)instance["Service"]?["Address"] is { Length: > 0 } host ? host : (string?)instance["Node"]?["Address"] ?? "",
        (int?)instance["Service"]?["Port"] ?? 0);

    private Task<JsonNode> PutAsync(string path, JsonNode? body, CancellationToken cancellation) =>
        _agent.CallAsync(HttpMethod.Put, PathOf($"agent/{path}"), body, cancellation);

    /// <summary>Only Consul Enterprise accepts a namespace.</summary>
    private string PathOf(string path) => options.NamespaceOrDefault == "default"
        ? $"v1/{path}"
        : $"v1/{path}{(path.Contains('?') ? '&' : '?')}ns={Uri.EscapeDataString(options.Namespace)}";
}
