namespace ReplicatedState.Runtime.Groups;

// Answers quick queries on the shard. What doesn't fit into a slice goes to the worker.
internal sealed partial class ApplyLoop
{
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

            bool isTimeUp = answered < batch.Queries.Count;
            _reads.PutBack(batch, answered);
            if (isTimeUp)
                return false;
        }

        return true;
    }

    /// <summary>
    /// Answers the batch's queries until the time is up or the lease that confirmed them is void. Returns how many were answered.
    /// </summary>
    private int AnswerUntil(long until, ReadBatch batch, ref long now, out bool isVoid)
    {
        isVoid = false;
        int answered = 0;
        while (answered < batch.Queries.Count && now < until)
        {
            long began = now;
            if (!batch.IsByLease)
                _queries.Answer(batch.Queries[answered]);
            else if (isVoid = !_queries.TryAnswerByLease(batch.Queries[answered], batch.Confirmed!.Value))
                break;
            answered++;
            now = _node.Clock.MonotonicUs;
            CountQueries(1, now - began, now);
        }

        return answered;
    }
}
