using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// The machine has one owner at a time. For long work, the shard lends it to the group's apply worker together with one task, and gets it
/// back by mail when the task is done. Until then the group does everything but apply.
/// </summary>
internal sealed class MachineLoans(
    NodeContext node, IScheduler scheduler, ClusterGroup group, RaftCore core, GroupMachineSlot machine, GroupMail mail)
{
    private const long WorkerIdleMsMax = 10_000;
    private ApplyWorker? _worker;
    private MachineTask? _lent;
    private int _tasks;
    private long _usedAtMs;
    private long _lentAtMs;

    /// <summary>True while the worker has a task, which it finishes even if the group is retired meanwhile.</summary>
    public bool IsBusy => _tasks > 0;

    /// <summary>For how long the worker has been at one slice of commands and queries; 0 if it has none.</summary>
    public long CallMs => _lent is ApplyBatch ? core.Clock.MonotonicMs - _lentAtMs : 0;

    /// <summary>Gives the worker a task together with the machine that was lent for it.</summary>
    public void GiveWithMachine(MachineTask task)
    {
        _lent = task;
        _lentAtMs = core.Clock.MonotonicMs;
        Give(task);
    }

    /// <summary>Gives the worker a task that doesn't need the group's machine.</summary>
    public void Give(MachineTask task)
    {
        _tasks++;
        _worker ??= new ApplyWorker(node, scheduler, group, mail);
        _worker.Post(task);
    }

    /// <summary>A task is done, and the machine comes back if it was lent for the task.</summary>
    public void TakeBack(MachineTask task)
    {
        _usedAtMs = core.Clock.MonotonicMs;
        _tasks--;
        if (!ReferenceEquals(task, _lent))
            return;
        _lent = null;
        machine.TakeBack();
    }

    /// <summary>Stops the worker after an idle time, because a thread for every group that once needed one would be too many.</summary>
    public void LetIdleWorkerGo(long nowMs)
    {
        if (_worker is not { } idle || IsBusy || nowMs - _usedAtMs < WorkerIdleMsMax)
            return;
        _worker = null;
        idle.Stop();
    }

    /// <summary>Stops the worker and abandons its unfinished task.</summary>
    public void Close(string why)
    {
        _worker?.Stop();
        _worker = null;
        _lent?.Abandon(why);
        _lent = null;
    }
}
