namespace ReplicatedState.Events;

/// <summary>A queue that can be read by position, counted from its oldest item.</summary>
internal sealed class Ring<T>
    where T : struct
{
    private T[] _items = [];
    private int _first;

    public int Count { get; private set; }

    public ref T this[int at] => ref _items[(_first + at) & (_items.Length - 1)];

    public void Add(in T item)
    {
        if (Count == _items.Length)
            Grow();
        this[Count++] = item;
    }

    public T RemoveOldest()
    {
        T oldest = this[0];
        this[0] = default;
        _first = (_first + 1) & (_items.Length - 1);
        Count--;
        return oldest;
    }

    private void Grow()
    {
        var grown = new T[Math.Max(16, _items.Length * 2)];
        for (int i = 0; i < Count; i++)
            grown[i] = this[i];
        (_items, _first) = (grown, 0);
    }
}
