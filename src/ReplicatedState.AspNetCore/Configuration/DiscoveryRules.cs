using System.Net;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Reads and checks the keys <c>discovery.*</c>.</summary>
internal static class DiscoveryRules
{
    private const int DnsPort = 53;
    private static readonly string[] Types = ["static", "dns", "etcd", "consul", "kubernetes", "custom"];

    /// <summary>Reports mistakes. A node with peers doesn't depend on discovery, so it starts without it, and warns.</summary>
    public static void Validate(ConsensusOptions options, ConfigurationReport report)
    {
        DiscoverySection discovery = options.Discovery;
        foreach (string problem in ProblemsOf(discovery).ToArray())
        {
            if (options.Peers.Count == 0)
            {
                report.Refuse(problem);
                continue;
            }

            report.Warn($"{problem}. Discovery is off, and the node uses 'peers' alone");
            discovery.Type = "static";
        }

        if (!discovery.IsOn && discovery.Endpoints.Count > 0)
            report.Warn("discovery.endpoints has no effect while discovery is off (discovery.type)");
        if (options.Peers.Count > 0 && discovery.ExpectedNodes != 0 && discovery.ExpectedNodes != options.Peers.Count)
            report.Warn("discovery.expected_nodes has no effect, because 'peers' names the founders");
        if (!options.DiscoversPeers)
            return;
        if (options.NodeId.Length == 0)
            report.Refuse("node_id is missing: with discovery, each node needs a name of its own that outlasts its address");
        if (options.AdvertiseAddr.Length == 0 && options.BindAddr is "" or "0.0.0.0" or "::" or "[::]")
            report.Refuse("advertise_addr is missing: with discovery, set it to the address at which the other nodes reach this one");
        if (discovery.ExpectedNodes > 0 && discovery.ExpectedNodes % 2 == 0)
            report.Warn($"discovery.expected_nodes: {discovery.ExpectedNodes} is even: one node fewer tolerates as many losses");
    }

    public static void SetEndpoints(DiscoverySection discovery, string text)
    {
        discovery.Endpoints.Clear();
        foreach (string endpoint in text.Split([',', ';', ' ', '\n', '\r'], StringSplitOptions.RemoveEmptyEntries))
            discovery.Endpoints.Add(endpoint);
    }

    /// <summary>The URL of an endpoint, with a final slash; null if it is none. A bare host gets the provider's usual port.</summary>
    public static Uri? UrlOf(DiscoverySection discovery, string endpoint)
    {
        endpoint = endpoint.TrimEnd('/');
        if (!endpoint.Contains("://", StringComparison.Ordinal))
        {
            bool usesTls = discovery.Type == "kubernetes" || discovery.CaFile.Length > 0 || discovery.CertFile.Length > 0;
            int port = discovery.Type switch { "etcd" => 2379, "consul" => usesTls ? 8501 : 8500, _ => 443 };
            bool isBareHost = Uri.CheckHostName(endpoint) is UriHostNameType.Dns or UriHostNameType.IPv4;
            endpoint = $"{(usesTls ? "https" : "http")}://{(isBareHost ? NodeAddresses.HostAndPort(endpoint, port) : endpoint)}";
        }

        return Uri.TryCreate(endpoint + '/', UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https" ? url : null;
    }

    /// <summary>The name server of an endpoint; null if it is none.</summary>
    public static IPEndPoint? NameServerOf(string endpoint) =>
        IPEndPoint.TryParse(endpoint, out IPEndPoint? server) ? new(server.Address, server.Port == 0 ? DnsPort : server.Port) : null;

    private static IEnumerable<string> ProblemsOf(DiscoverySection discovery)
    {
        if (!discovery.IsOn)
        {
            if (discovery.ExpectedNodes > 1)
                yield return "discovery.expected_nodes needs a provider: set discovery.type";
            yield break;
        }

        if (!Types.Contains(discovery.Type))
            yield return $"discovery.type: there is no provider '{discovery.Type}': use one of {string.Join(", ", Types)}";
        if (discovery is { Type: "etcd" or "consul", Endpoints.Count: 0 })
            yield return $"discovery.type: '{discovery.Type}' needs discovery.endpoints";
        foreach (string endpoint in discovery.Type == "custom" ? [] : discovery.Endpoints)
        {
            if (endpoint.Contains('@', StringComparison.Ordinal))
                yield return "discovery.endpoints: credentials belong in discovery.username and discovery.password, or discovery.token";
            else if (discovery.Type == "dns" && NameServerOf(endpoint) is null)
                yield return $"discovery.endpoints: '{endpoint}' is no IP address of a name server; "
                    + "the name to look up is discovery.service_name";
            else if (discovery.Type != "dns" && UrlOf(discovery, endpoint) is null)
                yield return $"discovery.endpoints: '{endpoint}' is neither an http(s) URL nor host:port";
        }

        if (!discovery.ServiceName.TrimEnd('.').Split('.').All(ConsensusOptionsValidator.IsName))
            yield return $"discovery.service_name: '{discovery.ServiceName}' is no name: use letters, digits, '.', '_' and '-'";
        if (discovery.ExpectedNodes < 0)
            yield return "discovery.expected_nodes must not be negative";
        if (discovery.Token.Length > 0 && discovery.TokenFile.Length > 0)
            yield return "discovery.token and discovery.token_file are both set: use one of them";
        (string, TimeSpan)[] times =
            [("refresh_interval", discovery.RefreshInterval), ("timeout", discovery.Timeout), ("ttl", discovery.Ttl)];
        foreach ((string key, TimeSpan time) in times)
        {
            if (time < TimeSpan.FromMilliseconds(100) || time > TimeSpan.FromDays(1))
                yield return $"discovery.{key}: {Duration.Format(time)} is not within 100ms and 1d";
        }
    }
}
