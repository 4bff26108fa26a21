namespace ReplicatedState.Runtime.Storage;

/// <summary>The positions of a few consecutive entries.</summary>
/// <remarks>
/// The entries of one write lie one behind the other, and share segment, batch and term. Such a run is stored once, so that each further
/// entry takes four bytes.
/// </remarks>
internal sealed class EntryPlaceBlock
{
    public const int Capacity = 256;
    private readonly List<Run> _runs = [];

    /// <summary>The sum of the sizes before each entry. It may overflow, because only differences within a run are used.</summary>
    private readonly uint[] _before = new uint[Capacity + 1];

    private int _count;

    public EntryPlace this[int at]
    {
        get
        {
            Run run = _runs[RunOf(at)];
            return new EntryPlace(run.Segment, run.Offset + Bytes(run.First, at), (int)Bytes(at, at + 1), run.Batch, run.Term);
        }
    }

    public void Add(in EntryPlace place)
    {
        PutBehind(_runs.Count - 1, _count, place);
        _before[_count + 1] = _before[_count] + (uint)place.SizeBytes;
        _count++;
    }

    public void Replace(int at, in EntryPlace place)
    {
        int run = RunOf(at);
        if (at + 1 < EndOf(run))
            _runs.Insert(run + 1, Run.From(at + 1, this[at + 1]));
        if (_runs[run].First == at)
            _runs.RemoveAt(run--);
        PutBehind(run, at, place);
        uint growth = (uint)place.SizeBytes - Bytes(at, at + 1);
        for (int later = at + 1; growth != 0 && later <= _count; later++)
            _before[later] += growth;
    }

    public void RemoveLast()
    {
        if (_runs[^1].First == --_count)
            _runs.RemoveAt(_runs.Count - 1);
    }

    /// <summary>Where the first position in a segment is, from an index on; −1 if there is none.</summary>
    public int IndexIn(JournalSegment? segment, int from)
    {
        for (int run = 0; run < _runs.Count; run++)
        {
            if (EndOf(run) > from && ReferenceEquals(_runs[run].Segment, segment))
                return Math.Max(from, _runs[run].First);
        }

        return -1;
    }

    /// <summary>Lets an entry continue the run that ends before it, or begin the next one.</summary>
    private void PutBehind(int run, int at, in EntryPlace place)
    {
        if (run < 0 || !_runs[run].IsContinuedBy(place, Bytes(_runs[run].First, at)))
            _runs.Insert(run + 1, Run.From(at, place));
    }

    private uint Bytes(int from, int to) => _before[to] - _before[from];

    private int EndOf(int run) => run + 1 < _runs.Count ? _runs[run + 1].First : _count;

    private int RunOf(int at)
    {
        (int low, int high) = (0, _runs.Count - 1);
        while (low < high)
        {
            int middle = (low + high + 1) / 2;
            (low, high) = _runs[middle].First <= at ? (middle, high) : (low, middle - 1);
        }

        return low;
    }

    private readonly record struct Run(JournalSegment? Segment, long Offset, ulong Term, uint Batch, int First)
    {
        public static Run From(int first, in EntryPlace place) => new(place.Segment, place.Offset, place.Term, place.Batch, first);

        public bool IsContinuedBy(in EntryPlace place, long bytes) =>
            ReferenceEquals(place.Segment, Segment)
            && (place.Offset, place.Batch, place.Term) == (Offset + bytes, Batch, Term)
            && bytes + place.SizeBytes <= uint.MaxValue;
    }
}
