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
            report.Refuse(
                "security.encryption_key is set, and nothing would be encrypted: set security.enable_encryption. "
                + "A node whose data is encrypted needs both");
    }

    /// <summary>Refuses a change on an encrypted node after which it might not start.</summary>
    /// <exception cref="InvalidConfigurationException">The key was removed, or its file was overwritten.</exception>
    public static void RefuseChange(NodeConfiguration running, NodeConfiguration changed)
    {
        if (changed.Keys.Current is not { } key)
            throw new InvalidConfigurationException(
                "security.enable_encryption can't be turned off, and the next start needs the key: see docs/encryption.md");

        // Whoever overwrote the file by mistake puts the old key back, which must still open the data then.
        EncryptionKey? inUse = running.Keys.Current;
        bool isOverwritten = changed.Options.Security.EncryptionKey == running.Options.Security.EncryptionKey && key.Id != inUse?.Id;
        if (isOverwritten && changed.Keys.Previous?.Id != inUse?.Id)
            throw new InvalidConfigurationException(
                $"security.encryption_key: its file holds the key {key}, and the next start needs {inUse}: "
                + "put that back, or set it as security.previous_encryption_key");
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
