using System.Text.Json;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>Validates tokens (JWT) by the keys of their issuer, or by those in a file.</summary>
internal sealed partial class TokenValidator
{
    private const string Refusal = "This node knows the credential neither as an API key nor as a token:";
    private readonly JsonWebTokenHandler _handler = new() { MapInboundClaims = false };
    private readonly TokenValidationParameters _parameters;
    private readonly TokenIssuer? _issuer;
    private readonly ReloadedFiles<SecurityKey[]>? _fileKeys;
    private readonly AcceptedTokens _accepted = new();
    private readonly string _roleClaim;
    private readonly ILogger _logger;
    private string? _issuerProblem;
    private string? _staleProblem;

    /// <exception cref="InvalidConfigurationException">The key file is missing or unusable.</exception>
    public TokenValidator(AdminApiSection section, ILogger logger)
    {
        (_roleClaim, _logger) = (section.JwtRoleClaim, logger);
        _issuer = section.JwtAuthority.Length > 0 ? new TokenIssuer(section.JwtAuthority) : null;
        _parameters = new TokenValidationParameters
        {
            ValidAudience = section.JwtAudience,
            ValidateIssuer = _issuer is not null,
            ConfigurationManager = _issuer?.Documents,
            RequireSignedTokens = true,
            RequireExpirationTime = true,
            ClockSkew = TimeSpan.FromMinutes(1),
        };
        if (_issuer is not null)
            return;
        string path = section.JwtKeyFile;
        _fileKeys = new ReloadedFiles<SecurityKey[]>(
            [path], () => TokenKeyFile.Read(path, logger), TimeProvider.System, problem => LogNotReloaded(logger, problem));
        _parameters.IssuerSigningKeyResolver = (_, _, _, _) => _fileKeys.Current;
    }

    /// <summary>Whether the keys come from an issuer.</summary>
    public bool HasIssuer => _issuer is not null;

    /// <summary>Why the node has no keys of the issuer; null if it has, or before the first failure.</summary>
    public string? Warning => _issuer is { HasDocument: false } && _issuerProblem is { } problem ? NoKeys(problem) : null;

    /// <summary>Returns the issuer's document, and has it read again if that is due; null if there is none yet.</summary>
    public async ValueTask<BaseConfiguration?> ReadKeysAsync()
    {
        (BaseConfiguration? document, string problem) = await _issuer!.FetchAsync().ConfigureAwait(false);
        if (document is null && Interlocked.Exchange(ref _issuerProblem, problem) != problem)
            LogNoKeys(_logger, problem);
        if (document is not null && _issuer.Problem is var stale && stale != _staleProblem
            && Interlocked.Exchange(ref _staleProblem, stale) != stale && stale is not null)
            LogNotReloaded(_logger, $"admin_api.jwt_authority can't be read: {stale}");
        return document;
    }

    /// <summary>Why this node can't judge a token at all; null if it can.</summary>
    public async ValueTask<string?> WhyUndecidedAsync(string token) =>
        _issuer is { HasDocument: false } && _handler.CanReadToken(token) && await ReadKeysAsync().ConfigureAwait(false) is null
            ? NoKeys(_issuerProblem)
            : null;

    /// <summary>Returns the subject and role of a token, or why it isn't accepted.</summary>
    /// <param name="token">The token.</param>
    /// <param name="hash">Its SHA-256.</param>
    public async ValueTask<(string? Subject, AccessRole Role, string Problem)> ValidateAsync(string token, byte[] hash)
    {
        BaseConfiguration? document = null;
        if (_issuer is not null && _handler.CanReadToken(token) && (document = await ReadKeysAsync().ConfigureAwait(false)) is null)
            return (null, AccessRole.None, NoKeys(_issuerProblem));

        // Taken before the check, so that a token is checked again if the keys change meanwhile.
        object? keys = (object?)document ?? _fileKeys?.Current;
        if (keys is not null && _accepted.Find(hash, keys) is { } known)
            return (known.Subject, known.Role, "");
        TokenValidationResult result = await _handler.ValidateTokenAsync(token, _parameters).ConfigureAwait(false);
        if (document is not null
            && result.Exception is SecurityTokenSignatureKeyNotFoundException
            && _handler.ReadJsonWebToken(token).Issuer == document.Issuer)
        {
            await _issuer!.WaitForRefreshAsync(document).ConfigureAwait(false);
            result = await _handler.ValidateTokenAsync(token, _parameters).ConfigureAwait(false);
        }

        if (!result.IsValid)
            return (null, AccessRole.None, $"{Refusal} {Explain(result.Exception)}");
        string? subject = result.ClaimsIdentity.FindFirst("sub")?.Value;
        if (string.IsNullOrEmpty(subject))
            return (null, AccessRole.None, "The token names no subject (sub).");
        AccessRole role = RolesOf(result).Select(CallerAuthentication.RoleNamed).DefaultIfEmpty(AccessRole.None).Max();
        if (keys is not null)
            _accepted.Add(hash, keys, result.SecurityToken.ValidTo, subject, role);
        return (subject, role, "");
    }

    /// <summary>A claim's name may contain dots. If there is no such claim, they separate nested ones.</summary>
    private IEnumerable<string> RolesOf(TokenValidationResult result)
    {
        string[] roles = [.. result.ClaimsIdentity.FindAll(_roleClaim).Select(static claim => claim.Value)];
        if (roles.Length > 0
            || _roleClaim.Split('.') is not [string outer, _, ..] path
            || !((JsonWebToken)result.SecurityToken).TryGetPayloadValue(outer, out JsonElement value))
            return roles;
        return Below(value, path[1..]) switch
        {
            { ValueKind: JsonValueKind.Array } all => all.EnumerateArray().Select(static role => role.ToString()),
            { } one => [one.ToString()],
            null => [],
        };
    }

    /// <summary>A nested name may contain dots too, such as that of a client in <c>resource_access.bank.api.roles</c>.</summary>
    private static JsonElement? Below(JsonElement value, string[] path)
    {
        for (int taken = 1; taken <= path.Length && value.ValueKind == JsonValueKind.Object; taken++)
        {
            if (value.TryGetProperty(string.Join('.', path[..taken]), out JsonElement inner) && Below(inner, path[taken..]) is { } found)
                return found;
        }

        return path.Length == 0 ? value : null;
    }

    private static string NoKeys(string? cause) => $"This node can't read the keys for tokens from admin_api.jwt_authority: {cause}";

    private static string Explain(Exception error) => error switch
    {
        SecurityTokenExpiredException expired => $"it expired at {expired.Expires:u}.",
        SecurityTokenInvalidAudienceException => "it was issued for another audience (admin_api.jwt_audience).",
        SecurityTokenInvalidIssuerException => "it comes from another issuer (admin_api.jwt_authority).",
        SecurityTokenSignatureKeyNotFoundException or SecurityTokenInvalidSignatureException => "its signature is by another key.",
        SecurityTokenMalformedException or ArgumentException { InnerException: FormatException or JsonException } => "it is no token.",
        SecurityTokenNotYetValidException early => $"it is valid from {early.NotBefore:u} on.",
        _ => $"it isn't valid ({error.GetType().Name}).",
    };

    [LoggerMessage(146, LogLevel.Warning, "The node refuses all tokens until it has read the keys of admin_api.jwt_authority: {Problem}")]
    private static partial void LogNoKeys(ILogger logger, string problem);

    [LoggerMessage(145, LogLevel.Warning, "The node keeps the keys for tokens from before: {Problem}")]
    private static partial void LogNotReloaded(ILogger logger, string problem);
}
