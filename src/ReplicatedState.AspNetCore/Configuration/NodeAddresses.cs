using System.Globalization;
using System.Net;
using System.Net.Sockets;
using ReplicatedState.Runtime.Options;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>The addresses on which a node listens, and those that it advertises.</summary>
/// <param name="Peer">The endpoint for peers and gRPC clients.</param>
/// <param name="Http">The HTTP endpoint, unless the application sets its own URLs; null for none.</param>
/// <param name="AdvertisedPeer">The address that others use for <paramref name="Peer"/>, <c>host:port</c>.</param>
/// <param name="AdvertisedHttp">The URL that others use for HTTP; empty if there is none.</param>
internal sealed record NodeAddresses(IPEndPoint Peer, IPEndPoint? Http, string AdvertisedPeer, string AdvertisedHttp)
{
    /// <summary>The port if the configuration names none.</summary>
    public const int DefaultPeerPort = 7000;

    /// <summary>The node's name if the configuration names none. Only a node without peers may omit it.</summary>
    public const string DefaultNodeName = "node-1";

    /// <summary>Derives the addresses from valid options.</summary>
    public static NodeAddresses Of(ConsensusOptions options)
    {
        PeerEntry? self = OwnEntry(options);
        IPAddress peerAddress = ParseListenAddress(options.BindAddr, DefaultListenAddress(options, self));
        var peer = new IPEndPoint(peerAddress, PeerPortOf(options));
        string host = FirstOf(options.AdvertiseAddr, self?.Address, IsWildcard(peerAddress) ? Dns.GetHostName() : peerAddress.ToString());
        int port = FirstOf(options.AdvertisePort, self?.Port ?? 0, peer.Port);
        IPEndPoint? http = options.HttpPort == 0
            ? null
            : new IPEndPoint(ParseListenAddress(options.HttpAddr, IPAddress.Loopback), options.HttpPort);
        (string scheme, string given) = AdvertisedHttpOf(options);
        string advertisedHttp = given.Length > 0 ? $"{scheme}://{given}"
            : http is null ? ""
            : $"{scheme}://{HostAndPort(HttpHost(http, host), http.Port)}";
        return new NodeAddresses(peer, http, HostAndPort(host, port), advertisedHttp);
    }

    /// <summary>Splits <c>advertise_http</c>. A proxy, or the application's own endpoint, may have another scheme than the node.</summary>
    public static (string Scheme, string HostAndPort) AdvertisedHttpOf(ConsensusOptions options) =>
        options.AdvertiseHttp.Split("://") is [var named, var rest] && named.ToLowerInvariant() is ("http" or "https") and var scheme
            ? (scheme, rest.TrimEnd('/'))
            : (options.Security.UsesTls ? Uri.UriSchemeHttps : Uri.UriSchemeHttp, options.AdvertiseHttp);

    /// <summary>The port for peers and gRPC clients.</summary>
    public static int PeerPortOf(ConsensusOptions options) => FirstOf(options.BindPort, OwnEntry(options)?.Port ?? 0, DefaultPeerPort);

    private static PeerEntry? OwnEntry(ConsensusOptions options) => options.Peers.FirstOrDefault(peer => peer.Id == options.NodeId);

    /// <summary>
    /// Loopback if all peers are on this computer, since no other computer connects then. The IPv6 wildcard also accepts connections by
    /// IPv4.
    /// </summary>
    private static IPAddress DefaultListenAddress(ConsensusOptions options, PeerEntry? self)
    {
        // Discovery may list a node by both families.
        if (options.DiscoversPeers && !ConsensusOptionsValidator.IsLoopback(options.AdvertiseAddr))
            return Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any;
        if (options.DiscoversPeers)
            return ParseListenAddress(options.AdvertiseAddr, IPAddress.Loopback);
        if (options.Peers.All(static peer => ConsensusOptionsValidator.IsLoopback(peer.Address)))
            return IPAddress.TryParse(self?.Address, out IPAddress? own) ? own : IPAddress.Loopback;
        return options.Peers.Any(static peer =>
            IPAddress.TryParse(peer.Address, out IPAddress? address) && address.AddressFamily == AddressFamily.InterNetworkV6)
            ? IPAddress.IPv6Any
            : IPAddress.Any;
    }

    private static IPAddress ParseListenAddress(string text, IPAddress otherwise) => text switch
    {
        "" => otherwise,
        "localhost" => IPAddress.Loopback,
        _ => IPAddress.Parse(text),
    };

    private static string HttpHost(IPEndPoint http, string advertisedHost) =>
        IsWildcard(http.Address) ? advertisedHost : http.Address.ToString();

    /// <summary>Joins a host and a port, with brackets around an IPv6 address.</summary>
    public static string HostAndPort(string host, int port) =>
        IPAddress.TryParse(host, out IPAddress? address) && address.AddressFamily == AddressFamily.InterNetworkV6
            ? string.Create(CultureInfo.InvariantCulture, $"[{address}]:{port}")
            : string.Create(CultureInfo.InvariantCulture, $"{host}:{port}");

    /// <summary>Whether a text is <c>host:port</c> and nothing else, with a host that a URL may have.</summary>
    public static bool IsWellFormed(string address) => NodeOptions.IsAddress(address)
        && !address.AsSpan().ContainsAny("/\\@?#")
        && Uri.TryCreate($"http://{address}", UriKind.Absolute, out _);

    private static bool IsWildcard(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private static string FirstOf(params ReadOnlySpan<string?> candidates)
    {
        foreach (string? candidate in candidates)
        {
            if (!string.IsNullOrEmpty(candidate))
                return candidate;
        }

        return "";
    }

    private static int FirstOf(params ReadOnlySpan<int> candidates)
    {
        foreach (int candidate in candidates)
        {
            if (candidate != 0)
                return candidate;
        }

        return 0;
    }
}
