namespace ReplicatedState.AspNetCore;

/// <summary>Who may call the node, over HTTP and over gRPC: keys <c>admin_api.*</c>.</summary>
public sealed class AdminApiSection
{
    internal const string DefaultPrefix = "/consensus";

    /// <summary>
    /// Whether <c>MapReplicatedState</c> maps the routes for members, leadership, snapshots and upgrades. Status, health and metrics stay.
    /// Default: true.
    /// </summary>
    public bool Enabled { get; set; } = true;

    /// <summary>The path before the routes, unless the application maps them at another one. Default: "/consensus".</summary>
    public string PathPrefix { get; set; } = DefaultPrefix;

    /// <summary>
    /// Whether callers must identify themselves, by an API key, a token or a certificate. Only the health routes stay open. Default: false.
    /// </summary>
    public bool EnableAuth { get; set; }

    /// <summary>The API key of the role <c>admin</c>, at least 16 characters. Empty, the default: none.</summary>
    public string ApiKey { get; set; } = "";

    /// <summary>Further callers with their roles.</summary>
    public IList<UserEntry> Users { get; } = [];

    /// <summary>
    /// The issuer of the tokens (JWT) that callers may present instead of an API key, as the address of its OpenID Connect document without
    /// <c>/.well-known/…</c>. Empty, the default: none.
    /// </summary>
    public string JwtAuthority { get; set; } = "";

    /// <summary>A PEM file with the public key that verifies tokens, where no <see cref="JwtAuthority"/> can be asked.</summary>
    public string JwtKeyFile { get; set; } = "";

    /// <summary>The audience for which tokens must be issued. Required with tokens.</summary>
    public string JwtAudience { get; set; } = "";

    /// <summary>The claim that names the caller's role: viewer, operator or admin. Default: "role".</summary>
    public string JwtRoleClaim { get; set; } = "role";

    /// <summary>Whether tokens are accepted.</summary>
    internal bool AcceptsTokens => JwtAuthority.Length > 0 || JwtKeyFile.Length > 0;
}
