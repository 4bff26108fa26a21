namespace ReplicatedState.Runtime.Storage;

/// <summary>A list of positions that shrinks at both ends. It is kept in small blocks, so that a compaction frees its memory.</summary>
internal sealed class EntryPlaces
{
    private const int BlockLength = 256;
    private readonly List<EntryPlace[]> _blocks = [];
    private int _first;

    public int Count { get; private set; }

    public ref EntryPlace this[int at] => ref _blocks[(_first + at) / BlockLength][(_first + at) % BlockLength];

    public void Add(in EntryPlace place)
    {
        if (_first + Count == _blocks.Count * BlockLength)
            _blocks.Add(new EntryPlace[BlockLength]);
        this[Count++] = place;
    }

    public void RemoveLast() => this[--Count] = default;

    public void RemoveFirst(int count)
    {
        _blocks.RemoveRange(0, Math.DivRem(_first + count, BlockLength, out _first));
        Count -= count;
    }

    /// <summary>Where the first position in a segment is; −1 if there is none.</summary>
    public int IndexIn(JournalSegment? segment)
    {
        for (int at = 0; at < Count; at++)
        {
            if (ReferenceEquals(this[at].Segment, segment))
                return at;
        }

        return -1;
    }
}
