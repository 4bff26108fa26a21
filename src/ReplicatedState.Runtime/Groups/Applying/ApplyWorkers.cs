using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The apply workers of a shard. A group has one only while it has tasks. Owned by the shard.</summary>
/// <remarks>
/// After a start or a failover, every group has a task at the same moment. So groups wait for a worker when many are busy. A tick in which
/// none became free adds one, because machines that hang must not hold up the others. Each further one takes a tick more: if the machines
/// only compute, every thread makes all calls longer.
/// </remarks>
internal sealed class ApplyWorkers(NodeContext node, IScheduler scheduler)
{
    /// <summary>Up to this many workers are started without a wait.</summary>
    public const int PromptMax = 16;

    private const long IdleMsMax = 10_000;
    private readonly List<ApplyWorker> _all = [];
    private readonly List<(ApplyWorker Worker, long SinceMs)> _idle = [];
    private readonly Queue<Action<ApplyWorker>> _waiting = new();
    private int _ticksWithoutProgress;

    /// <summary>The number of workers, busy or idle.</summary>
    public int Count => _all.Count;

    /// <summary>The time that a slice of any group has lately waited for a worker, for a core, and for the shard afterwards.</summary>
    public CallCost HandOverCost { get; } = new();

    /// <summary>Passes a worker to the callback, at once or in a later turn.</summary>
    public void Request(Action<ApplyWorker> take)
    {
        if (_idle is [.., (var last, _)])
        {
            _idle.RemoveAt(_idle.Count - 1);
            take(last);
        }
        else if (_all.Count < PromptMax)
        {
            take(Start());
        }
        else
        {
            _waiting.Enqueue(take);
        }
    }

    /// <summary>Takes back a worker whose tasks are done.</summary>
    public void Return(ApplyWorker worker, long nowMs)
    {
        _ticksWithoutProgress = 0;
        if (_waiting.TryDequeue(out Action<ApplyWorker>? take))
            take(worker);
        else
            _idle.Add((worker, nowMs));
    }

    /// <summary>Stops a worker, and waits for its present task.</summary>
    public void Stop(ApplyWorker worker)
    {
        if (_all.Remove(worker))
            scheduler.Remove(worker);
    }

    /// <summary>Adds a worker if groups wait in vain, and stops those that have been idle for long.</summary>
    public void OnTick(long nowMs, bool areCommandsQueued)
    {
        // Workers are also idle while commits pause, but the queued commands will compete for them again.
        if (_all.Count - _idle.Count <= 1 && !areCommandsQueued)
            HandOverCost.Fade();
        if (_waiting.Count == 0)
        {
            _ticksWithoutProgress = 0;
        }
        else if (_ticksWithoutProgress++ > _all.Count - PromptMax)
        {
            _ticksWithoutProgress = 1;
            _waiting.Dequeue()(Start());
        }

        while (_idle is [(var oldest, var sinceMs), ..] && nowMs - sinceMs >= IdleMsMax)
        {
            _idle.RemoveAt(0);
            Stop(oldest);
        }
    }

    /// <summary>Stops all workers, because the node has stopped.</summary>
    public void Close()
    {
        while (_all is [.., var last])
            Stop(last);
    }

    private ApplyWorker Start()
    {
        _all.Add(new ApplyWorker(node, scheduler));
        return _all[^1];
    }
}
