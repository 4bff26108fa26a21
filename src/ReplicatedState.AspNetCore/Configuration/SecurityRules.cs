using ReplicatedState.AspNetCore.Security;
using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Checks the keys <c>security.*</c> and <c>admin_api.*</c>, also against each other.</summary>
internal static class SecurityRules
{
    public const int SecretLengthMin = 16;

    public static void Validate(ConsensusOptions options, ConfigurationReport report)
    {
        ValidateTls(options.Security, report);
        ValidateCallers(options, report);
        SecuritySection security = options.Security;
        CheckSecret("security.cluster_token", security.ClusterToken, report);
        CheckSecret("security.accepted_token", security.AcceptedToken, report);
        bool isLocal = options.DiscoversPeers
            ? ConsensusOptionsValidator.IsLoopback(options.BindAddr.Length > 0 ? options.BindAddr : options.AdvertiseAddr)
            : options.Peers.All(static peer => ConsensusOptionsValidator.IsLoopback(peer.Address))
                && (options.BindAddr.Length == 0 || ConsensusOptionsValidator.IsLoopback(options.BindAddr));
        if (security.Rollout && !security.UsesTls && security.ClusterToken.Length == 0)
            report.Warn("security.rollout has no effect: nothing is being introduced");
        else if (security.Rollout)
            report.Warn(
                "security.rollout is on, so this node also accepts connections without protection: "
                + "turn it off when all nodes and clients have their certificates and tokens");
        if (!isLocal && !security.UsesTls)
            report.Warn(
                "nodes and clients communicate without TLS: anyone on the network between them can read and forge their messages, "
                + "so set security.enable_mtls, or keep that network private");
        if (!isLocal && (security.UsesTls || options.AdminApi.EnableAuth) && !security.EnableMtls && security.ClusterToken.Length == 0)
            report.Warn(
                "any program that reaches this node can pass for a member of the cluster: "
                + "set security.enable_mtls or security.cluster_token");
    }

    private static void ValidateTls(SecuritySection security, ConfigurationReport report)
    {
        if (security.ConnectionMaxAge < TimeSpan.FromSeconds(1) || security.ConnectionMaxAge > ConnectionAge.Longest)
            report.Refuse(
                $"security.connection_max_age: {Duration.Format(security.ConnectionMaxAge)} is not within 1s and "
                + Duration.Format(ConnectionAge.Longest));
        if (!security.UsesTls)
        {
            if (security.CertFile.Length > 0 || security.CaFile.Length > 0)
                report.Refuse(
                    $"security.{(security.CertFile.Length > 0 ? "cert_file" : "ca_file")} is set, and TLS isn't: "
                    + "set security.enable_tls or security.enable_mtls");
            return;
        }

        if (security.CertFile.Length == 0)
            report.Refuse("security.cert_file is missing: TLS needs the node's certificate");
        if (security.EnableMtls && security.CaFile.Length == 0)
            report.Refuse(
                "security.ca_file is missing: without the authority of your certificates, "
                + "security.enable_mtls would accept those of every public authority");
        if (security.EnableMtls && security.SkipVerify)
            report.Refuse("security.skip_verify contradicts security.enable_mtls, which verifies certificates");
        else if (security.SkipVerify)
            report.Warn("security.skip_verify: true lets anyone on the network pass for a node");
    }

    private static void ValidateCallers(ConsensusOptions options, ConfigurationReport report)
    {
        AdminApiSection section = options.AdminApi;
        CheckSecret("admin_api.api_key", section.ApiKey, report);
        foreach (UserEntry user in section.Users)
        {
            CheckSecret($"admin_api.users.{user.Name}.api_key", user.ApiKey, report);
            if (CallerAuthentication.RoleNamed(user.Role) == AccessRole.None)
                report.Refuse(
                    $"admin_api.users.{user.Name}.role: '{user.Role}' is no role: use viewer, operator or admin");
        }

        IEnumerable<(string Path, string Key)> keys = section.Users
            .Select(static user => ($"admin_api.users.{user.Name}.api_key", user.ApiKey))
            .Prepend(("admin_api.api_key", section.ApiKey));
        foreach (IGrouping<string, string> same in keys.GroupBy(static each => each.Key, static each => each.Path))
        {
            if (same.Key.Length > 0 && same.Count() > 1)
                report.Warn($"{string.Join(" and ", same)} are equal, so their callers all get the name and the role of the last one");
        }

        if (section.AcceptsTokens && section.JwtAudience.Length == 0)
            report.Refuse("admin_api.jwt_audience is missing: without it, tokens that were issued for other services would count");
        if (section is { JwtAuthority.Length: > 0, JwtKeyFile.Length: > 0 })
            report.Refuse("admin_api.jwt_authority and admin_api.jwt_key_file are both set: use one of them");
        if (section.JwtAuthority.Length > 0
            && !(Uri.TryCreate(section.JwtAuthority, UriKind.Absolute, out Uri? authority)
                && (authority.Scheme == Uri.UriSchemeHttps || authority is { Scheme: "http", IsLoopback: true })))
            report.Refuse($"admin_api.jwt_authority: '{section.JwtAuthority}' is no https:// address");
        bool hasCredentials =
            section.ApiKey.Length > 0 || section.AcceptsTokens || section.Users.Count > 0;
        if (!section.EnableAuth)
        {
            if (hasCredentials)
                report.Warn("admin_api: the keys and callers have no effect: set admin_api.enable_auth");
            return;
        }

        if (!hasCredentials)
            report.Refuse("admin_api.enable_auth: no caller could identify itself: set admin_api.api_key");
        if (options.OtherNodes > 0
            && !options.Security.EnableMtls
            && options.Security.ClusterToken.Length == 0
            && section.ApiKey.Length == 0)
            report.Refuse(
                "admin_api.enable_auth: nodes that pass commands on to the leader must identify themselves too: "
                + "set security.cluster_token, security.enable_mtls or admin_api.api_key, with the same value on all nodes");
    }

    private static void CheckSecret(string key, string secret, ConfigurationReport report)
    {
        if (secret.Length is > 0 and < SecretLengthMin)
            report.Refuse($"{key} has {secret.Length} characters: use at least {SecretLengthMin} random ones");
        else if (secret is ['$', '{', .., '}'] or ['$', '(', .., ')']
            || secret.StartsWith("file:", StringComparison.Ordinal)
            || secret.StartsWith("env:", StringComparison.Ordinal))
            report.Warn($"{key} looks like a reference, and nothing resolves it: the text itself is the secret, and can be guessed");
    }
}
