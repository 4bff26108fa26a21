using System.Text.Json;
using System.Text.Json.Nodes;

namespace ReplicatedState.Cli.Connection;

/// <summary>Gives a request that failed its message and its exit code.</summary>
internal static class NodeFailures
{
    public static ToolException OfConnection(string endpoint, HttpRequestException error, bool isChange)
    {
        string cause = error.GetBaseException().Message.TrimEnd('.');
        return error.HttpRequestError switch
        {
            HttpRequestError.NameResolutionError or HttpRequestError.ConnectionError or HttpRequestError.ProxyTunnelError =>
                new(ExitCode.Unavailable, $"{endpoint} can't be reached: {cause}."),
            HttpRequestError.SecureConnectionError => new(
                ExitCode.Unavailable,
                $"TLS with {endpoint} failed: {cause}."
                + (cause.Contains("certificate", StringComparison.Ordinal) ? "" : " If the node uses no TLS, write http://.")),
            _ when isChange => Unanswered($"The connection to {endpoint} broke.", isChange),
            _ => new(
                ExitCode.Unavailable,
                $"{endpoint} closed the connection without an answer. " + (endpoint.StartsWith("https:", StringComparison.Ordinal)
                    ? "Does it accept the certificate of --cert-file?"
                    : "If the node uses TLS, write https:// and set --ca-file.")),
        };
    }

    public static ToolException Unanswered(string message, bool isChange) => isChange
        ? new(ExitCode.OutcomeUnknown, $"{message} The change may have begun: see 'rsctl status'.")
        : new(ExitCode.Unavailable, message);

    public static ToolException OfAnswer(string endpoint, HttpResponseMessage response, string body, bool isChange)
    {
        int status = (int)response.StatusCode;
        string? detail = DetailOf(body);
        string message = detail ?? $"{endpoint} answered {status} {response.ReasonPhrase}.";
        return status switch
        {
            401 => new(ExitCode.Denied, $"{message} rsctl takes a key by --api-key-file or RSCTL_API_KEY."),
            403 => new(ExitCode.Denied, message),
            504 when detail is not null => new(ExitCode.OutcomeUnknown, message),
            503 when detail is not null => new(ExitCode.Unavailable, message),
            502 or 503 or 504 => Unanswered(message, isChange),
            400 when detail is not null => new(ExitCode.Usage, message),
            400 when body.Contains("HTTPS", StringComparison.Ordinal) =>
                new(ExitCode.Unavailable, $"{endpoint} needs TLS: write https://, and name its authority in --ca-file."),
            400 => new(ExitCode.Unavailable, $"{message} Is it the node's HTTP endpoint (http_port), and not the port for peers?"),
            404 or 405 when detail is null => new(
                ExitCode.Failed,
                $"{endpoint} has no route {response.RequestMessage?.RequestUri?.AbsolutePath}: its release is older, "
                + "or MapReplicatedState has another path, which then belongs in --endpoint."),
            >= 300 and < 400 => new(
                ExitCode.Unavailable, $"{endpoint} redirects to {response.Headers.Location?.OriginalString.Split('?')[0]}."),
            _ => new(ExitCode.Failed, message),
        };
    }

    /// <summary>The message of a node; null for the answer of a proxy or of another server.</summary>
    private static string? DetailOf(string body)
    {
        try
        {
            return (JsonNode.Parse(body) as JsonObject).Text("detail") is { Length: > 0 } detail ? detail : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
