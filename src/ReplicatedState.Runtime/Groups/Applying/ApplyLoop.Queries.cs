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
            int answered = AnswerUntil(until, batch, ref now, out bool isVoid);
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

    /// <summary>
    /// Answers the batch's queries until the time is up, one needs the worker, or their lease is void. Returns how many were answered.
    /// </summary>
    private int AnswerUntil(long until, ReadBatch batch, ref long now, out bool isVoid)
    {
        isVoid = false;
        int answered = 0;
        while (answered < batch.Queries.Count && now < until)
        {
            NodeRequest query = batch.Queries[answered];
            if (NeedsWorker(query))
                break;
            long ranUntil;
            if (batch.IsByLease)
                isVoid = !_queries.TryAnswerByLease(query, batch.Confirmed!.Value, out ranUntil);
            else
                ranUntil = _queries.Answer(query);

            // A query that has outlasted its lease counts most of all.
            (long began, now) = (now, _node.Clock.MonotonicUs);
            CountQueries(1, ranUntil - began, now);
            _slowCalls.OnShard(ranUntil - began);
            if (isVoid)
                break;
            answered++;
        }

        return answered;
    }

    private bool NeedsWorker(NodeRequest query) => _group.Id != GroupId.System
        && query is { Kind: RequestKind.Query } and not QueryBarrier
        && CallTimes.IdOf(query.Payload.Memory) is { } id
        && _queries.Times.NeedsWorker(id);
}
