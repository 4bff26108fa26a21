namespace ReplicatedState.Runtime.Cursors;

/// <summary>Counts the memory that the pages of one result take of the node's total. One thread at a time.</summary>
internal sealed class PageAccount(PageMemory memory) : IDisposable
{
    private long _bytes;

    /// <summary>Reserves a number of bytes.</summary>
    /// <exception cref="OverloadedException">The node's pages have taken too much memory already.</exception>
    public void Take(int bytes)
    {
        memory.Take(bytes, _bytes);
        _bytes += bytes;
    }

    /// <summary>Returns some of the reserved bytes.</summary>
    public void Give(int bytes)
    {
        memory.Give(bytes);
        _bytes -= bytes;
    }

    /// <summary>Returns the bytes that are still reserved.</summary>
    public void Dispose()
    {
        memory.Give(_bytes);
        _bytes = 0;
    }
}
