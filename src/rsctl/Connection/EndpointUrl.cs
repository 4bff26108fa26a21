namespace ReplicatedState.Cli.Connection;

/// <summary>Turns endpoints as people write them into the URL before a node's routes, which ends with a slash.</summary>
internal static class EndpointUrl
{
    public const string DefaultPath = "/consensus/";
    private const int DefaultPort = 8080;

    public static Uri[] ParseList(string text, bool usesTls) =>
        text.Split([',', ' ', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) is { Length: > 0 } endpoints
            ? [.. endpoints.Select(endpoint => Parse(endpoint, usesTls)).Distinct()]
            : throw new ToolException(ExitCode.Usage, "--endpoint is empty.");

    private static Uri Parse(string text, bool usesTls)
    {
        // The text isn't repeated, because it may hold a secret.
        if (text.AsSpan().ContainsAny('@', '?'))
            throw new ToolException(ExitCode.Usage, "An endpoint has no user name and no parameters: pass a key by --api-key-file.");
        bool hasScheme = text.Contains("://", StringComparison.Ordinal);
        // A scheme without a default port shows whether the text names a port.
        if (!Uri.TryCreate(hasScheme ? text : $"node://{text}", UriKind.Absolute, out Uri? url)
            || url.HostNameType is UriHostNameType.Basic or UriHostNameType.Unknown
            || (hasScheme && url.Scheme is not ("http" or "https")))
            throw new ToolException(ExitCode.Usage, $"'{text}' is no endpoint: write host:port, http://host:port or https://host:port.");
        return new UriBuilder(
            hasScheme ? url.Scheme : usesTls ? "https" : "http",
            url.Host,
            url.Port < 0 ? DefaultPort : url.Port,
            url.AbsolutePath.TrimEnd('/') is { Length: > 0 } path ? path + "/" : DefaultPath).Uri;
    }
}
