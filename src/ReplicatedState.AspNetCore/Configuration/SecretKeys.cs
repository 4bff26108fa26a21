namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>The keys whose values are secrets, which no message may repeat.</summary>
internal static class SecretKeys
{
    private static readonly string[] Names =
    [
        "apikey", "clustertoken", "acceptedtoken", "keypassword", "encryptionkey", "previousencryptionkey", "connectionstring",
        "token", "password",
    ];

    /// <summary>Returns a value for a message: its text, or a placeholder for a secret.</summary>
    public static string Show(ConfiguredValue value) => IsSecret(value.Segments[^1]) ? "(secret)" : value.Text;

    /// <summary>Whether the last part of a key names a secret.</summary>
    public static bool IsSecret(string name) => Names.Contains(KeyName.Normalize(name));
}
