using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

// Answers quick queries on the shard. What doesn't fit into a slice goes to the worker.
internal sealed partial class ApplyLoop
{
    /// <summary>True if <see cref="Run"/> would run queries.</summary>
    public bool HasReadyQueries => _machine.IsFilled && !_machine.IsLent && _reads.HasReadyQueries(_machine.Applied);

    private bool TryAnswerReady()
    {
        long now = _node.Clock.MonotonicUs;
        long until = now + SliceUsMax;
        while (_reads.TakeReady(_machine.Applied) is { } batch)
        {
            int answered = 0;
            bool isVoid;
            try
            {
                AnswerUntil(until, batch, ref answered, ref now, out isVoid);
            }
            catch
            {
                _reads.PutBack(batch, answered); // the stopping node ends the others, whose callers may have no timer
                throw;
            }

            if (isVoid)
            {
                batch.Queries.RemoveRange(0, answered);
                _reads.AskAgain(batch);
                continue;
            }

            bool hasRest = answered < batch.Queries.Count;
            _reads.PutBack(batch, answered);
            if (hasRest)
                return false;
        }

        return true;
    }

    /// <summary>Answers and counts the batch's queries until the time is up, one needs the worker, or their lease is void.</summary>
    private void AnswerUntil(long until, ReadBatch batch, ref int answered, ref long now, out bool isVoid)
    {
        isVoid = false;
        while (answered < batch.Queries.Count && now < until && !isVoid)
        {
            NodeRequest query = batch.Queries[answered];
            if (NeedsWorker(query))
                break;
            long ranUntil;
            if (batch.IsByLease)
                isVoid = !_queries.TryAnswerByLease(query, batch.Confirmed!.Value, out ranUntil);
            else
                ranUntil = _queries.Answer(query);
            if (!isVoid)
                answered++;

            // A query that has outlasted its lease counts most of all.
            (long began, now) = (now, _node.Clock.MonotonicUs);
            CountQueries(1, ranUntil - began, now);
            _slowCalls.OnShard(ranUntil - began);
        }
    }

    private bool NeedsWorker(NodeRequest query) => _group.Id != GroupId.System
        && query is { Kind: RequestKind.Query } and not QueryBarrier
        && CallTimes.IdOf(query.Payload.Memory) is { } id
        && _queries.Times.NeedsWorker(id);
}
