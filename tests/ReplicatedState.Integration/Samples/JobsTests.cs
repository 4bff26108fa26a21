using JobQueueSample;

namespace ReplicatedState.Integration.Samples;

public sealed class JobsTests
{
    private readonly InMemoryJobsClient _jobs = new();

    [Fact]
    public async Task Jobs_are_taken_once_in_the_order_in_which_they_become_due()
    {
        await _jobs.EnqueueAsync("later", TimeSpan.FromSeconds(5));
        await _jobs.EnqueueAsync("sooner", TimeSpan.FromSeconds(3));
        Assert.Null(await TakeAfterAsync(2));
        Assert.Equal("sooner", (await TakeAfterAsync(3))?.Recipient);
        Assert.Equal("later", (await _jobs.TakeAsync())?.Recipient);
        Assert.Null(await _jobs.TakeAsync());
    }

    [Fact]
    public async Task A_failing_job_is_retried_with_growing_pauses_then_given_up_and_forgotten()
    {
        await _jobs.EnqueueAsync("ada", TimeSpan.FromSeconds(5));
        foreach (int pause in new[] { 5, 1, 2 })
        {
            Assert.Null(await TakeAfterAsync(pause - 0.5));
            Assert.True(await _jobs.FinishAsync(1, (await TakeAfterAsync(0.5))!.Attempt, "down"));
        }

        Assert.Null(await TakeAfterAsync(60));
        Assert.Equal(new Job(1, "ada", JobState.Failed, 3, "down"), await _jobs.FindAsync(1));
        _jobs.Advance(TimeSpan.FromHours(1));
        Assert.Null(await _jobs.FindAsync(1));
    }

    [Fact]
    public async Task The_job_of_a_silent_worker_runs_again_and_its_late_report_is_ignored()
    {
        await _jobs.EnqueueAsync("ada", TimeSpan.Zero);
        await TakeAfterAsync(1);
        Assert.Null(await TakeAfterAsync(Jobs.AttemptSeconds));
        Assert.Equal(2, (await TakeAfterAsync(1))?.Attempt);
        Assert.False(await _jobs.FinishAsync(1, attempt: 1, "late"));
        Assert.True(await _jobs.FinishAsync(1, attempt: 2, error: null));
        Assert.Null(await TakeAfterAsync(60));
        Assert.Equal(new Job(1, "ada", JobState.Done, 2, null), await _jobs.FindAsync(1));
    }

    [Fact]
    public async Task A_negative_delay_and_the_commands_of_timers_are_rejected()
    {
        await Assert.ThrowsAsync<CommandRejectedException>(async () => await _jobs.EnqueueAsync("ada", TimeSpan.FromSeconds(-1)));
        await Assert.ThrowsAsync<CommandRejectedException>(async () => await _jobs.MakeDueAsync(1));
        await Assert.ThrowsAsync<CommandRejectedException>(async () => await _jobs.ForgetAsync(1));
    }

    [Fact]
    public async Task A_recipient_that_is_too_long_is_rejected() => await Assert.ThrowsAsync<CommandRejectedException>(
        async () => await _jobs.EnqueueAsync(new string('a', Jobs.RecipientLengthMax + 1), TimeSpan.Zero));

    private ValueTask<Job?> TakeAfterAsync(double seconds)
    {
        _jobs.Advance(TimeSpan.FromSeconds(seconds));
        return _jobs.TakeAsync();
    }
}
