using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>
/// Recognises callers, over HTTP and over gRPC, by an API key, a token, a certificate, or the application's own authentication.
/// </summary>
internal sealed class CallerAuthentication(
    NodeConfiguration configuration, LiveOptions live, NodeSecurity security, ReplicatedNode node, ILogger<CallerAuthentication> logger)
{
    private const string KeyHeader = "X-API-Key";
    private const string Bearer = "Bearer ";
    private const string Admin = "admin";
    private KnownKeys? _keys;

    /// <summary>Null if no tokens are accepted.</summary>
    public TokenValidator? Tokens { get; } =
        configuration.Options.AdminApi.AcceptsTokens ? new TokenValidator(configuration.Options.AdminApi, logger) : null;

    /// <summary>Whether callers must identify themselves.</summary>
    public bool IsRequired => configuration.Options.AdminApi.EnableAuth;

    /// <summary>The callers and keys that count now.</summary>
    public AdminApiSection Section => live.Current.AdminApi;

    /// <summary>Returns the caller of a request, or why there is none.</summary>
    public async ValueTask<Recognition> AuthenticateAsync(HttpContext context)
    {
        ConnectionIdentity? connection = context.Features.Get<ConnectionIdentity>();
        string? proof = context.Request.Headers[NodeToken.Header];
        if (security.NodeOf(connection, proof) is { } name && await IsMemberAsync(name, context.RequestAborted).ConfigureAwait(false))
            return new(new Caller(name, AccessRole.Admin, IsMember: true));
        if (!IsRequired)
            return new(ByCertificate(connection) is { } named ? named with { Role = AccessRole.Admin } : Caller.Anonymous);
        if (CredentialOf(context.Request, out string problem) is { } credential)
        {
            Recognition known = await ByCredentialAsync(credential).ConfigureAwait(false);
            // The token may be meant for a gateway or for the application.
            if (known.Caller is not null || context.Request.Headers[KeyHeader] is not [{ } key] || key.Trim() == credential)
                return known;
            Recognition byKey = await ByCredentialAsync(key.Trim()).ConfigureAwait(false);
            return known.IsUndecided && byKey.Caller is null ? known : byKey;
        }

        if (connection is { Names.Count: > 0, Problem: { } flaw })
            problem = $"The caller isn't recognised: {flaw}.";
        else if (proof is not null)
            problem = $"Node '{security.NodeName}' doesn't recognise the node that passed the call on: it must be a member, "
                + "with the same security.cluster_token or admin_api.api_key.";
        return new(ByCertificate(connection) ?? ByApplication(context.User), problem);
    }

    /// <summary>Calls <paramref name="revoke"/> when a caller's role or key changes. A stream is authenticated only once.</summary>
    /// <param name="name">The caller.</param>
    /// <param name="before"><see cref="Section"/> from before the caller was authenticated, because a reload may have followed.</param>
    /// <param name="revoke">Ends the caller's stream.</param>
    public IDisposable Watch(string name, AdminApiSection before, Action revoke)
    {
        IDisposable watching = ChangeToken.OnChange(live.NextChange, Compare);
        Compare();
        return watching;

        void Compare()
        {
            AdminApiSection now = Section;
            if (now != before && RightsIn(now) != RightsIn(before))
                revoke();
        }

        (string? Role, string? Key, string? AdminKey) RightsIn(AdminApiSection section) =>
            (EntryOf(name, section)?.Role, EntryOf(name, section)?.ApiKey, name == Admin ? section.ApiKey : null);
    }

    /// <summary>
    /// Whether a node that passes on a call is a member, not only a client of the same authority. A node that has just started knows the
    /// configured peers; for other names it waits until it has read the cluster's records.
    /// </summary>
    private async ValueTask<bool> IsMemberAsync(string name, CancellationToken cancellationToken)
    {
        while (node.LastStatusOf(GroupId.System) is { Members.Count: 0, State: NodeState.Waiting or NodeState.Running })
        {
            if (configuration.Options.Peers.Any(peer => peer.Id == name))
                return true;
            await Task.Delay(configuration.Options.Raft.HeartbeatInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }

        return node.LastStatusOf(GroupId.System).Members.Any(member => member.Name == name);
    }

    /// <summary>The API key or token of a request; null if it has none.</summary>
    public static string? CredentialOf(HttpRequest request, out string problem)
    {
        StringValues authorization = request.Headers.Authorization;
        StringValues key = request.Headers[KeyHeader];
        problem =
            $"The request has no credentials: send an API key or a token as 'Authorization: Bearer …', or an API key as '{KeyHeader}: …'.";
        if (authorization.Count == 1 && authorization[0]!.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase))
            return authorization[0]![Bearer.Length..].Trim();
        if (key.Count == 1)
            return key[0]!.Trim();
        if (authorization.Count > 0)
            problem = "The header Authorization must be 'Bearer …', with an API key or a token.";
        return null;
    }

    private async ValueTask<Recognition> ByCredentialAsync(string credential)
    {
        byte[] hash = HashOf(credential);
        Caller? found = null;
        foreach ((byte[] known, Caller caller) in Keys())
        {
            // Compare with every key, so that the time doesn't tell which one is close.
            if (CryptographicOperations.FixedTimeEquals(known, hash))
                found = caller;
        }

        if (found is not null)
            return new(found);
        if (Tokens is null)
            return new(null, "This node doesn't know the API key.");
        if (await Tokens.WhyUndecidedAsync(credential).ConfigureAwait(false) is { } noKeys)
            return new(null, noKeys) { IsUndecided = true };
        (string? subject, AccessRole role, string problem) = await Tokens.ValidateAsync(credential, hash).ConfigureAwait(false);
        if (subject is null)
            return new(null, problem);
        return new(new Caller(subject, Highest(role, UserNamed(subject))));
    }

    private Caller? ByCertificate(ConnectionIdentity? connection)
    {
        if (connection is not { Problem: null, Names.Count: > 0 })
            return null;
        string name = connection.Names.FirstOrDefault(name => UserNamed(name) != AccessRole.None) ?? connection.Names[0];
        return new Caller(name, UserNamed(name));
    }

    /// <summary>A user whom the application's own authentication has recognised, with one of the roles.</summary>
    public static Caller? ByApplication(ClaimsPrincipal user)
    {
        if (user.Identity is not { IsAuthenticated: true })
            return null;
        AccessRole role = AccessRole.None;
        for (AccessRole next = AccessRole.Viewer; next <= AccessRole.Admin; next++)
        {
            if (user.IsInRole(NameOf(next)))
                role = next;
        }

        // The handlers for tokens and OpenID Connect rename "sub" by default.
        Claim? subject = user.FindFirst("sub") ?? user.FindFirst(ClaimTypes.NameIdentifier);
        return new Caller(user.Identity.Name ?? subject?.Value ?? "user", role);
    }

    private AccessRole UserNamed(string name) => EntryOf(name, Section) is { } known ? RoleNamed(known.Role) : AccessRole.None;

    private static UserEntry? EntryOf(string name, AdminApiSection section) =>
        section.Users.FirstOrDefault(user => user.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    private static AccessRole Highest(AccessRole a, AccessRole b) => a > b ? a : b;

    /// <summary>The role with a name, whatever its letter case; <see cref="AccessRole.None"/> for an unknown one.</summary>
    public static AccessRole RoleNamed(string name) => name.Trim().ToLowerInvariant() switch
    {
        "viewer" => AccessRole.Viewer,
        "operator" => AccessRole.Operator,
        "admin" => AccessRole.Admin,
        _ => AccessRole.None,
    };

    /// <summary>The name of a role.</summary>
    public static string NameOf(AccessRole role) => role.ToString().ToLowerInvariant();

    /// <summary>The keys follow the configuration. The <c>admin_api.api_key</c> of the start stays valid: the node uses it.</summary>
    private (byte[], Caller)[] Keys()
    {
        AdminApiSection section = Section;
        if (_keys is { } known && known.Section == section)
            return known.Keys;
        var keys = new List<(byte[], Caller)>();
        foreach (string admin in new[] { configuration.Options.AdminApi.ApiKey, section.ApiKey }.Where(static key => key.Length > 0))
            keys.Add((HashOf(admin), new Caller(Admin, AccessRole.Admin)));
        foreach (UserEntry user in section.Users.Where(static user => user.ApiKey.Length > 0))
            keys.Add((HashOf(user.ApiKey), new Caller(user.Name, RoleNamed(user.Role))));
        return (_keys = new KnownKeys(section, [.. keys])).Keys;
    }

    private static byte[] HashOf(string key) => SHA256.HashData(Encoding.UTF8.GetBytes(key));

    private sealed record KnownKeys(AdminApiSection Section, (byte[], Caller)[] Keys);
}
