using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

// Queries that only wait for the machine.
internal sealed partial class PendingReads
{
    private readonly CallerPatience _patience = new();

    /// <summary>True if a batch can be answered now.</summary>
    public bool HasReady(ulong applied) => HasReady(applied, static _ => true);

    /// <summary>True if a batch that needs the apply worker can be answered now.</summary>
    public bool HasReadyForWorker(ulong applied) => HasReady(applied, static batch => batch.NeedsWorker);

    /// <summary>True if a batch that runs the machine's code can be answered now.</summary>
    public bool HasReadyQueries(ulong applied) => HasReady(applied, static batch => batch.RunsQueries);

    /// <summary>Takes a batch that can be answered now. The caller answers its queries and gives it to <see cref="PutBack"/>.</summary>
    public ReadBatch? TakeReady(ulong applied)
    {
        for (int i = 0; i < _asked.Count; i++)
        {
            ReadBatch batch = _asked[i];
            if (!batch.IsReady(applied))
                continue;
            if (TakePartOf(batch, applied) is { } part)
                return part;
            _asked.RemoveAt(i);
            return batch;
        }

        return null;
    }

    /// <summary>Takes batches that can be answered now, in the order of their turns, until they have a number of queries.</summary>
    public void TakeReady(ulong applied, long queries, List<ReadBatch> into)
    {
        try
        {
            (long nowUs, int oldest, int newest) = (node.Clock.MonotonicUs, 0, _asked.Count);
            while (queries > 0 && oldest < newest)
            {
                int at = _patience.IsPatient(_asked[oldest].Queries[0], nowUs) ? oldest++ : --newest;
                ReadBatch batch = _asked[at];
                if (!batch.IsReady(applied))
                    continue;
                ReadBatch ready = TakePartOf(batch, applied) ?? batch;
                queries -= ready.Queries.Count;
                into.Add(ready);
                if (ready == batch)
                    _asked[at] = null!; // removed together, because there can be thousands
            }
        }
        finally
        {
            _asked.RemoveAll(static taken => taken is null);
        }
    }

    /// <summary>Returns a batch to its place, without the queries that were answered. Recycles it if none is left.</summary>
    public void PutBack(ReadBatch batch, int answered)
    {
        batch.Queries.RemoveRange(0, answered);
        if (batch.Queries.Count > 0)
        {
            int at = IndexOf(batch.Sequence);
            if (at < 0)
            {
                _asked.Insert(~at, batch);
                return;
            }

            // This is a part of a batch of sessions, whose rest still waits.
            batch.Queries.ForEach(_asked[at].Add);
        }

        Recycle(batch);
    }

    private bool HasReady(ulong applied, Func<ReadBatch, bool> counts)
    {
        foreach (ReadBatch batch in _asked)
        {
            if (counts(batch) && batch.IsReady(applied))
                return true;
        }

        return false;
    }

    /// <summary>
    /// Takes the queries that can be answered out of a ready batch, if other sessions in it have seen more than is applied; otherwise null.
    /// </summary>
    private ReadBatch? TakePartOf(ReadBatch batch, ulong applied)
    {
        if (!batch.HasSessionBeyond(applied))
            return null;
        ReadBatch ready = NewBatch();
        (ready.Sequence, ready.IsOfSessions) = (batch.Sequence, true); // in case it is put back
        for (int i = batch.Queries.Count - 1; i >= 0; i--)
        {
            NodeRequest query = batch.Queries[i];
            if (query.Consistency.Token.Index > applied)
                continue;
            batch.Queries.RemoveAt(i);
            ready.Add(query);
        }

        return ready;
    }
}
