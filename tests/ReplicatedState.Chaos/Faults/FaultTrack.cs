using ReplicatedState.Chaos.Cluster;

namespace ReplicatedState.Chaos.Faults;

/// <summary>
/// Injects faults one after the other, each once in a random order, and then again. Two tracks run in parallel, so that faults of processes
/// and of links coincide.
/// </summary>
internal sealed class FaultTrack(ChaosCluster cluster, IReadOnlyList<IFault> faults, int seed)
{
    private static readonly TimeSpan CalmMax = TimeSpan.FromSeconds(1.5);
    private readonly Dictionary<FaultKind, int> _happened = faults.ToDictionary(fault => fault.Kind, _ => 0);
    private readonly Lock _lock = new();
    private int _rounds;

    /// <summary>How often all faults were tried.</summary>
    public int Rounds => Volatile.Read(ref _rounds);

    /// <summary>How often each fault took effect.</summary>
    public IReadOnlyDictionary<FaultKind, int> Happened
    {
        get
        {
            lock (_lock)
                return new Dictionary<FaultKind, int>(_happened);
        }
    }

    /// <summary>Runs until it is cancelled, and then heals all faults.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        if (faults.Count == 0)
            return;
        var random = new Random(seed);
        IFault[] round = [.. faults];
        try
        {
            while (true)
            {
                random.Shuffle(round);
                foreach (IFault fault in round)
                {
                    cluster.ThrowIfOneDied();
                    stop.ThrowIfCancellationRequested();
                    if (await fault.InflictAsync(random, stop))
                        Count(fault.Kind);
                    await Task.Delay(CalmMax * random.NextDouble(), stop);
                }

                Interlocked.Increment(ref _rounds);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The time is over.
        }
    }

    private void Count(FaultKind kind)
    {
        lock (_lock)
            _happened[kind]++;
    }
}
