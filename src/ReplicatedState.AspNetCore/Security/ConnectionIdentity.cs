namespace ReplicatedState.AspNetCore.Security;

/// <summary>
/// What a TLS connection shows about the other end; a feature of the connection. Connections without TLS don't have it.
/// </summary>
internal sealed class ConnectionIdentity
{
    /// <summary>The names in the certificate; empty without one.</summary>
    public IReadOnlyList<string> Names { get; set; } = [];

    /// <summary>
    /// Why the certificate doesn't count; null if it does. Requests are refused with it, so that the caller learns the cause.
    /// </summary>
    public string? Problem { get; set; } = "it presents no certificate";

    /// <summary>Whether the certificate's usage excludes servers, and so nodes.</summary>
    public bool IsForClientsOnly { get; set; }

    /// <summary>Whether the handshake agreed on HTTP/2. The TCP transport names no protocol.</summary>
    public bool IsHttp2 { get; set; }
}
