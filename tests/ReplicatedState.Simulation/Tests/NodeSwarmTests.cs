using ReplicatedState.Testing;
using ReplicatedState.Testing.NodeLevel;

namespace ReplicatedState.Simulation.Tests;

/// <summary>A few seeds of whole nodes. The program in this project runs hundreds.</summary>
public sealed class NodeSwarmTests
{
    private const int Seeds = 12;

    [Fact]
    public void Whole_nodes_neither_lose_nor_repeat_commands_and_converge()
    {
        var violations = new List<string>();
        ulong acknowledged = 0;
        int starts = 0;
        long handOvers = 0;
        long slowAside = 0;
        long slowOnShard = 0;
        long installed = 0;
        int operations = 0;
        new SeedRunner(first: 1, Seeds, Environment.ProcessorCount, seed => NodeSimulation.Run(seed)).RunAll(result =>
        {
            acknowledged += result.Committed;
            starts += result.Elections;
            handOvers += result.HandOvers;
            slowAside += result.SlowCommandsAside;
            slowOnShard += result.SlowCommandsOnShard;
            installed += result.SnapshotsInstalled;
            operations += result.OperationsChecked;
            if (result.Violation is not null)
                violations.Add($"seed {result.Seed}: {result.Violation}");
        });
        Assert.True(violations.Count == 0, string.Join('\n', violations));
        Assert.True(acknowledged > Seeds * 50UL, $"only {acknowledged} commands were acknowledged");
        Assert.True(starts > Seeds * 4, $"there were only {starts} starts of nodes");
        Assert.True(handOvers > Seeds * 100, $"machines moved to workers only {handOvers} times");
        Assert.True(slowAside > 4 * slowOnShard, $"{slowAside} slow commands ran on workers and {slowOnShard} on shards");
        Assert.True(installed > 0, "no snapshot was installed");
        Assert.True(operations > (int)acknowledged, $"only {operations} operations were checked");
    }

    [Fact]
    public void Faults_meet_quiescent_groups_when_the_clients_pause()
    {
        var results = new List<SimulationResult>();

        new SeedRunner(first: 1, Seeds, Environment.ProcessorCount, seed => NodeSimulation.Run(seed, WithLulls)).RunAll(results.Add);

        Assert.All(results, result => Assert.Null(result.Violation));
        Assert.InRange(results.Count(result => result.SeenQuiescent > 0), Seeds / 3, Seeds);

        static NodeSimulationOptions WithLulls(NodeSimulationOptions options) =>
            options with { HeartbeatMs = options.ElectionMsMin / 5, LullUs = 5 * options.ElectionMsMax * 1000 };
    }

    [Fact]
    public void A_seed_always_gives_the_same_run_of_whole_nodes()
    {
        for (ulong seed = 20; seed <= 21; seed++)
            Assert.Equal(NodeSimulation.Run(seed), NodeSimulation.Run(seed));
    }

    [Fact]
    public void Acknowledging_before_the_sync_is_found_by_power_cuts() =>
        Assert.Matches(
            "I1:|I6:|I10:|node:|I11:",
            FirstFind(options => options with { SyncWrites = false, Faults = options.Faults.With(FaultKind.PowerCut, 800_000) }));

    [Fact]
    public void Retrying_without_a_session_is_found_as_duplicate_execution() =>
        Assert.Contains(
            "I10",
            FirstFind(options => options with { UseSessions = false, Faults = options.Faults.With(FaultKind.PowerCut, 800_000) }),
            StringComparison.Ordinal);

    private static string FirstFind(Func<NodeSimulationOptions, NodeSimulationOptions> plant)
    {
        const ulong SeedsMax = 30;
        for (ulong seed = 1; seed <= SeedsMax; seed++)
        {
            if (NodeSimulation.Run(seed, plant).Violation is { } violation)
                return violation;
        }

        throw new Xunit.Sdk.XunitException($"Not found within {SeedsMax} seeds.");
    }
}
