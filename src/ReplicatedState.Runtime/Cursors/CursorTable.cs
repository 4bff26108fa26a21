using ReplicatedState.Pages;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Runtime.Cursors;

/// <summary>The query results of a node that clients fetch page by page. Safe for concurrent use.</summary>
/// <remarks>
/// Shards take no part in this: after the query, a result no longer depends on its group.
/// <para>
/// A client that asks for a page has received the previous one, which is released. It may ask for the same page again, in case the reply
/// was lost. Page 0 is the reply to the query itself; asking for it means that the client wants no more pages.
/// </para>
/// </remarks>
/// <param name="clock">The clock that tells when a result expires.</param>
/// <param name="drawId">Returns a random id.</param>
/// <param name="replyBytesMax">The largest reply, in bytes.</param>
/// <param name="totalBytesMax">The most memory that all pages take, in bytes.</param>
/// <param name="cursorsMax">The most results that are kept at once.</param>
internal sealed class CursorTable(
    IClock clock,
    Func<ulong> drawId,
    int replyBytesMax,
    long totalBytesMax = CursorLimits.TotalBytesMax,
    int cursorsMax = CursorLimits.CursorsMax)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<ulong, Cursor> _cursors = [];

    /// <summary>The memory that the pages take.</summary>
    public PageMemory Memory { get; } = new(totalBytesMax);

    /// <summary>The limits for pages and results.</summary>
    public PageLimits Limits { get; } = new(
        Math.Min(CursorLimits.PageBytes, replyBytesMax), replyBytesMax - ResultPageOverhead, CursorLimits.ResultBytesMax);

    private const int ResultPageOverhead = 8;

    /// <summary>The limits for a caller whose connection carries replies of at most this many bytes.</summary>
    public PageLimits LimitsFor(int replySizeMax) => Limits with
    {
        PageBytes = Math.Min(Limits.PageBytes, replySizeMax),
        ItemBytesMax = Math.Min(Limits.ItemBytesMax, replySizeMax - ResultPageOverhead),
    };

    /// <summary>The number of results that are kept.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
                return _cursors.Count;
        }
    }

    /// <summary>
    /// Keeps the remaining pages of a result for its client. Returns false, and releases the result, where the table is full.
    /// </summary>
    public bool TryOpen(PagedResult result, uint group, uint epoch, ulong index, out ulong id)
    {
        long now = clock.MonotonicMs;
        if (Count >= cursorsMax)
            Expire(now);
        lock (_gate)
        {
            if (_cursors.Count < cursorsMax)
            {
                do
                    id = drawId();
                while (id == 0 || _cursors.ContainsKey(id));
                _cursors.Add(id, new Cursor(id, result, group, epoch, index) { UsedAtMs = now });
                return true;
            }
        }

        result.Dispose();
        id = 0;
        return false;
    }

    /// <summary>Completes a request for a page before it returns.</summary>
    public void Answer(NodeRequest request)
    {
        request.ReleasePayload();
        Cursor? cursor;
        lock (_gate)
            cursor = _cursors.GetValueOrDefault(request.Cursor);
        if (cursor is null)
            request.Complete(Gone());
        else
            Answer(request, cursor);
    }

    /// <summary>Releases the results whose clients haven't asked for a page for <see cref="CursorLimits.TimeToLiveMs"/>.</summary>
    public void Expire(long nowMs)
    {
        List<Cursor>? late = null;
        lock (_gate)
        {
            foreach (Cursor cursor in _cursors.Values)
            {
                if (nowMs - cursor.UsedAtMs >= CursorLimits.TimeToLiveMs)
                    (late ??= []).Add(cursor);
            }
        }

        if (late is null)
            return;
        foreach (Cursor cursor in late)
        {
            lock (cursor)
            {
                if (nowMs - cursor.UsedAtMs >= CursorLimits.TimeToLiveMs)
                    Close(cursor);
            }
        }
    }

    private void Answer(NodeRequest request, Cursor cursor)
    {
        // The reply refers to the memory of the page, so the page must not be released before the reply is complete.
        lock (cursor)
        {
            long now = clock.MonotonicMs;
            PagedResult result = cursor.Result;
            if (cursor.IsClosed || now - cursor.UsedAtMs >= CursorLimits.TimeToLiveMs)
            {
                Close(cursor);
                request.Complete(Gone());
            }
            else if (request.Page == 0)
            {
                Close(cursor);
                request.Complete(new NodeReply { Index = cursor.Index, Group = cursor.Group, Epoch = cursor.Epoch });
            }
            else if (result.Flaw() is { } flaw)
            {
                Close(cursor);
                request.Complete(
                    new NodeReply { Status = ReplyStatus.MachineHalted, Message = flaw, Group = cursor.Group, Epoch = cursor.Epoch });
            }
            else if (request.Page == result.Number || (request.Page == result.Number + 1 && result.HasMore))
            {
                cursor.UsedAtMs = now;
                if (request.Page > result.Number)
                    result.Advance();
                request.Complete(new NodeReply
                {
                    Body = result.Current,
                    Index = cursor.Index,
                    Group = cursor.Group,
                    Epoch = cursor.Epoch,
                    Cursor = result.HasMore ? cursor.Id : 0
                });
            }
            else
            {
                request.Complete(new NodeReply
                {
                    Status = ReplyStatus.PageUnavailable,
                    Message = $"Page {request.Page} of the result can't be had: the last one asked for was {result.Number}, "
                        + $"and {(result.HasMore ? "only that and the next can be" : "there are no more")}.",
                    Group = cursor.Group,
                    Epoch = cursor.Epoch,
                });
            }
        }
    }

    /// <summary>The caller holds the cursor's lock.</summary>
    private void Close(Cursor cursor)
    {
        if (cursor.IsClosed)
            return;
        cursor.IsClosed = true;
        cursor.Result.Dispose();
        lock (_gate)
            _cursors.Remove(cursor.Id);
    }

    private static NodeReply Gone() => new()
    {
        Status = ReplyStatus.PageUnavailable,
        Message = "This node keeps no such result: it has been fetched or closed, "
            + $"it wasn't asked for in {CursorLimits.TimeToLiveMs / 1000} s, or the node has been restarted.",
    };
}
