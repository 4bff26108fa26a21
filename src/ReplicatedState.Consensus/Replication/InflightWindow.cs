namespace ReplicatedState.Consensus;

/// <summary>The unacknowledged Appends to one follower, oldest first, limited in number and in bytes.</summary>
internal sealed class InflightWindow(int messagesMax, int smallMessagesMax, long bytesMax)
{
    private const long SmallBytesMax = 1024 * 1024;
    private (ulong LastIndex, long Bytes)[] _ring = new (ulong, long)[4];
    private int _start;

    public int Count { get; private set; }

    public long Bytes { get; private set; }

    /// <summary>The limit from <see cref="RaftCore.LimitInflight"/>.</summary>
    public long ShareBytes { get; set; } = long.MaxValue;

    public bool IsFull =>
        (Count >= messagesMax && (Count >= smallMessagesMax || Bytes >= SmallBytesMax))
        || (bytesMax > 0 && Bytes >= bytesMax)
        || Bytes >= ShareBytes;

    public void Add(ulong lastIndex, long bytes)
    {
        Invariant.Holds(!IsFull, "no entries are sent while the in-flight window is full");
        if (Count == _ring.Length)
            Grow();
        _ring[(_start + Count) % _ring.Length] = (lastIndex, bytes);
        Count++;
        Bytes += bytes;
    }

    /// <summary>Removes every Append that ends at or below an acknowledged index.</summary>
    public void FreeThrough(ulong index)
    {
        while (Count > 0 && _ring[_start].LastIndex <= index)
        {
            Bytes -= _ring[_start].Bytes;
            _start = (_start + 1) % _ring.Length;
            Count--;
        }
    }

    public void Clear()
    {
        _start = 0;
        Count = 0;
        Bytes = 0;
    }

    private void Grow()
    {
        var larger = new (ulong, long)[_ring.Length * 2];
        for (int i = 0; i < Count; i++)
            larger[i] = _ring[(_start + i) % _ring.Length];
        _ring = larger;
        _start = 0;
    }
}
