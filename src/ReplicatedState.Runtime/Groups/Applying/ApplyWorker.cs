using System.Globalization;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// The actor that does the long work on a machine, so that the shard, with its heartbeats and its other groups, never waits for it. It
/// serves one group at a time.
/// </summary>
internal sealed class ApplyWorker : IActor
{
    private readonly NodeContext _node;
    private readonly Mailbox<(MachineTask Task, GroupMail Mail)> _tasks = new(int.MaxValue);
    private readonly IWakeHandle _wake;
    private volatile ClusterGroup? _group;

    public ApplyWorker(NodeContext node, IScheduler scheduler)
    {
        _node = node;
        _wake = scheduler.Add(this);
    }

    /// <inheritdoc/>
    public string Name => _group is { } group ? $"apply {group.Id}" : "apply";

    /// <summary>Queues a task. The group gets mail when it is done.</summary>
    public void Post(MachineTask task, ClusterGroup group, GroupMail mail)
    {
        _group = group;
        _tasks.Post((task, mail));
        _wake.Wake();
    }

    /// <inheritdoc/>
    public bool RunOnce()
    {
        if (_node.IsStopped)
            return false;
        try
        {
            // Commands run on this thread, and their results must not depend on the host's culture.
            if (!ReferenceEquals(CultureInfo.CurrentCulture, CultureInfo.InvariantCulture))
                CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
            ReadOnlySpan<(MachineTask Task, GroupMail Mail)> tasks = _tasks.Drain();
            foreach ((MachineTask task, GroupMail mail) in tasks)
            {
                task.Run();
                mail.OnTaskDone(task);
            }

            return !tasks.IsEmpty;
        }
        catch (Exception failure)
        {
            _node.Fail(
                $"Work on the machine of group {_group?.Id} ('{_group?.Name}') failed: {failure.Message}", failure);
            return false;
        }
    }
}
