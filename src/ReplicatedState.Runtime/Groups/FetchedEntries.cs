using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Persistence;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Older entries of a group that were fetched from the store, or are being fetched. Owned by the shard's thread.</summary>
internal sealed class FetchedEntries(GroupId group, Action<LogFetch> post)
{
    /// <summary>The apply loop and each lagging follower need one fetch at a time.</summary>
    private const int KeptMax = 8;

    private readonly List<LogFetch> _running = [];
    private readonly List<LogFetch> _kept = [];

    /// <summary>Whether an entry is here. If not, it is requested, with its successors up to an index.</summary>
    public bool Prefetch(ulong index, ulong through)
    {
        if (Holding(index) is not null)
            return true;
        foreach (LogFetch running in _running)
        {
            if (running.From == index)
                return false;
        }

        _running.Add(new LogFetch(group, index, through));
        post(_running[^1]);
        return false;
    }

    /// <summary>Takes a finished fetch. One that a truncation or a compaction has overtaken is dropped, with its failure.</summary>
    public void Take(LogFetch fetch, ulong firstIndex)
    {
        if (!_running.Remove(fetch) || fetch.From < firstIndex)
            return;
        fetch.Failure?.Throw();
        _kept.Add(fetch);
    }

    /// <summary>Reads as <see cref="ILogReader.Read"/> does, up to the end of one fetch. False if the first entry isn't here.</summary>
    public bool TryRead(ulong from, Span<Entry> into, long bytesMax, out int count)
    {
        count = 0;
        if (Holding(from) is not { } fetch)
            return false;
        foreach (ref readonly Entry entry in fetch.Entries.Span[(int)(from - fetch.From)..])
        {
            bytesMax -= entry.SizeBytes;
            if (count == into.Length || (bytesMax < 0 && count > 0))
                return true;
            into[count++] = entry;
        }

        fetch.IsUsedUp = true;
        return true;
    }

    /// <summary>Frees what is used up, compacted or beyond the limit. Called at the end of a turn, after all readers have run.</summary>
    public void Trim(ulong firstIndex, ulong applied, bool isTight)
    {
        // The apply worker reads many entries, but stops when its time is up, and then reads the rest again.
        LogFetch? unapplied = Holding(applied + 1);
        for (int i = _kept.Count - 1, room = isTight ? 1 : KeptMax; i >= 0; i--)
        {
            if (_kept[i].From < firstIndex || (_kept[i] != unapplied && (_kept[i].IsUsedUp || --room < 0)))
                _kept.RemoveAt(i);
        }
    }

    /// <summary>Frees the entries that are here. A reader that still wants them fetches them again.</summary>
    public void DropKept() => _kept.Clear();

    /// <summary>Forgets everything, because the log may hold other entries at these indexes from here on.</summary>
    public void Clear()
    {
        _running.Clear();
        _kept.Clear();
    }

    private LogFetch? Holding(ulong index)
    {
        foreach (LogFetch fetch in _kept)
        {
            if (index >= fetch.From && index - fetch.From < (ulong)fetch.Entries.Length)
                return fetch;
        }

        return null;
    }
}
