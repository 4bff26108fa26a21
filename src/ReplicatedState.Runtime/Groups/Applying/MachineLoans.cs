using ReplicatedState.Consensus;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// The machine has one owner at a time. For long work, the shard lends it to an apply worker together with one task, and gets it back by
/// mail when the task is done. Until then the group does everything but apply.
/// </summary>
internal sealed class MachineLoans(ApplyWorkers workers, ClusterGroup group, RaftCore core, GroupMachineSlot machine, GroupMail mail)
{
    /// <summary>The tasks that wait for a worker.</summary>
    private readonly List<MachineTask> _unposted = [];

    private Action<ApplyWorker>? _onWorker;
    private ApplyWorker? _worker;
    private MachineTask? _lent;
    private int _tasks;
    private long _lentAtMs;

    /// <summary>True while there is a task, which a worker finishes even if the group is retired meanwhile.</summary>
    public bool IsBusy => _tasks > 0;

    /// <summary>For how long the worker has been at one slice of commands and queries; 0 if it has none.</summary>
    public long CallMs => _lent is ApplyBatch && _worker is not null ? core.Clock.MonotonicMs - _lentAtMs : 0;

    /// <inheritdoc cref="ApplyWorkers.HandOverCost"/>
    public CallCost HandOverCost => workers.HandOverCost;

    /// <summary>Gives the worker a task together with the machine that was lent for it.</summary>
    public void GiveWithMachine(MachineTask task)
    {
        _lent = task;
        _lentAtMs = core.Clock.MonotonicMs;
        Give(task);
    }

    /// <summary>Gives the worker a task that doesn't need the group's machine. Tasks run in their order.</summary>
    public void Give(MachineTask task)
    {
        _tasks++;
        if (_worker is { } worker)
        {
            worker.Post(task, group, mail);
            return;
        }

        _unposted.Add(task);
        if (_unposted.Count == 1)
            workers.Request(_onWorker ??= OnWorker);
    }

    /// <summary>A task is done, and the machine comes back if it was lent for the task.</summary>
    public void TakeBack(MachineTask task)
    {
        if (--_tasks == 0)
        {
            workers.Return(_worker!, core.Clock.MonotonicMs);
            _worker = null;
        }

        if (!ReferenceEquals(task, _lent))
            return;
        _lent = null;
        machine.TakeBack();
    }

    /// <summary>Stops the worker and abandons its unfinished task.</summary>
    public void Close(string why)
    {
        if (_worker is { } worker)
            workers.Stop(worker);
        _worker = null;
        _lent?.Abandon(why);
        _lent = null;
    }

    private void OnWorker(ApplyWorker worker)
    {
        _worker = worker;
        _lentAtMs = core.Clock.MonotonicMs;
        foreach (MachineTask task in _unposted)
            worker.Post(task, group, mail);
        _unposted.Clear();
    }
}
