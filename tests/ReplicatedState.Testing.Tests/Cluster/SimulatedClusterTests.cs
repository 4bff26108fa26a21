using System.Globalization;
using ReplicatedState.Testing.Tests.Machines;

namespace ReplicatedState.Testing.Tests.Cluster;

/// <summary>Users' own machines and clients in the simulation of whole nodes.</summary>
public sealed class SimulatedClusterTests
{
    private static readonly string[] Names = ["a", "b", "c"];

    [Fact]
    public async Task A_correct_machine_survives_all_faults()
    {
        IReadOnlyList<ClusterRun> runs = await Coins(Faults.All).RunAsync(SimulatedCluster.Seeds(1, 6));
        Assert.All(runs, run => Assert.True(run.Answered > 10, $"seed {run.Seed} answered {run.Answered} of {run.Calls} calls"));
        Assert.Contains(runs, run => run.Faults[NodeLevel.SimulatedFault.PowerCut] > 0);
    }

    [Fact]
    public async Task A_seed_always_gives_the_same_run()
    {
        for (ulong seed = 10; seed <= 12; seed++)
        {
            ClusterRun run = await Coins(Faults.All).RunAsync(seed);
            Assert.Equal(run, await Coins(Faults.All).RunAsync(seed));
        }

        Assert.NotEqual((await Coins(Faults.None).RunAsync(1)).Trace, (await Coins(Faults.None).RunAsync(2)).Trace);
    }

    [Fact]
    public async Task Commands_that_wait_for_one_session_to_open_stay_in_the_simulation()
    {
        SimulatedCluster<Printer> cluster = SimulatedCluster.Of<Printer>()
            .Faults(Faults.None)
            .Clients(1, async (IPrinterClient printer, SimulatedCall call) => await Task.WhenAll(
                Enumerable.Range(0, call.Number == 1 ? 16 : 1).Select(_ => printer.PrintAsync().AsTask())));

        Assert.Equal(await cluster.RunAsync(1), await cluster.RunAsync(1));
    }

    [Fact]
    public async Task Clients_run_in_the_invariant_culture_from_their_first_call()
    {
        var foreign = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        foreign.NumberFormat.NumberDecimalSeparator = ",";
        CultureInfo.CurrentCulture = foreign;

        await SimulatedCluster.Of<Purse>().Faults(Faults.None).Clients(8, async (IPurseClient purse, SimulatedCall call) =>
        {
            Assert.Equal(".", CultureInfo.CurrentCulture.NumberFormat.NumberDecimalSeparator);
            await purse.AllAsync();
        }).RunAsync(SimulatedCluster.Seeds(1, 3));
    }

    [Fact]
    public async Task A_command_that_throws_an_exception_of_the_library_is_in_the_log()
    {
        ClusterRun run = await SimulatedCluster.Of<Purse>().Faults(Faults.None).Clients(1, (IPurseClient purse, SimulatedCall call) =>
            Assert.ThrowsAsync<CommandFailedException>(() => purse.ForgeAsync().AsTask())).RunAsync(1);

        Assert.InRange(run.Answered, 1, run.Calls);
    }

    [Fact]
    public async Task Without_faults_no_call_is_refused()
    {
        ClusterRun run = await Coins(Faults.None).Nodes(5).RunAsync(3);
        Assert.Equal(run.Calls, run.Answered);
    }

    [Fact]
    public async Task A_broken_invariant_is_reported_with_the_seed_and_the_command()
    {
        SimulationFailedException failure = await Assert.ThrowsAsync<SimulationFailedException>(() => Coins(Faults.None)
            .Clients(1, async (IPurseClient purse, SimulatedCall call) =>
            {
                await call.DelayAsync(TimeSpan.FromSeconds(5));
                await purse.StealAsync("b");
            })
            .RunAsync(7));
        Assert.Equal(7UL, failure.Seed);
        Assert.StartsWith("invariant: 'coins are kept' doesn't hold on n", failure.Violation, StringComparison.Ordinal);
        Assert.Contains("after Steal {\"from\":\"b\"} of client3#1, entry ", failure.Message, StringComparison.Ordinal);
        Assert.Contains(
            $"replay: await cluster.RunAsync(7, new RunOptions {{ BreakAtEvent = {failure.AtEvent} }})",
            failure.Message,
            StringComparison.Ordinal);
        Assert.Contains("client3#1 calls Steal {\"from\":\"b\"}", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_assertion_in_client_code_ends_the_run()
    {
        SimulationFailedException failure = await Assert.ThrowsAsync<SimulationFailedException>(() => SimulatedCluster.Of<Purse>()
            .Clients(1, async (IPurseClient purse, SimulatedCall _) => Assert.Equal(499, await purse.CoinsOfAsync("a")))
            .RunAsync(1));
        Assert.StartsWith("client: the code of client1 threw Xunit.Sdk.EqualException", failure.Violation, StringComparison.Ordinal);
        Assert.IsType<Xunit.Sdk.EqualException>(failure.InnerException);
    }

    [Fact]
    public async Task A_command_that_throws_ends_the_run_unless_the_client_catches_that()
    {
        SimulationFailedException failure = await Assert.ThrowsAsync<SimulationFailedException>(() => SimulatedCluster.Of<Purse>()
            .Clients(1, async (IPurseClient purse, SimulatedCall call) => await purse.MoveAsync(call.Random.OneOf(["a", "typo"]), "a", 1))
            .RunAsync(1));
        Assert.IsType<CommandFailedException>(failure.InnerException);
    }

    [Fact]
    public void A_script_refuses_a_fault_that_never_ends()
    {
        Func<FaultScript, TimeSpan, FaultScript>[] faults =
        [
            static (script, time) => script.Kill(1, time),
            static (script, time) => script.PowerCut(1, time),
            static (script, time) => script.Pause(1, time),
            static (script, time) => script.SlowDisk(1, time),
        ];

        Assert.All(faults, fault => Assert.Throws<ArgumentOutOfRangeException>(() => fault(new FaultScript(), Timeout.InfiniteTimeSpan)));
    }

    [Fact]
    public async Task A_step_of_a_script_after_the_duration_takes_place()
    {
        ClusterRun run = await Coins(Faults.Script(new FaultScript().At(TimeSpan.FromSeconds(30)).PowerCut(1))).RunAsync(1);
        Assert.Equal(1, run.Faults[NodeLevel.SimulatedFault.PowerCut]);
    }

    [Fact]
    public async Task A_power_cut_or_a_kill_before_the_first_start_of_its_node_takes_place_in_every_seed()
    {
        for (ulong seed = 1; seed <= 3; seed++)
        {
            ClusterRun run = await Coins(Faults.Script(new FaultScript().PowerCut(1).At(TimeSpan.FromSeconds(1)).Kill(2))).RunAsync(seed);
            Assert.Equal((1, 1), (run.Faults[NodeLevel.SimulatedFault.PowerCut], run.Faults[NodeLevel.SimulatedFault.ProcessKilled]));
        }
    }

    [Fact]
    public async Task A_long_pause_ends_with_the_other_faults()
    {
        ClusterRun run = await Coins(Faults.Script(new FaultScript().Pause(2, TimeSpan.FromHours(1)))).RunAsync(1);
        Assert.Equal(1, run.Faults[NodeLevel.SimulatedFault.LongPause]);
    }

    [Fact]
    public async Task A_machine_with_different_replies_on_every_replica_is_found()
    {
        SimulationFailedException failure = await Assert.ThrowsAsync<SimulationFailedException>(() => SimulatedCluster.Of<Inconsistent>()
            .Clients(2, async (IInconsistentClient inconsistent, SimulatedCall _) => await inconsistent.AskAsync())
            .RunAsync(1));
        Assert.StartsWith(
            "determinism: two replicas, or one before and after a restart, executed Ask of client",
            failure.Violation,
            StringComparison.Ordinal);
        Assert.Contains(
            "(these lines are from a second run of the seed, which differed from the first", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Concurrent_calls_idempotency_keys_and_stale_queries_are_checked_too()
    {
        ClusterRun run = await SimulatedCluster.Of<Purse>()
            .Faults(Faults.Only(NodeLevel.FaultKind.PowerCut, NodeLevel.FaultKind.Partition).Times(2))
            .Invariant("coins are kept", purse => purse.Total == 1000)
            .Clients(2, async (IPurseClient purse, SimulatedCall call) =>
            {
                string key = $"{call.Client} {call.Number}";
                await Task.WhenAll(
                    purse.WithIdempotencyKey(key).MoveAsync("a", "b", 1).AsTask(),
                    purse.WithIdempotencyKey(key).MoveAsync("a", "b", 1).AsTask(),
                    purse.MoveAsync("b", "a", 1).AsTask());
                await purse.AllAsync(ReadConsistency.Local);
                using var patience = new CancellationTokenSource(TimeSpan.FromMilliseconds(30), call.Time);
                try
                {
                    await purse.AllAsync(cancellationToken: patience.Token);
                }
                catch (OperationCanceledException) when (patience.IsCancellationRequested)
                {
                    // A timeout in virtual time, so it is the same in every run.
                }
            })
            .RunAsync(5);
        Assert.True(run.Answered > 50, $"{run.Answered} answered");
    }

    [Fact]
    public async Task A_script_defines_faults_and_their_times()
    {
        ClusterRun run = await Coins(Faults.Script(new FaultScript()
            .At(TimeSpan.FromSeconds(3)).Cut(1, 3).PowerCut(2, downFor: TimeSpan.FromSeconds(2))
            .At(TimeSpan.FromSeconds(6)).Heal().Kill(1).StepClock(3, TimeSpan.FromHours(-1))
            .At(TimeSpan.FromSeconds(9)).Isolate(1).FailNextSync(2).SlowDisk(3, TimeSpan.FromSeconds(1))
            .At(TimeSpan.FromSeconds(11)).Heal().Pause(3, TimeSpan.FromSeconds(2)).FailNextWrite(2))).RunAsync(2);
        Assert.Equal(1, run.Faults[NodeLevel.SimulatedFault.PowerCut]);
        Assert.Equal(1, run.Faults[NodeLevel.SimulatedFault.ProcessKilled]);
        Assert.Equal(1, run.Faults[NodeLevel.SimulatedFault.OneWayPartition]);
        Assert.Equal(1, run.Faults[NodeLevel.SimulatedFault.Partition]);
        Assert.Equal(1, run.Faults[NodeLevel.SimulatedFault.FailedSync]);
        Assert.Equal(1, run.Faults[NodeLevel.SimulatedFault.FailedWrite]);
        Assert.Equal(1, run.Faults[NodeLevel.SimulatedFault.LongPause]);
    }

    [Fact]
    public async Task Invalid_settings_are_refused_before_the_run()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => SimulatedCluster.Of<Purse>().RunAsync(1));
        await Assert.ThrowsAsync<InvalidOperationException>(() => Coins(Faults.Script(new FaultScript().Kill(4))).RunAsync(1));
        await Assert.ThrowsAsync<InvalidOperationException>(() => Coins(Faults.None).Invariant("other", (Alarms _) => false).RunAsync(1));
        Assert.Throws<ArgumentException>(() =>
            SimulatedCluster.Of<Purse>().Clients(1, (IInconsistentClient _, SimulatedCall _) => Task.CompletedTask));
    }

    private static SimulatedCluster<Purse> Coins(Faults faults) => SimulatedCluster.Of<Purse>()
        .Faults(faults)
        .Duration(TimeSpan.FromSeconds(12))
        .Invariant("coins are kept", purse => purse.Total == 1000)
        .Clients(2, async (IPurseClient purse, SimulatedCall call) =>
        {
            await purse.MoveAsync(Names[call.Random.Between(0, 2)], Names[call.Random.Between(0, 2)], call.Random.Between(1, 20));
            if (call.Random.Chance(300))
                Assert.Equal(1000, (await purse.AllAsync()).Sum());
        });
}
