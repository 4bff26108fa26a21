namespace ReplicatedState.Serialization;

/// <summary>
/// Remembers a value that this thread has written, but that would be read as another one. A snapshot with it is always read back.
/// </summary>
/// <remarks>
/// The writer can't throw: results, events and migrations share it, and must come out as in earlier releases.
/// </remarks>
internal static class InexactValues
{
    [ThreadStatic]
    private static string? _last;

    public static void Note(string description) => _last = description;

    /// <summary>Describes the last such value since the previous call; null if there was none.</summary>
    public static string? Take()
    {
        string? last = _last;
        _last = null;
        return last;
    }
}
