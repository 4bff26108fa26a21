namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Collects all mistakes in the configuration, not only the first.</summary>
internal sealed class ConfigurationReport
{
    private readonly List<string> _problems = [];
    private readonly List<string> _warnings = [];
    private readonly Dictionary<string, Func<string?>> _origins = [];

    /// <summary>The mistakes that keep the node from starting.</summary>
    public IReadOnlyList<string> Problems => _problems;

    /// <summary>Warnings for the operator, logged once at the start.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>Notes where a key was just read. That counts while it has this value: the application's code may set another.</summary>
    public void NoteOrigin(ConsensusKey key, ConsensusOptions options, string origin)
    {
        string read = key.Show(options);
        _origins[key.Path] = () => key.Show(options) == read ? origin : null;
    }

    /// <summary>Adds a mistake. If the sentence begins with a key and a colon, it gets the origin of that key's value.</summary>
    public void Refuse(string sentence) =>
        _problems.Add(_origins.GetValueOrDefault(sentence.Split(':')[0])?.Invoke() is { } origin ? $"{sentence} (in {origin})" : sentence);

    public void Warn(string sentence) => _warnings.Add(sentence);

    /// <exception cref="InvalidConfigurationException">There are problems; the message lists all of them.</exception>
    public void ThrowIfRefused()
    {
        if (_problems.Count == 1)
            throw new InvalidConfigurationException(_problems[0]);
        if (_problems.Count > 1)
            throw new InvalidConfigurationException(
                $"{_problems.Count} mistakes in the "
                + $"configuration:{string.Concat(_problems.Select(problem => $"{Environment.NewLine}- {problem}"))}");
    }
}
