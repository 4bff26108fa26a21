namespace ReplicatedState.Transport;

/// <summary>The reasons that were logged for one lasting failure. It can alternate between several. Not safe for concurrent use.</summary>
internal sealed class RecentReasons
{
    private const int ReasonsMax = 16;
    private readonly HashSet<string> _reasons = new(StringComparer.Ordinal);

    /// <summary>Notes a reason, and returns whether it is new.</summary>
    public bool Add(string reason)
    {
        if (_reasons.Count > ReasonsMax)
            _reasons.Clear();
        return _reasons.Add(reason);
    }

    /// <summary>The failure has ended.</summary>
    public void Clear() => _reasons.Clear();
}
