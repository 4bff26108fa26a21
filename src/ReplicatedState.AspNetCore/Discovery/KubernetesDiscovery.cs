using System.Net;
using System.Text.Json.Nodes;
using ReplicatedState.AspNetCore.Configuration;

namespace ReplicatedState.AspNetCore.Discovery;

/// <summary>
/// Finds the pods of a service in its EndpointSlices. It ignores their conditions, because no pod is ready before it has found the others.
/// </summary>
/// <param name="options">The service and the API server.</param>
/// <param name="port">The port of all nodes.</param>
/// <param name="account">The defaults within a pod.</param>
internal sealed class KubernetesDiscovery(DiscoverySection options, int port, ServiceAccount account) : INodeDiscovery, IDisposable
{
    private static readonly TimeSpan ResumeDelay = TimeSpan.FromMilliseconds(500);
    private ProviderClient? _client;
    private string _namespace = options.NamespaceOrDefault;
    private string _slices = "";
    private string _version = "";

    /// <summary>A dual-stack service lists each pod twice, and the nodes may listen on only one family.</summary>
    public bool PrefersIPv6 { get; init; }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken)
    {
        _client ??= Open();
        JsonNode list = await _client.MoveOnIfRefusedAsync(() => _client.CallAsync(HttpMethod.Get, _slices, null, cancellationToken))
            .ConfigureAwait(false);
        _version = VersionOf(list);
        return [.. ProviderClient.Items(list["items"])
            .SelectMany(static slice => ProviderClient.Items(slice["endpoints"]))
            .SelectMany(static endpoint => ProviderClient.Items(endpoint["addresses"])
                .Take(1) // the API defines only the first
                .Select(host => (Pod: (string?)endpoint["targetRef"]?["name"], Host: host.ToString())))
            .GroupBy(static entry => entry.Pod ?? entry.Host, static entry => entry.Host)
            .SelectMany(pod => pod.Any(IsOfOwnFamily) ? pod.Where(IsOfOwnFamily) : pod)
            .Select(host => NodeAddresses.HostAndPort(host, port))];
    }

    /// <inheritdoc/>
    public async Task<bool> WaitForChangeAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (!await WatchAsync(cancellationToken).ConfigureAwait(false))
                await Task.Delay(ResumeDelay, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
        catch (HttpRequestException expired) when (expired.StatusCode == HttpStatusCode.Gone)
        {
            // The server no longer has the changes since that version. The next list brings a current one.
        }

        return true;
    }

    /// <inheritdoc/>
    public void Dispose() => _client?.Dispose();

    /// <inheritdoc/>
    public override string ToString() =>
        $"the Kubernetes service '{options.ServiceName}' of the namespace '{_namespace}' (discovery.service_name, discovery.namespace)";

    private static string VersionOf(JsonNode? resource) => (string?)resource?["metadata"]?["resourceVersion"]
        ?? throw new InvalidDataException("the answer isn't that of Kubernetes: check discovery.endpoints");

    private bool IsOfOwnFamily(string host) => host.Contains(':', StringComparison.Ordinal) == PrefersIPv6;

    /// <summary>Returns true at the first change, and false if the server ends the watch before.</summary>
    private async Task<bool> WatchAsync(CancellationToken cancellation)
    {
        string path = $"{_slices}&watch=true&allowWatchBookmarks=true&resourceVersion={Uri.EscapeDataString(_version)}";
        await foreach (JsonNode change in _client!.WatchAsync(HttpMethod.Get, path, null, cancellation).ConfigureAwait(false))
        {
            JsonNode? subject = change["object"];
            switch ((string?)change["type"])
            {
                case "BOOKMARK":
                    _version = VersionOf(subject);
                    break;
                case "ERROR":
                    throw new HttpRequestException((string?)subject?["message"], null, (HttpStatusCode?)(int?)subject?["code"]);
                default:
                    return true;
            }
        }

        return false;
    }

    private ProviderClient Open()
    {
        DiscoverySection server = account.Complete(options);
        _namespace = server.NamespaceOrDefault;
        _slices = $"apis/discovery.k8s.io/v1/namespaces/{Uri.EscapeDataString(_namespace)}/endpointslices"
            + $"?labelSelector={Uri.EscapeDataString($"kubernetes.io/service-name={options.ServiceName}")}";
        return new ProviderClient(
            server, "Authorization", () => ProviderClient.TokenOf(server) is { Length: > 0 } token ? $"Bearer {token}" : "");
    }
}
