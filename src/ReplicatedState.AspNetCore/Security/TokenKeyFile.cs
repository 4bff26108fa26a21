using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Tokens;
using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>Reads the public keys for tokens. A file has several while the issuer changes its key.</summary>
internal static class TokenKeyFile
{
    /// <exception cref="InvalidConfigurationException">The file is missing or unusable.</exception>
    public static SecurityKey[] Read(string path, ILogger logger)
    {
        try
        {
            var keys = new List<SecurityKey>();
            string text = PemFile.ReadBlocks(path);
            for (ReadOnlySpan<char> rest = text; PemEncoding.TryFind(rest, out PemFields block);)
            {
                if (rest[block.Label].EndsWith(" KEY", StringComparison.Ordinal))
                    keys.Add(KeyOf(rest[block.Location]));
                rest = rest[block.Location.End..];
            }

            if (keys.Count == 0)
                throw new CryptographicException("it has no key");
            if (PemFile.CountBlocks(text, "KEY") + PemFile.CountBlocks(text, "CERTIFICATE") - keys.Count is > 0 and var ignored)
                PemWarning.Log(logger, "admin_api.jwt_key_file", path, ignored);
            return [.. keys];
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
