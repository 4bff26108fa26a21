using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Storage;

/// <summary>The terms of a log's entries, kept as the first position of each term. The owner checks the log's bounds.</summary>
internal sealed class TermRuns(LogPosition logBase)
{
    private readonly List<LogPosition> _starts = [logBase];

    /// <summary>Finds the terms of a stored log. They never decrease, so each takes a binary search.</summary>
    public static TermRuns Read(ILogStore store, GroupId group, StoredGroup stored)
    {
        var runs = new TermRuns(stored.Base);
        for (ulong index = stored.Base.Index + 1; index <= stored.LastIndex; index++)
        {
            ulong term = store.TermAt(group, index);
            runs.Append(new LogPosition(index, term));
            for (ulong high = stored.LastIndex; index < high;)
            {
                ulong middle = high - ((high - index) / 2);
                if (store.TermAt(group, middle) == term)
                    index = middle;
                else
                    high = middle - 1;
            }
        }

        return runs;
    }

    public ulong TermAt(ulong index) => _starts[RunOf(index)].Term;

    public void Append(LogPosition entry)
    {
        if (entry.Term != _starts[^1].Term)
            _starts.Add(entry);
    }

    public void Truncate(ulong from)
    {
        int kept = RunOf(from - 1) + 1;
        _starts.RemoveRange(kept, _starts.Count - kept);
    }

    public void Compact(ulong newBase) => _starts.RemoveRange(0, RunOf(newBase));

    private int RunOf(ulong index)
    {
        int run = _starts.Count - 1;
        while (_starts[run].Index > index)
            run--;
        return run;
    }
}
