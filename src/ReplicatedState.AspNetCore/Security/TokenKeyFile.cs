using System.Security.Cryptography;
using Microsoft.IdentityModel.Tokens;
using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>Reads the public keys for tokens. A file has several while the issuer changes its key.</summary>
internal static class TokenKeyFile
{
    /// <exception cref="InvalidConfigurationException">The file is missing or unusable.</exception>
    public static SecurityKey[] Read(string path)
    {
        try
        {
            var keys = new List<SecurityKey>();
            for (ReadOnlySpan<char> rest = PemFile.Read(path); PemEncoding.TryFind(rest, out PemFields block);)
            {
                if (rest[block.Label].EndsWith(" KEY", StringComparison.Ordinal))
                    keys.Add(KeyOf(rest[block.Location]));
                rest = rest[block.Location.End..];
            }

            return keys.Count > 0 ? [.. keys] : throw new CryptographicException("it has no key");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new InvalidConfigurationException(
                $"{path} (admin_api.jwt_key_file) can't be used: {e.Message.TrimEnd('.')}. It must be a public key in PEM, RSA or ECDSA.",
                e);
        }
    }

    private static SecurityKey KeyOf(ReadOnlySpan<char> pem)
    {
        try
        {
            var rsa = RSA.Create();
            rsa.ImportFromPem(pem);
            return new RsaSecurityKey(rsa);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            var curve = ECDsa.Create();
            curve.ImportFromPem(pem);
            return new ECDsaSecurityKey(curve);
        }
    }
}
