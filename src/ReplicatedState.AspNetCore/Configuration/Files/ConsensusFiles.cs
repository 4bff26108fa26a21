using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.CommandLine;
using Microsoft.Extensions.Configuration.EnvironmentVariables;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>
/// Finds the node's configuration files: <c>consensus.yaml</c> in the content root, and the file that the operator names. Files come before
/// the environment and the command line, which take precedence over them.
/// </summary>
internal static class ConsensusFiles
{
    /// <summary>The environment variable that names a file.</summary>
    public const string Variable = "CONSENSUS_CONFIG";

    private const string Argument = "config";
    private static readonly string[] DefaultNames = ["consensus.yaml", "consensus.yml", "consensus.json"];
    private static readonly EnumerationOptions AnyCase = new() { MatchCasing = MatchCasing.CaseInsensitive };

    /// <summary>Adds a file after those that were added before.</summary>
    public static void Add(IList<IConfigurationSource> sources, ConsensusFileSource file) => sources.Insert(EndOfFiles(sources), file);

    /// <summary>Adds the file of the content root, before all others, and the one that the operator names, after all others.</summary>
    /// <param name="configuration">The application's configuration.</param>
    /// <param name="contentRoot">The directory of the application's files; null to ignore the file there.</param>
    /// <param name="named">The value of <see cref="Variable"/>.</param>
    /// <exception cref="InvalidConfigurationException">A file is invalid or missing, or the content root has two.</exception>
    public static void AddFound(IConfigurationBuilder configuration, string? contentRoot, string? named)
    {
        IList<IConfigurationSource> sources = configuration.Sources;
        string[] found = !Directory.Exists(contentRoot)
            ? []
            : [.. DefaultNames.SelectMany(name => Directory.GetFileSystemEntries(contentRoot, name, AnyCase)).Select(Path.GetFileName)!];
        if (found.Length > 1)
            throw new InvalidConfigurationException($"{contentRoot} has {string.Join(" and ", found)}: keep one of them.");
        if ((ArgumentOf(configuration) ?? named) is { Length: > 0 } file)
            Add(sources, ConsensusFileSource.Of(file, Directory.GetCurrentDirectory(), optional: false));
        if (found is not [var name])
            return;
        ConsensusFileSource ofRoot = ConsensusFileSource.Of(name, contentRoot!, optional: false);
        if (sources.Any(source => source is ConsensusFileSource other && other.Path == ofRoot.Path))
            return;
        int first = sources.TakeWhile(static source => source is not ConsensusFileSource).Count();
        sources.Insert(Math.Min(first, EndOfFiles(sources)), ofRoot);
    }

    /// <summary>The file that <c>--config</c> names, if the application passes its arguments on.</summary>
    private static string? ArgumentOf(IConfigurationBuilder configuration)
    {
        string? file = null;
        foreach (IConfigurationProvider provider in (configuration as IConfigurationRoot)?.Providers ?? [])
        {
            if (provider is CommandLineConfigurationProvider && provider.TryGet(Argument, out string? value))
                file = value;
        }

        return file;
    }

    /// <summary>
    /// The place before the environment variables of the application. Those with a prefix belong to the host, which reads them first.
    /// </summary>
    private static int EndOfFiles(IList<IConfigurationSource> sources) =>
        sources.TakeWhile(static source =>
            source is not (ConsensusEnvironment or EnvironmentVariablesConfigurationSource { Prefix: null or "" })).Count();
}
