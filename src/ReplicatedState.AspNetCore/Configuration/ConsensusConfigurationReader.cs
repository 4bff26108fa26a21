using Microsoft.Extensions.Configuration;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>
/// Binds the section <c>consensus</c> to <see cref="ConsensusOptions"/>. The framework's binder isn't enough: it doesn't know snake case or
/// <c>500ms</c>, reads <c>30</c> as thirty days, and ignores a misspelled key without a warning.
/// </summary>
internal static class ConsensusConfigurationReader
{
    private static readonly Dictionary<string, ConsensusKey> Keys = ConsensusKeys.All.ToDictionary(key => KeyName.NormalizePath(key.Path));
    private static readonly Dictionary<string, PlannedKey> Planned = PlannedKeys.All.ToDictionary(key => KeyName.NormalizePath(key.Path));
    public const string Section = "consensus";
    private static readonly string PeersPath = KeyName.Normalize("peers");

    /// <summary>Sets the configured options and reports mistakes. Returns false if nothing is configured.</summary>
    public static bool Read(IConfiguration configuration, ConsensusOptions into, ConfigurationReport report)
    {
        var effective = new Dictionary<string, ConfiguredValue>();

        // Only the last replacement counts, because a host adds the command line twice.
        var replaced = new Dictionary<string, (ConfiguredValue Earlier, ConfiguredValue Last)>();
        var peers = new PeerListReader(report);
        foreach (IReadOnlyList<ConfiguredValue> layer in ConfigurationLayers.Read(configuration))
        {
            var seen = new Dictionary<string, ConfiguredValue>();
            peers.Begin(layer.Where(static value => KeyName.Normalize(value.Segments[0]) == PeersPath));
            foreach (ConfiguredValue value in layer)
            {
                if (!seen.TryAdd(value.NormalizedPath, value) && seen[value.NormalizedPath].Text != value.Text)
                    report.Refuse(
                        $"'{value.WrittenPath}' is set twice in {value.Origin}, to '{SecretKeys.Show(seen[value.NormalizedPath])}' and "
                        + $"to '{SecretKeys.Show(value)}'");
                if (effective.TryGetValue(value.NormalizedPath, out ConfiguredValue? earlier))
                    replaced[value.NormalizedPath] = (earlier, value);
                if (KeyName.Normalize(value.Segments[0]) == PeersPath)
                    peers.Add(value);
                else
                    effective[value.NormalizedPath] = UserReader.WithKnownName(value, effective.Values);
            }
        }

        foreach ((ConfiguredValue earlier, ConfiguredValue last) in replaced.Values)
            WarnOfHidingVariable(earlier, last, report);
        peers.Finish(into);
        foreach (ConfiguredValue value in effective.Values)
            Apply(value, into, report);
        WarnOfOtherStores(effective.Keys, report);
        WarnOfOtherSections(configuration, report);
        WarnOfUnindentedKeys(configuration, report);
        WarnOfHiddenSecrets(configuration, effective, report);
        return effective.Count > 0 || into.Peers.Count > 0;
    }

    /// <summary>
    /// An image may set the variable that takes precedence, and its operator the other one. The command line loses if the application adds
    /// environment variables after it.
    /// </summary>
    private static void WarnOfHidingVariable(ConfiguredValue earlier, ConfiguredValue later, ConfigurationReport report)
    {
        string? hidden = earlier.Origin switch
        {
            ConfigurationLayers.HostVariables => "the variable Consensus__…",
            ConfigurationLayers.CommandLine => "the command line",
            _ => null,
        };
        if (hidden is not null && later.Origin == ConfigurationLayers.OwnVariables && earlier.Text != later.Text)
            report.Warn(
                $"'{earlier.WrittenPath}': {hidden} says '{SecretKeys.Show(earlier)}', and is ignored, "
                + $"because CONSENSUS_… says '{SecretKeys.Show(later)}'");
    }

    /// <summary>
    /// Warns about a section whose name is almost right. No component would read it, and the node would start without its settings.
    /// </summary>
    private static void WarnOfOtherSections(IConfiguration configuration, ConfigurationReport report)
    {
        foreach (IConfigurationSection section in configuration.GetChildren())
        {
            string name = KeyName.Normalize(section.Key);
            if (section.Key.StartsWith(Section + '_', StringComparison.OrdinalIgnoreCase))
                continue; // a variable such as CONSENSUS_RAFT__…, which is read
            bool isMisspelt = name != Section
                && section.GetChildren().Any()
                && (name == "replicatedstate" || NearestName.Of(section.Key, [Section]) is not null);
            if (isMisspelt || section.Key.StartsWith(Section + '.', StringComparison.OrdinalIgnoreCase))
                report.Warn($"'{section.Key}' isn't read: the node's section is called '{Section}', with its keys inside");
        }
    }

    /// <summary>Warns about keys of the node that stand beside its section in one of its own files.</summary>
    private static void WarnOfUnindentedKeys(IConfiguration configuration, ConfigurationReport report)
    {
        foreach (ConsensusFileProvider file in (configuration as IConfigurationRoot)?.Providers.OfType<ConsensusFileProvider>() ?? [])
        {
            foreach (string path in configuration.AsEnumerable().Select(static setting => setting.Key))
            {
                if (file.TryGet(path, out _) && Keys.TryGetValue(KeyName.NormalizePath(path.Replace(':', '.')), out ConsensusKey? key))
                    report.Warn($"{key.Path} stands outside of the section '{Section}', so the node ignores it (in {file.PlaceOf(path)})");
            }
        }
    }

    private static void WarnOfHiddenSecrets(
        IConfiguration configuration, Dictionary<string, ConfiguredValue> effective, ConfigurationReport report)
    {
        foreach (ConsensusFileProvider file in (configuration as IConfigurationRoot)?.Providers.OfType<ConsensusFileProvider>() ?? [])
        {
            foreach ((string key, string path) in file.HiddenByComments)
            {
                if (!effective.ContainsKey(key) && SecretKeys.IsSecret(key.Split('.')[^1]))
                    report.Warn($"{Keys[key].Path} isn't set, because '#' begins a comment: put it in quotes (in {file.PlaceOf(path)})");
            }
        }
    }

    private static void WarnOfOtherStores(IEnumerable<string> paths, ConfigurationReport report)
    {
        string[] ignored = [.. paths
            .Where(path => Planned.TryGetValue(path, out PlannedKey? key) && key.TunesOtherStore)
            .Select(path => Planned[path].Path)
            .Order(StringComparer.Ordinal)];
        if (ignored.Length > 0)
            report.Warn($"{string.Join(", ", ignored)}: zonetree has no such settings, so this has no effect");
    }

    private static void Apply(ConfiguredValue value, ConsensusOptions into, ConfigurationReport report)
    {
        if (UserReader.TryRead(value, into, report) || LabelReader.TryRead(value, into))
            return;
        if (Keys.TryGetValue(value.NormalizedPath, out ConsensusKey? key))
            Assign(key, value, into, report);
        else if (Planned.TryGetValue(value.NormalizedPath, out PlannedKey? planned))
            CheckPlanned(planned, value, report);
        else
            RefuseUnknown(value, report);
    }

    private static void Assign(ConsensusKey key, ConfiguredValue value, ConsensusOptions into, ConfigurationReport report)
    {
        try
        {
            key.Assign(into, value.Text);
            report.NoteOrigin(key, into, value.Origin);
        }
        catch (FormatException mistake) when (into.Peers.Count > 0 && key.Path.StartsWith("discovery.", StringComparison.Ordinal))
        {
            // Discovery never stops a node that knows its peers.
            report.Warn($"{key.Path}: {mistake.Message}; the default is used (in {value.Origin})");
        }
        catch (FormatException mistake)
        {
            report.Refuse($"{key.Path}: {mistake.Message} (in {value.Origin})");
        }
    }

    private static void CheckPlanned(PlannedKey key, ConfiguredValue value, ConfigurationReport report)
    {
        if (key.TunesOtherStore || IsAsBuilt(key, value.Text))
            return;
        if (key.Refusal is not null)
            report.Refuse($"{key.Path}: '{SecretKeys.Show(value)}' is not possible: {key.Refusal} (in {value.Origin})");
        else
            report.Warn($"{key.Path}: '{value.Text}' has no effect in this version (in {value.Origin})");
    }

    /// <summary>Whether the value describes what this version does anyway; <c>no</c> and <c>off</c> are <c>false</c>.</summary>
    private static bool IsAsBuilt(PlannedKey key, string text) =>
        key.AsBuilt is { } built
        && (text.Trim().Equals(built, StringComparison.OrdinalIgnoreCase)
            || (ConsensusKey.TryParseSwitch(built, out bool isOn)
                && ConsensusKey.TryParseSwitch(text, out bool isAsked)
                && isOn == isAsked));

    private static void RefuseUnknown(ConfiguredValue value, ConfigurationReport report)
    {
        string path = value.NormalizedPath;
        if (Keys.Keys.Concat(Planned.Keys).Any(key => key.StartsWith(path + '.', StringComparison.Ordinal)))
        {
            report.Refuse($"'{value.WrittenPath}' is a section with keys of its own, not a value (in {value.Origin})");
            return;
        }

        IEnumerable<string> known =
            ConsensusKeys.All.Select(key => key.Path).Concat(PlannedKeys.All.Select(key => key.Path)).Append("peers");
        string? nearest = SameSwitch(path, known) ?? SameNameElsewhere(value, known) ?? NearestName.Of(value.WrittenPath, known);
        string suggestion = nearest is null ? "see docs/configuration.md for the keys there are" : $"did you mean '{nearest}'?";
        if (nearest is not null && value.Origin == ConfigurationLayers.OwnVariables)
            suggestion += $" Its variable is CONSENSUS_{nearest.Replace(".", "__", StringComparison.Ordinal).ToUpperInvariant()}";
        report.Refuse($"there is no key '{value.WrittenPath}': {suggestion} (in {value.Origin})");
    }

    /// <summary>Finds a key that differs only by <c>enable</c> or <c>enabled</c>, which some switches have and others lack.</summary>
    private static string? SameSwitch(string path, IEnumerable<string> known)
    {
        return known.FirstOrDefault(key => Bare(KeyName.NormalizePath(key)) == Bare(path));

        static string Bare(string key) =>
            key.Replace("enabled", "", StringComparison.Ordinal).Replace("enable", "", StringComparison.Ordinal);
    }

    /// <summary>Finds a key that has the same name in another section.</summary>
    private static string? SameNameElsewhere(ConfiguredValue value, IEnumerable<string> known)
    {
        string name = KeyName.Normalize(value.Segments[^1]);
        string[] matches = [.. known.Where(path => KeyName.Normalize(path.Split('.')[^1]) == name)];
        return matches.Length == 1 ? matches[0] : null;
    }
}
