using ReplicatedState;

namespace JobQueueSample;

/// <summary>Decides when each job runs. The work itself is outside of the machine, because every node executes every command.</summary>
/// <remarks>Nothing is rolled back, and <c>Schedule</c> can reject a command. So each command schedules before it writes.</remarks>
[ReplicatedStateMachine("jobs")]
[Emits<JobDue>]
public sealed partial class Jobs
{
    public const int AttemptsMax = 3;
    public const int AttemptSeconds = 10;

    /// <summary>A job has at most one timer, and a machine 65 536. So an accepted job can always schedule its next step.</summary>
    public const int JobsMax = 50_000;

    public const int RecipientLengthMax = 254;

    [State] private readonly SortedDictionary<long, Job> _jobs = [];
    [State] private readonly Queue<long> _due = [];
    [State] private readonly SortedDictionary<long, TimerId> _timeouts = [];
    [State] private long _lastId;

    [Command]
    public Job Enqueue(string recipient, TimeSpan delay, CommandContext context)
    {
        if (delay < TimeSpan.Zero || delay > TimeSpan.FromDays(365))
            throw new CommandRejectedException("invalid_delay", "The delay must be from 0 to 365 days.");
        if (recipient.Length > RecipientLengthMax)
            throw new CommandRejectedException("invalid_recipient", $"A recipient has at most {RecipientLengthMax} characters.");
        if (_jobs.Count >= JobsMax)
            throw new CommandRejectedException("queue_full", "The queue is full. Try again later.");
        long id = _lastId + 1;
        context.Schedule(delay, JobsCommands.MakeDue(id));
        _lastId = id;
        return _jobs[id] = new Job(id, recipient, JobState.Scheduled, Attempt: 0, Error: null);
    }

    /// <summary>Starts an attempt of the next due job; null if there is none. If the worker is lost, a timer ends the attempt.</summary>
    [Command]
    public Job? Take(CommandContext context)
    {
        if (!_due.TryPeek(out long id))
            return null;
        Job job = _jobs[id] with { State = JobState.Running, Attempt = _jobs[id].Attempt + 1 };
        _timeouts[id] = context.Schedule(TimeSpan.FromSeconds(AttemptSeconds), JobsCommands.Finish(id, job.Attempt, "Timed out."));
        _due.Dequeue();
        return _jobs[id] = job;
    }

    /// <summary>Ends an attempt, with a null error if it succeeded. Returns false, and changes nothing, if it had ended before.</summary>
    [Command]
    public bool Finish(long id, int attempt, string? error, CommandContext context)
    {
        if (Find(id) is not { State: JobState.Running } job || job.Attempt != attempt)
            return false;
        JobState next = error is null ? JobState.Done : attempt < AttemptsMax ? JobState.Scheduled : JobState.Failed;
        if (next == JobState.Scheduled)
            context.Schedule(TimeSpan.FromSeconds(1 << (attempt - 1)), JobsCommands.MakeDue(id));
        else
            context.Schedule(TimeSpan.FromHours(1), JobsCommands.Forget(id));
        context.Cancel(_timeouts[id]);
        _timeouts.Remove(id);
        _jobs[id] = job with { State = next, Error = error };
        return true;
    }

    [Command]
    public void MakeDue(long id, CommandContext context)
    {
        RequireTimer(context);
        context.Emit(new JobDue(id));
        _jobs[id] = _jobs[id] with { State = JobState.Due };
        _due.Enqueue(id);
    }

    /// <summary>Removes a job that has ended, because all state is in memory.</summary>
    [Command]
    public void Forget(long id, CommandContext context)
    {
        RequireTimer(context);
        _jobs.Remove(id);
    }

    [Query]
    public Job? Find(long id) => _jobs.GetValueOrDefault(id);

    [Query]
    public bool HasDue() => _due.Count > 0;

    private static void RequireTimer(CommandContext context)
    {
        if (context.Timer is null)
            throw new CommandRejectedException("timer_only", "Only a job's timer runs this command.");
    }
}

/// <summary>Declared here for the source generator of minimal APIs, which doesn't see the output of other generators.</summary>
public partial interface IJobsClient;
