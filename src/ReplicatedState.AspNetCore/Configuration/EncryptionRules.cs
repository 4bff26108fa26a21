using ReplicatedState.Runtime.Encryption;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Checks the keys for encryption at rest, and reads the master keys that they name.</summary>
internal static class EncryptionRules
{
    public static void Validate(SecuritySection security, ConfigurationReport report)
    {
        if (security is { EnableEncryption: true, EncryptionKey: "" })
            report.Refuse("security.encryption_key is missing: make one with 'openssl rand -base64 32'");
        else if (security is { EnableEncryption: false, EncryptionKey.Length: > 0 })
            report.Refuse("security.encryption_key is set, and nothing would be encrypted: set security.enable_encryption");
    }

    /// <summary>Null if the key isn't set, or is refused.</summary>
    public static EncryptionKey? Read(string name, string source, string contentRoot, ConfigurationReport report)
    {
        try
        {
            return source.Length == 0 ? null : EncryptionKey.Read(source, contentRoot);
        }
        catch (FormatException error)
        {
            report.Refuse($"security.{name}: {error.Message}");
            return null;
        }
    }
}
