using System.Net;
using Microsoft.Extensions.Configuration;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>
/// Accounts for an HTTP endpoint in the settings of ASP.NET Core, which takes the place of <c>http_addr</c> and <c>http_port</c>. The base
/// images of containers set one: <c>ASPNETCORE_HTTP_PORTS</c>.
/// </summary>
internal static class ApplicationEndpoint
{
    /// <summary>Returns the addresses with that endpoint as the advertised one, unless <c>advertise_http</c> is set.</summary>
    public static NodeAddresses Advertise(NodeAddresses addresses, IConfiguration settings, ConsensusOptions options)
    {
        if (options.AdvertiseHttp.Length > 0
            || UrlsOf(settings).Select(Parse).OfType<Uri>().MinBy(static url => url.IsLoopback) is not { } own)
            return addresses;
        bool isWildcard = IPAddress.TryParse(own.Host, out IPAddress? ip) && (ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any));
        string host = isWildcard ? addresses.AdvertisedPeer[..addresses.AdvertisedPeer.LastIndexOf(':')] : own.Host;
        return addresses with { AdvertisedHttp = $"{own.Scheme}://{host}:{own.Port}" };
    }

    /// <summary>Warns of keys that <c>ASPNETCORE_HTTP_PORTS</c> overrides: an operator may not know that the image sets it.</summary>
    public static void Validate(IConfiguration settings, ConsensusOptions options, ConfigurationReport report)
    {
        const string Remedy = "Container images set that variable; set it to an empty text, and use http_addr and http_port";
        if (Items(settings["http_ports"]) is not [_, ..] ports || Items(settings["urls"]).Length > 0 || KestrelUrls(settings).Length > 0)
            return;
        if (options.Security.UsesTls)
            report.Warn($"HTTP is served without TLS, because ASPNETCORE_HTTP_PORTS is {settings["http_ports"]}. {Remedy}");
        else if (options.HttpPort != new ConsensusOptions().HttpPort && !ports.Contains($"{options.HttpPort}"))
            report.Warn($"http_port has no effect, because ASPNETCORE_HTTP_PORTS is {settings["http_ports"]}. {Remedy}");
    }

    /// <summary>The URLs of the setting to which the server gives precedence.</summary>
    private static IEnumerable<string> UrlsOf(IConfiguration settings)
    {
        if (KestrelUrls(settings) is [_, ..] endpoints)
            return endpoints;
        if (Items(settings["urls"]) is [_, ..] urls)
            return urls;
        return Items(settings["https_ports"]).Select(static port => $"https://*:{port}")
            .Concat(Items(settings["http_ports"]).Select(static port => $"http://*:{port}"));
    }

    private static string[] KestrelUrls(IConfiguration settings) =>
        [.. settings.GetSection("Kestrel:Endpoints").GetChildren().Select(static endpoint => endpoint["Url"] ?? "")];

    private static string[] Items(string? list) =>
        list?.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) ?? [];

    /// <summary>Null for a Unix socket, a pipe, a port that the system chooses, and a mistake, which the server reports.</summary>
    private static Uri? Parse(string text) =>
        Uri.TryCreate(text.Replace('+', '*').Replace("*", "0.0.0.0", StringComparison.Ordinal), UriKind.Absolute, out Uri? url)
        && url is { Port: > 0, AbsolutePath: "/" }
            ? url
            : null;
}
