namespace JobQueueSample;

/// <summary>A mail to be sent. <c>Attempt</c> counts from 1, and <c>Error</c> says why the latest attempt failed.</summary>
public sealed record Job(long Id, string Recipient, JobState State, int Attempt, string? Error);

public enum JobState
{
    Scheduled,
    Due,
    Running,
    Done,
    Failed,
}

/// <summary>The event that wakes the worker.</summary>
public sealed record JobDue(long Id);
