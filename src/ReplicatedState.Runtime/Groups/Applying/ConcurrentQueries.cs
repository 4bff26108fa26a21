using System.Diagnostics.CodeAnalysis;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The queries that read a machine without its lock. The lock's holder bars them while it applies entries.</summary>
/// <remarks>
/// A query counts itself and then looks for the bar; the holder sets the bar and then looks at the count. Both writes are full fences, so
/// at least one sees the other. Unlike a <see cref="ReaderWriterLockSlim"/>, queries on different cores write no common memory.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "Queries may outlast their machine, so its event is left to the finalizer.")]
internal sealed class ConcurrentQueries
{
    private readonly StripedCounter _running = new(isStriped: true);

    /// <summary>Unlike a monitor's pulse, its signal waits for no lock, so an interrupted caller can't lose it.</summary>
    private readonly AutoResetEvent _ended = new(false);

    private bool _isBarred;

    /// <summary>Begins a query; <see cref="MachineHold.Busy"/> while they are barred. Any thread.</summary>
    public MachineHold TryEnter()
    {
        if (Volatile.Read(ref _isBarred))
            return MachineHold.Busy;
        ref long cell = ref _running.Cell;
        Interlocked.Increment(ref cell);
        if (!Volatile.Read(ref _isBarred))
            return new MachineHold(this, ref cell);
        Exit(ref cell);
        return MachineHold.Busy;
    }

    /// <summary>Ends a query, in the cell in which it was counted: the thread may have moved to another core.</summary>
    public void Exit(ref long cell)
    {
        Interlocked.Decrement(ref cell);
        if (Volatile.Read(ref _isBarred))
            _ended.Set();
    }

    /// <summary>Bars new queries until <see cref="Admit"/>, and waits for those that run. False if none of them ended in time.</summary>
    public bool TryBar(int waitMs)
    {
        Interlocked.Exchange(ref _isBarred, true);
        for (SpinWait spin = default; !spin.NextSpinWillYield && _running.Sum() > 0;)
            spin.SpinOnce();
        while (_running.Sum() > 0)
        {
            if (!_ended.WaitOne(waitMs))
                return false;
        }

        return true;
    }

    /// <summary>Lifts the bar.</summary>
    public void Admit() => Volatile.Write(ref _isBarred, false);
}
