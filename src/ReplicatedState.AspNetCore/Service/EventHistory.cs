using System.Runtime.CompilerServices;

namespace ReplicatedState.AspNetCore.Service;

/// <summary>Numbers the node's events and keeps the last ones. Readers have a position and no queue of their own. Any thread.</summary>
internal sealed class EventHistory
{
    private const int KeptMax = 256;
    private readonly Lock _gate = new();
    private readonly Queue<ConsensusEvent> _kept = [];
    private readonly LatestEvents _latest = new();
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _last;
    private bool _hasEnded;

    /// <summary>The number of the newest event; 0 before the first.</summary>
    public long Last => Volatile.Read(ref _last);

    public void Add(ConsensusEvent change)
    {
        lock (_gate)
        {
            if (_hasEnded)
                return;
            change.Sequence = ++_last;
            change.Time = TimeProvider.System.GetUtcNow();
            if (_kept.Count == KeptMax)
                _kept.Dequeue();
            _kept.Enqueue(change);
            _latest.Add(change);
            _changed.SetResult();
            _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    /// <summary>Takes no more events. Readers end when they have read the kept ones.</summary>
    public void End()
    {
        lock (_gate)
        {
            _hasEnded = true;
            _changed.TrySetResult();
        }
    }

    /// <summary>The kept events after a number, and a task that ends with the next change; no task if none can follow.</summary>
    public (ConsensusEvent[] Events, Task? Changed) After(long sequence)
    {
        lock (_gate)
            return ([.. _kept.Where(change => change.Sequence > sequence)], _hasEnded ? null : _changed.Task);
    }

    /// <inheritdoc cref="LatestEvents.Of"/>
    public ConsensusEvent[] LatestOf(string group)
    {
        lock (_gate)
            return _latest.Of(group);
    }

    /// <summary>The events from the start of the enumeration on.</summary>
    public async IAsyncEnumerable<ConsensusEvent> WatchAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        long position = Last;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            (ConsensusEvent[] events, Task? changed) = After(position);
            foreach (ConsensusEvent change in events)
            {
                position = change.Sequence;
                yield return change;
            }

            if (changed is null)
                yield break;
            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
