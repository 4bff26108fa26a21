namespace ReplicatedState.Integration.Nodes;

public sealed class SampleTests
{
    [Theory]
    [InlineData("JobQueue", "/jobs?recipient=ada@example.com")]
    [InlineData("Locks", "/locks/other?owner=ada&seconds=60")]
    public async Task A_sample_answers_as_its_README_shows(string name, string repeated)
    {
        await using var sample = new SampleReadme(name);
        await sample.StartOneAsync();
        await sample.ReplayRequestsAsync();

        var key = Guid.NewGuid();
        Assert.Equal(await sample.SendAsync(0, "POST", repeated, key), await sample.SendAsync(0, "POST", repeated, key));
    }

    [Fact]
    public async Task One_idempotency_key_takes_two_different_locks()
    {
        await using var sample = new SampleReadme("Locks");
        await sample.StartOneAsync();
        var key = Guid.NewGuid();

        await sample.SendAsync(0, "POST", "/locks/a?owner=ada&seconds=600", key);

        Assert.Matches("\"token\":2,", await sample.SendAsync(0, "POST", "/locks/b?owner=ada&seconds=600", key));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Running_waiting_and_scheduled_jobs_are_done_after_the_leader_is_killed()
    {
        await using var sample = new SampleReadme("JobQueue");
        await sample.StartThreeAsync();
        foreach (int seconds in new[] { 0, 0, 5 })
            await sample.SendAsync(0, "POST", $"/jobs?recipient=ada@example.com&seconds={seconds}");
        await sample.AnswersAsync(0, "/jobs/1", "Running|Done");

        int survivor = await sample.KillLeaderAsync();
        await sample.SendAsync(survivor, "POST", "/jobs?recipient=bob@example.com");
        for (int id = 1; id <= 4; id++)
            await sample.AnswersAsync(survivor, $"/jobs/{id}", "\"state\":\"Done\"");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Leases_hold_and_end_and_tokens_grow_after_the_leader_is_killed()
    {
        await using var sample = new SampleReadme("Locks");
        await sample.StartThreeAsync();
        await sample.SendAsync(0, "POST", "/locks/long?owner=ada&seconds=3600");
        await sample.SendAsync(0, "POST", "/locks/short?owner=ada&seconds=2");

        int survivor = await sample.KillLeaderAsync();
        Assert.Matches("held by ada", await sample.SendAsync(survivor, "POST", "/locks/long?owner=bob&seconds=60"));
        await sample.AnswersAsync(survivor, "/locks/short", "^free$");
        Assert.Matches("\"token\":3,", await sample.SendAsync(survivor, "POST", "/locks/short?owner=bob&seconds=60"));
    }
}
