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
    public static string Show(ConfiguredValue value) => Names.Contains(KeyName.Normalize(value.Segments[^1])) ? "(secret)" : value.Text;
}
