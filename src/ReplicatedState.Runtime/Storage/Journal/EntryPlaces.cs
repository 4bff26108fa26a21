namespace ReplicatedState.Runtime.Storage;

/// <summary>A list of positions that shrinks at both ends. It is kept in small blocks, so that a compaction frees its memory.</summary>
internal sealed class EntryPlaces
{
    private const int BlockLength = EntryPlaceBlock.Capacity;
    private readonly List<EntryPlaceBlock> _blocks = [];
    private int _first;

    public int Count { get; private set; }

    public EntryPlace this[int at] => _blocks[(_first + at) / BlockLength][(_first + at) % BlockLength];

    public void Add(in EntryPlace place)
    {
        if (_first + Count == _blocks.Count * BlockLength)
            _blocks.Add(new EntryPlaceBlock());
        _blocks[(_first + Count++) / BlockLength].Add(place);
    }

    public void Replace(int at, in EntryPlace place) => _blocks[(_first + at) / BlockLength].Replace((_first + at) % BlockLength, place);

    public void RemoveLast() => _blocks[(_first + --Count) / BlockLength].RemoveLast();

    public void RemoveFirst(int count)
    {
        _blocks.RemoveRange(0, Math.DivRem(_first + count, BlockLength, out _first));
        Count -= count;
    }

    /// <summary>Where the first position in a segment is, from an index on; −1 if there is none.</summary>
    public int IndexIn(JournalSegment? segment, int from)
    {
        for ((int block, int start) = Math.DivRem(_first + from, BlockLength); block < _blocks.Count; block++, start = 0)
        {
            if (_blocks[block].IndexIn(segment, start) is >= 0 and var within)
                return (block * BlockLength) + within - _first;
        }

        return -1;
    }
}
