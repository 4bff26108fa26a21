using ReplicatedState.Testing.Tests.Machines;

namespace ReplicatedState.Testing.Tests.Determinism;

/// <summary>
/// The probe finds every known source of nondeterminism, by the execution that differs, and accepts a deterministic machine.
/// </summary>
public sealed class DeterminismProbeTests
{
    private const string SecondMachine = "on a second machine";
    private const string Restored = "restored from its snapshot";
    private const string OtherCulture = "under another culture";
    private const string OtherProcess = "in another process";
    private const string OtherZone = "another time zone";

    [Fact]
    public async Task A_deterministic_machine_passes()
    {
        DeterminismReport report = await DeterminismProbe.Of<Purse>().SnapshotEvery(2).RunAsync(async (IPurseClient purse) =>
        {
            await purse.MoveAsync("a", "b", 5);
            CommandRejectedException no =
                await Assert.ThrowsAsync<CommandRejectedException>(() => purse.MoveAsync("c", "b", 5_000).AsTask());
            Assert.Equal("too_few", no.RejectionCode);
            await Assert.ThrowsAsync<CommandFailedException>(() => purse.MoveAsync("nobody", "b", 1).AsTask());
            Assert.Equal(495, await purse.CoinsOfAsync("a"));
            await purse.MoveAsync("b", "c", 100);
        });
        Assert.Equal((4, 1, 5), (report.Commands, report.Queries, report.Ways.Count));
    }

    [Fact]
    public async Task A_command_under_an_idempotency_key_is_executed_once()
    {
        DeterminismReport report = await DeterminismProbe.Of<Purse>().WithoutProcesses().RunAsync(async (IPurseClient purse) =>
        {
            for (int i = 0; i < 2; i++)
            {
                Assert.Equal(305, await purse.WithIdempotencyKey("k").MoveAsync("a", "b", 5));
                await Assert.ThrowsAsync<CommandRejectedException>(() => purse.WithIdempotencyKey("r").MoveAsync("c", "b", 999).AsTask());
            }

            Assert.Equal(495, await purse.WithIdempotencyKey("k").CoinsOfAsync("a"));
        });
        Assert.Equal(2, report.Commands);
    }

    [Fact]
    public async Task The_failure_of_a_command_names_the_call_the_exception_and_its_place()
    {
        CommandFailedException failure = await Assert.ThrowsAsync<CommandFailedException>(() =>
            DeterminismProbe.Of<Purse>().RunAsync((IPurseClient purse) => purse.StealAsync("nobody").AsTask()));

        Assert.StartsWith("Steal {\"from\":\"nobody\"} threw System.Collections.Generic.KeyNotFoundException: ", failure.Message);
        Assert.Contains("   at ", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task Formatting_by_the_culture_is_found() =>
        FoundAsync<CultureHazard, ICultureHazardClient>((m, n, i) => m.DoAsync(n, i).AsTask(), OtherCulture);

    [Fact]
    public Task The_order_of_a_dictionary_is_found() =>
        FoundAsync<DictionaryHazard, IDictionaryHazardClient>((m, n, i) => m.DoAsync(n, i).AsTask(), Restored);

    [Fact]
    public Task The_order_of_a_set_is_found() => FoundAsync<SetHazard, ISetHazardClient>((m, n, i) => m.DoAsync(n, i).AsTask(), Restored);

    [Fact]
    public Task The_hash_code_of_a_text_is_found() =>
        FoundAsync<HashHazard, IHashHazardClient>((m, n, i) => m.DoAsync(n, i).AsTask(), OtherProcess);

    [Fact]
    public Task A_difference_in_an_event_is_found() =>
        FoundAsync<EventHazard, IEventHazardClient>((m, n, i) => m.DoAsync(n, i).AsTask(), OtherProcess);

    [Fact]
    public Task The_last_state_is_restored_however_few_commands_there_are() => Assert.ThrowsAsync<NondeterminismException>(() =>
        DeterminismProbe.Of<StrictHazard>().RunAsync(async (IStrictHazardClient machine) => await machine.DoAsync("a", 97)));

    [Fact]
    public Task A_combined_hash_code_is_found() =>
        FoundAsync<CombinedHashHazard, ICombinedHashHazardClient>((m, n, i) => m.DoAsync(n, i).AsTask(), OtherProcess);

    [Fact]
    public Task The_clock_is_found() => FoundAsync<ClockHazard, IClockHazardClient>((m, n, i) => m.DoAsync(n, i).AsTask(), SecondMachine);

    [Fact]
    public Task A_GUID_is_found() => FoundAsync<GuidHazard, IGuidHazardClient>((m, n, i) => m.DoAsync(n, i).AsTask(), SecondMachine);

    [Fact]
    public Task A_random_number_is_found() =>
        FoundAsync<RandomHazard, IRandomHazardClient>((m, n, i) => m.DoAsync(n, i).AsTask(), SecondMachine);

    [Fact]
    public Task A_static_field_is_found() =>
        FoundAsync<StaticHazard, IStaticHazardClient>((m, n, i) => m.DoAsync(n, i).AsTask(), SecondMachine);

    [Fact]
    public Task State_that_the_snapshot_lacks_is_found() =>
        FoundAsync<ForgottenHazard, IForgottenHazardClient>((m, n, i) => m.DoAsync(n, i).AsTask(), Restored);

    [Fact]
    public async Task A_state_with_a_reference_cycle_is_reported_with_an_explanation()
    {
        InvalidOperationException endless = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            DeterminismProbe.Of<TreeHazard>().RunAsync((ITreeHazardClient tree) => tree.DoAsync("a", 1).AsTask()));
        Assert.Contains("an object in it is reached from itself", endless.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task A_constructor_that_changes_its_arguments_is_found() =>
        FoundAsync<GenerousHazard, IGenerousHazardClient>(
            (m, n, i) => m.DoAsync(n, i).AsTask(), "the state that was restored from its snapshot is a different one");

    [Fact]
    public Task A_value_that_a_constructor_refuses_is_found() =>
        FoundAsync<StrictHazard, IStrictHazardClient>((m, n, i) => m.DoAsync(n, i).AsTask(), "its snapshot can't be read");

    [Fact]
    public async Task A_difference_that_only_a_restore_causes_is_reported_with_likely_reasons()
    {
        NondeterminismException found = await Assert.ThrowsAsync<NondeterminismException>(() =>
            DeterminismProbe.Of<TurnHazard>().WithoutProcesses().SnapshotEvery(1).RunAsync(async (ITurnHazardClient hazard) =>
            {
                await hazard.DoAsync("a", 1);
                await hazard.DoAsync("a", 2);
            }));

        string difference = Assert.Single(found.Differences);
        Assert.All(
            (string[])
            [
                "constructor or setter", "a constructor refuses", "a comparer", "two places", "changed within its set",
                "behind an interface", "type of another project"
            ],
            reason => Assert.Contains(reason, difference, StringComparison.Ordinal));
    }

    [Fact]
    public Task The_local_time_zone_is_found() =>
        FoundAsync<TimeZoneHazard, ITimeZoneHazardClient>((m, n, i) => m.DoAsync(n, i).AsTask(), OtherZone);

    [Fact]
    public Task Sorting_by_culture_data_is_found()
    {
        Assert.SkipUnless(
            Directory.Exists("/usr/lib") && Directory.EnumerateFiles("/usr/lib", "libicuuc.so*", SearchOption.AllDirectories).Any(),
            "There is no culture data on this machine.");
        return FoundAsync<SortingHazard, ISortingHazardClient>((m, n, i) => m.DoAsync(n, i).AsTask(), OtherZone);
    }

    [Fact]
    public Task Dependence_on_the_process_is_found() =>
        FoundAsync<ProcessHazard, IProcessHazardClient>((m, n, i) => m.DoAsync(n, i).AsTask(), OtherProcess);

    [Fact]
    public async Task A_query_that_changes_the_state_is_found()
    {
        NondeterminismException found = await Assert.ThrowsAsync<NondeterminismException>(() =>
            DeterminismProbe.Of<QueryHazard>().RunAsync((IQueryHazardClient machine) => machine.AskAsync().AsTask()));
        Assert.Matches("^Ask.* changes the state", Assert.Single(found.Differences));
    }

    [Fact]
    public async Task A_timer_whose_command_would_halt_the_replicas_is_found()
    {
        NondeterminismException found = await Assert.ThrowsAsync<NondeterminismException>(() =>
            DeterminismProbe.Of<HaltHazard>().RunAsync((IHaltHazardClient machine) => machine.SetAsync().AsTask()));
        Assert.Matches("^Ring.* throws System.TimeoutException, which halts a replica", Assert.Single(found.Differences));
        Assert.IsType<TimeoutException>(found.InnerException);
    }

    [Fact]
    public async Task A_timer_that_repeats_every_twenty_years_fires_until_the_calendar_ends()
    {
        DeterminismReport report =
            await DeterminismProbe.Of<Alarms>().WithoutProcesses().RunAsync((IAlarmsClient alarms) => alarms.RepeatAsync(7305).AsTask());
        Assert.InRange(report.Commands, 300, 400);
    }

    [Fact]
    public async Task A_timer_that_is_set_differently_is_reported_with_the_command_that_set_it()
    {
        NondeterminismException found = await Assert.ThrowsAsync<NondeterminismException>(() =>
            DeterminismProbe.Of<JitterHazard>().RunAsync((IJitterHazardClient jitter) => jitter.SetAsync(Environment.ProcessId).AsTask()));
        Assert.Equal(5, found.Differences.Count);
        Assert.All(found.Differences, static difference => Assert.Matches("call 1, Set.*other events or timers", difference));
    }

    [Fact]
    public async Task A_fault_is_reported_although_the_calls_catch_it()
    {
        NondeterminismException found = await Assert.ThrowsAsync<NondeterminismException>(() =>
            DeterminismProbe.Of<HaltHazard>().RunAsync((IHaltHazardClient machine) =>
                Assert.ThrowsAnyAsync<Exception>(() => machine.RingAsync().AsTask())));
        Assert.Contains("which halts a replica", Assert.Single(found.Differences));
    }

    [Fact]
    public async Task A_command_that_throws_an_exception_of_the_library_fails_as_on_a_node()
    {
        DeterminismReport report = await DeterminismProbe.Of<Purse>().WithoutProcesses().RunAsync((IPurseClient purse) =>
            Assert.ThrowsAsync<CommandFailedException>(() => purse.ForgeAsync().AsTask()));
        Assert.Equal(1, report.Commands);
    }

    [Fact]
    public async Task Without_extra_processes_the_other_comparisons_still_run()
    {
        DeterminismReport report = await DeterminismProbe.Of<HashHazard>()
            .WithoutProcesses()
            .RunAsync(async (IHashHazardClient hazard) => await hazard.DoAsync("a", 1));
        Assert.Equal(3, report.Ways.Count);
    }

    [Fact]
    public async Task A_probe_without_calls_is_refused() =>
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            DeterminismProbe.Of<Purse>().RunAsync((IPurseClient _) => Task.CompletedTask));

    /// <summary>The first execution that differs must be the one that names the reason.</summary>
    private static async Task FoundAsync<TMachine, TClient>(Func<TClient, string, int, Task> call, string way)
        where TMachine : class, IReplicatedStateMachine<TMachine>
        where TClient : class
    {
        NondeterminismException found =
            await Assert.ThrowsAsync<NondeterminismException>(() => DeterminismProbe.Of<TMachine>().RunAsync(async (TClient client) =>
            {
                foreach (string name in (string[])["a", "b", "c", "a", "d", "b", "e", "i"])
                    await call(client, name, name[0]);
            }));
        Assert.Contains(way, found.Differences[0], StringComparison.Ordinal);
        Assert.Contains("Do {\"", found.Differences[0], StringComparison.Ordinal);
    }
}
