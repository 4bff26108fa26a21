namespace ReplicatedState.AspNetCore.Tests;

/// <summary>Refuses the first tasks, as the system does at its limit of threads, and runs the later ones at once.</summary>
internal sealed class ScarceThreads(int refusals) : TaskScheduler
{
    protected override void QueueTask(Task task)
    {
        if (refusals-- > 0)
            throw new InsufficientMemoryException();
        TryExecuteTask(task);
    }

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    protected override IEnumerable<Task> GetScheduledTasks() => [];
}
