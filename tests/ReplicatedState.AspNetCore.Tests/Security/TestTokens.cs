using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace ReplicatedState.AspNetCore.Tests.Security;

/// <summary>Tokens of the subject "ada", and an issuer that serves their key.</summary>
internal static class TestTokens
{
    public static string Token(RSA key, string issuer, string audience, object? role, string claim = "role")
    {
        var claims = new Dictionary<string, object> { ["sub"] = "ada" };
        if (role is not null)
            claims[claim] = role;
        return new JsonWebTokenHandler().CreateToken(new SecurityTokenDescriptor
        {
            Issuer = issuer,
            Audience = audience,
            Expires = DateTime.UtcNow.AddMinutes(5),
            Claims = claims,
            SigningCredentials = new SigningCredentials(new RsaSecurityKey(key) { KeyId = IdOf(key) }, SecurityAlgorithms.RsaSha256),
        });
    }

    public static async Task<WebApplication> IssuerAsync(string address, RSA key, Func<HttpRequest, bool>? answers = null)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(address);
        WebApplication issuer = builder.Build();
        issuer.Use((context, next) => answers?.Invoke(context.Request) == false
            ? Results.StatusCode(StatusCodes.Status503ServiceUnavailable).ExecuteAsync(context)
            : next(context));
        RSAParameters known = key.ExportParameters(includePrivateParameters: false);
        issuer.MapGet("/.well-known/openid-configuration", () => Results.Text(
            $$"""{ "issuer": "{{address}}", "jwks_uri": "{{address}}/keys" }""", "application/json"));
        issuer.MapGet("/keys", () => Results.Text(
            $$"""
            { "keys": [{ "kty": "RSA", "kid": "{{IdOf(key)}}",
              "n": "{{Base64UrlEncoder.Encode(known.Modulus)}}", "e": "{{Base64UrlEncoder.Encode(known.Exponent)}}" }] }
            """,
            "application/json"));
        await issuer.StartAsync();
        return issuer;
    }

    private static string IdOf(RSA key) => Convert.ToHexString(SHA256.HashData(key.ExportRSAPublicKey()))[..8];
}
