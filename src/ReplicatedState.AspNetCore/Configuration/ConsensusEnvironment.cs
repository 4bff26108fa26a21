using System.Collections;
using Microsoft.Extensions.Configuration;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>
/// Reads the environment variables <c>CONSENSUS_…</c>: a few short names, and every other key with <c>__</c> between its sections, such as
/// <c>CONSENSUS_RAFT__HEARTBEAT_INTERVAL</c>.
/// </summary>
internal sealed class ConsensusEnvironment(IDictionary variables) : IConfigurationSource
{
    /// <summary>The short names and their keys.</summary>
    public static IReadOnlyDictionary<string, string> ShortNames { get; } = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase)
    {
        ["NODE_ID"] = "node_id",
        ["CLUSTER_ID"] = "cluster_id",
        ["BIND_ADDR"] = "bind_addr",
        ["BIND_PORT"] = "bind_port",
        ["STORAGE_PATH"] = "storage:path",
        ["TRANSPORT_TYPE"] = "transport:type",
        ["DISCOVERY_TYPE"] = "discovery:type",
        ["ENABLE_TLS"] = "security:enable_tls",
        ["ENABLE_METRICS"] = "observability:metrics:enabled",
        ["ENCRYPTION_KEY"] = "security:encryption_key",
    };

    /// <inheritdoc/>
    public IConfigurationProvider Build(IConfigurationBuilder builder) => new ConsensusEnvironmentProvider(variables);
}

/// <summary>Provides the values of <see cref="ConsensusEnvironment"/>.</summary>
internal sealed class ConsensusEnvironmentProvider(IDictionary variables) : ConfigurationProvider
{
    private const string Prefix = "CONSENSUS_";

    /// <inheritdoc/>
    public override void Load()
    {
        Data = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        // The table's own order differs from start to start, and the last variable of a key counts.
        foreach (DictionaryEntry variable in variables.Keys.Cast<string>()
            .Select(name => new DictionaryEntry(name, variables[name]))
            .OrderBy(static variable => variable.Value is not (null or ""))
            .ThenBy(static variable => !((string)variable.Key).Contains("__", StringComparison.Ordinal))
            .ThenBy(static variable => (string)variable.Key, StringComparer.Ordinal))
        {
            string name = (string)variable.Key;
            // Two underscores after the prefix are the ordinary form of the section "consensus", which the host reads itself.
            if (!name.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase)
                || name.StartsWith(Prefix + '_', StringComparison.OrdinalIgnoreCase))
                continue;
            if (IsServiceLink(name, (string?)variable.Value) || name.Equals(ConsensusFiles.Variable, StringComparison.OrdinalIgnoreCase))
                continue;
            string rest = name[Prefix.Length..];
            string key = ConsensusEnvironment.ShortNames.TryGetValue(rest, out string? path)
                ? path
                : rest.Replace("__", ConfigurationPath.KeyDelimiter, StringComparison.Ordinal);
            Data[ConfigurationPath.Combine("consensus", key)] = (string?)variable.Value;
        }
    }

    /// <summary>
    /// Whether Kubernetes created the variable. For a service named "consensus", it sets CONSENSUS_SERVICE_HOST, CONSENSUS_PORT_7000_TCP
    /// and similar variables in every pod; for "consensus-api", it sets CONSENSUS_API_PORT and others.
    /// </summary>
    private bool IsServiceLink(string name, string? value)
    {
        for (int end = name.IndexOf('_', StringComparison.Ordinal); end > 0; end = name.IndexOf('_', end + 1))
        {
            string rest = name[end..].ToUpperInvariant();
            if ((rest.StartsWith("_SERVICE_", StringComparison.Ordinal)
                || rest.StartsWith("_PORT_", StringComparison.Ordinal)
                || (rest == "_PORT" && value?.Contains("://", StringComparison.Ordinal) != false))
                && (end < Prefix.Length || variables.Contains(name[..end] + "_SERVICE_HOST")))
                return true;
        }

        return false;
    }
}
