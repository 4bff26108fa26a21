namespace ReplicatedState.Runtime.Groups;

/// <summary>The time that a machine has needed for an entry lately. Owned by the shard.</summary>
internal sealed class ApplyCost
{
    /// <summary>The average covers about so many entries. A single pause then has little weight, and is soon forgotten.</summary>
    private const int EntriesMax = 256;

    private int _entries;

    /// <summary>The moving average; 0 before the first entry.</summary>
    public double EntryUs { get; private set; }

    /// <summary>Records that some entries were applied.</summary>
    public void Count(int entries, long elapsedUs)
    {
        if (entries == 0)
            return;
        _entries = Math.Min(EntriesMax, _entries + entries);
        EntryUs += (elapsedUs - (entries * EntryUs)) / Math.Max(_entries, entries);
    }
}
