using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.CommandLine;
using Microsoft.Extensions.Configuration.EnvironmentVariables;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>
/// Reads the configuration section provider by provider, in order of precedence. The merged view of <see cref="IConfiguration"/> isn't
/// enough: a key that is <c>NodeId</c> in a file and <c>node_id</c> in the environment would appear there twice, without showing which
/// value wins.
/// </summary>
internal static class ConfigurationLayers
{
    /// <summary>The origin of the variables <c>CONSENSUS_…</c>.</summary>
    public const string OwnVariables = "the environment";

    /// <summary>The origin of the variables <c>Consensus__…</c>, which the host reads.</summary>
    public const string HostVariables = "the host's environment variables";

    /// <summary>The origin of the options <c>--consensus:…</c>.</summary>
    public const string CommandLine = "CommandLine";

    /// <summary>The sections that may hold the keys.</summary>
    public static readonly string[] Roots = ["consensus", "extensions:consensus"];

    /// <summary>Returns the values of each source. Later lists take precedence over earlier ones.</summary>
    public static IReadOnlyList<IReadOnlyList<ConfiguredValue>> Read(IConfiguration configuration)
    {
        if (configuration is not IConfigurationRoot root)
            return [ListKeys.Join(ReadMerged(configuration))];
        var layers = new List<IReadOnlyList<ConfiguredValue>>();
        foreach (IConfigurationProvider provider in root.Providers)
        {
            var values = new List<ConfiguredValue>();
            string origin = DescribeOrigin(provider);
            foreach (string prefix in Roots)
                Collect(provider, prefix, [], origin, values);
            if (values.Count > 0)
                layers.Add(ListKeys.Join(values));
        }

        return layers;
    }

    private static void Collect(
        IConfigurationProvider provider, string path, string[] segments, string origin, List<ConfiguredValue> into)
    {
        // In environment variables and JSON, an empty value means "not set".
        if (provider.TryGet(path, out string? text) && !string.IsNullOrWhiteSpace(text) && segments.Length > 0)
            into.Add(new ConfiguredValue(segments, text, (provider as ConsensusFileProvider)?.PlaceOf(path) ?? origin));
        foreach (string child in provider.GetChildKeys([], path).Distinct(StringComparer.OrdinalIgnoreCase))
        {
            string childPath = ConfigurationPath.Combine(path, child);
            Collect(provider, childPath, Extend(segments, child, isLast: !provider.GetChildKeys([], childPath).Any()), origin, into);
        }
    }

    /// <summary>A key may be written with its sections, as the manual does. The dots in a caller's name are part of it.</summary>
    private static string[] Extend(string[] segments, string child, bool isLast)
    {
        string[] all = [.. segments, .. child.Split('.')];
        int first = Math.Max(2, segments.Length), end = isLast ? all.Length - 1 : all.Length;
        return end > first && KeyName.Normalize(all[1]) == "users"
            ? [.. all[..first], string.Join('.', all[first..end]), .. all[end..]]
            : all;
    }

    private static List<ConfiguredValue> ReadMerged(IConfiguration configuration)
    {
        var values = new List<ConfiguredValue>();
        foreach (string prefix in Roots)
        {
            foreach ((string path, string? text) in configuration.GetSection(prefix).AsEnumerable(makePathsRelative: true))
            {
                if (!string.IsNullOrWhiteSpace(text) && path.Length > 0)
                    values.Add(new ConfiguredValue(path.Split(ConfigurationPath.KeyDelimiter), text, "the configuration"));
            }
        }

        return values;
    }

    private static string DescribeOrigin(IConfigurationProvider provider) => provider switch
    {
        FileConfigurationProvider file => file.Source.Path ?? "a configuration file",
        ConsensusFileProvider file => file.PlaceOf(""),
        ConsensusEnvironmentProvider => OwnVariables,
        EnvironmentVariablesConfigurationProvider => HostVariables,
        CommandLineConfigurationProvider => CommandLine,
        _ => provider.ToString()?.Replace("ConfigurationProvider", "", StringComparison.Ordinal) ?? provider.GetType().Name,
    };
}
