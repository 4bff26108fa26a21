namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>A value, a list or a map of a configuration file, with the line on which it begins.</summary>
/// <param name="Line">The line, counted from 1.</param>
internal abstract record SettingNode(int Line);

/// <summary>A single value.</summary>
/// <param name="Line">The line, counted from 1.</param>
/// <param name="Text">The text; null if the file leaves the value open (nothing, <c>~</c> or <c>null</c>).</param>
internal sealed record SettingText(int Line, string? Text) : SettingNode(Line)
{
    /// <summary>Whether YAML took a part of the value for a tag, or all of it for an anchor, so that the text lacks it.</summary>
    public bool IsMisread { get; init; }

    /// <summary>Whether the value is missing because YAML took what looks like a secret for a comment.</summary>
    public bool IsHiddenByComment { get; init; }

    /// <summary>Whether the value is missing because its key is a word without a colon inside <c>{ }</c>.</summary>
    public bool LacksColon { get; init; }
}

/// <summary>A list.</summary>
/// <param name="Line">The line, counted from 1.</param>
/// <param name="Items">The elements, in their order.</param>
internal sealed record SettingList(int Line, IReadOnlyList<SettingNode> Items) : SettingNode(Line);

/// <summary>Keys with their values.</summary>
/// <param name="Line">The line, counted from 1.</param>
/// <param name="Entries">The entries, in their order. A key may occur twice.</param>
/// <param name="Defaults">Entries of other maps (<c>&lt;&lt;: *name</c>), which count where this one has no entry of that key.</param>
internal sealed record SettingMap(int Line, IReadOnlyList<SettingEntry> Entries, IReadOnlyList<SettingEntry> Defaults) : SettingNode(Line);

/// <summary>An entry of a map.</summary>
/// <param name="Line">The line of the key, counted from 1.</param>
/// <param name="Key">The key, as it was written.</param>
/// <param name="Value">The value.</param>
internal sealed record SettingEntry(int Line, string Key, SettingNode Value);
