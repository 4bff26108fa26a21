using System.Buffers;

namespace ReplicatedState.Pages;

/// <summary>Collects the items of a query that returns a sequence, and splits them into pages. Not safe for concurrent use.</summary>
/// <remarks>
/// Write an item in any number of pieces, as to any <see cref="IBufferWriter{T}"/>, then call <see cref="EndItem"/>. An item is never split
/// between two pages.
/// </remarks>
public sealed class PageWriter : IBufferWriter<byte>, IDisposable
{
    private readonly ArrayBufferWriter<byte> _item = new();
    private readonly Queue<ResultPage> _pages = new();
    private readonly PageLimits _limits;
    private readonly Action<int>? _onPage;
    private ResultPage? _open;
    private long _bytes;

    /// <summary>Creates a writer without items.</summary>
    /// <param name="limits">The size limits.</param>
    /// <param name="onPage">
    /// Called with the memory size of each page except the last, in bytes, before the page is kept. It throws if there is no room for the
    /// page.
    /// </param>
    public PageWriter(PageLimits limits, Action<int>? onPage = null)
    {
        _limits = limits;
        _onPage = onPage;
    }

    /// <inheritdoc/>
    public void Advance(int count) => _item.Advance(count);

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0) => _item.GetMemory(sizeHint);

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0) => _item.GetSpan(sizeHint);

    /// <summary>Ends an item: everything written since the last call.</summary>
    /// <exception cref="ResultTooLargeException">The item, or the whole result, exceeds the limits.</exception>
    public void EndItem()
    {
        ReadOnlySpan<byte> item = _item.WrittenSpan;
        if (item.Length > _limits.ItemBytesMax)
            throw new ResultTooLargeException(
                $"An item of the result has {item.Length} bytes; "
                + $"a reply carries at most {_limits.ItemBytesMax} (transport.max_message_size, or the client's MaxMessageSize).");
        _bytes += item.Length;
        if (_bytes > _limits.ResultBytesMax)
            throw new ResultTooLargeException(
                $"The result of the query had reached {_bytes} bytes; a node keeps at most {_limits.ResultBytesMax} bytes of one result.");
        if (_open is { } full && full.Length + item.Length > _limits.PageBytes)
        {
            _onPage?.Invoke(full.Size);
            _pages.Enqueue(full.Close());
            _open = null;
        }

        _open ??= new ResultPage(item.Length);
        _open.Add(item);
        _item.ResetWrittenCount();
    }

    /// <summary>Returns the pages in order, at least one. The caller owns them; don't use the writer afterwards.</summary>
    public Queue<ResultPage> TakePages()
    {
        var pages = new Queue<ResultPage>(_pages);
        pages.Enqueue((_open ?? new ResultPage(0)).Close());
        _pages.Clear();
        _open = null;
        return pages;
    }

    /// <summary>Releases the pages that were not taken.</summary>
    public void Dispose()
    {
        while (_pages.TryDequeue(out ResultPage? page))
            page.Dispose();
        _open?.Dispose();
        _open = null;
    }
}
