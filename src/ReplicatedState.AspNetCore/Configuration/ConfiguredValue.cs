namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>One value in the section <c>consensus</c>.</summary>
/// <param name="Segments">Its path below the section, as it was written.</param>
/// <param name="Text">The value.</param>
/// <param name="Origin">The file or other source of the value.</param>
internal sealed record ConfiguredValue(IReadOnlyList<string> Segments, string Text, string Origin)
{
    /// <summary>The path in the form that is compared with others.</summary>
    public string NormalizedPath { get; } = string.Join('.', Segments.Select(KeyName.Normalize));

    /// <summary>Whether the value comes from a variable or the command line, which set single keys.</summary>
    public bool IsOverride =>
        Origin is ConfigurationLayers.OwnVariables or ConfigurationLayers.HostVariables or ConfigurationLayers.CommandLine;

    /// <summary>The path as it was written, for messages.</summary>
    public string WrittenPath { get; } = string.Join('.', Segments);
}
