namespace ReplicatedState.Benchmarks;

/// <summary>The least that a client needs to execute each command once: a number for each, and up to which all are answered.</summary>
internal sealed class DirectSession(ulong id)
{
    private const int Window = 4096;
    private readonly bool[] _isAnswered = new bool[Window];
    private ulong _last;
    private ulong _acknowledged;

    public void Number(DirectCall call)
    {
        call.Owner = this;
        (call.Session, call.Sequence, call.AcknowledgedUpTo) = (id, Interlocked.Increment(ref _last), Volatile.Read(ref _acknowledged));
    }

    public void Finish(ulong sequence)
    {
        lock (_isAnswered)
        {
            _isAnswered[sequence % Window] = true;
            while (_isAnswered[(_acknowledged + 1) % Window])
                _isAnswered[++_acknowledged % Window] = false;
        }
    }
}
