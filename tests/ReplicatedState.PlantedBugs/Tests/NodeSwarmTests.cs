using ReplicatedState.Testing;
using ReplicatedState.Testing.NodeLevel;

namespace ReplicatedState.PlantedBugs.Tests;

/// <summary>Planted bugs of the node around correct cores. The swarm of whole nodes must find them among other faults.</summary>
public sealed class NodeSwarmTests
{
    private static readonly NodeFaults Others = NodeFaults.None
        .With(FaultKind.PowerCut, 5_000_000)
        .With(FaultKind.Partition, 6_000_000)
        .With(FaultKind.BrokenStream, 3_000_000)
        .With(FaultKind.ProcessKill, 8_000_000);

    [Theory]
    [InlineData("SessionReadDoesNotWait")]
    [InlineData("LeaseIsAssumed")]
    [InlineData("FreshByHeartbeat")]
    public void A_stale_read_is_found(string bug) =>
        Assert.StartsWith(
            "I10",
            FirstFind(bug, seedsMax: 200, static (options, _) =>
                options with { Nodes = 3, Faults = options.Faults.With(FaultKind.Partition, 1_000_000) }),
            StringComparison.Ordinal);

    [Fact]
    public void Executing_by_the_version_of_the_binary_is_found() => Assert.Matches(
        "I6:|I7:|I10:|version:",
        FirstFind("VersionFromBinary", seedsMax: 30, static (options, seed) =>
            options with { Nodes = seed % 3 == 0 ? 5 : 3, Faults = Others.With(FaultKind.VersionUpgrade, 1_000_000, (int)(seed % 2)) }));

    [Fact]
    public void Counting_a_quarantined_replica_is_found() => Assert.StartsWith(
        "I6",
        FirstFind("QuarantinedCounted", seedsMax: 4, static (options, _) =>
            options with { Nodes = 3, Clients = 3, ThinkUs = 20_000, Faults = Others.With(FaultKind.Standoff, 4_000_000) }),
        StringComparison.Ordinal);

    [Fact]
    public void Comparing_hashes_of_different_indexes_is_found()
    {
        string violation = FirstFind(
            "IndexesMixedUp", seedsMax: 1, static (options, _) => options with { Nodes = 3, Faults = NodeFaults.None });
        Assert.StartsWith("I7", violation, StringComparison.Ordinal);
        Assert.Matches("its apply hash (differs|is)", violation); // doubted or quarantined, by how many followers have answered
    }

    /// <summary>The first violation that only the planted bug causes. The same seed without the bug must violate nothing.</summary>
    private static string FirstFind(string bug, ulong seedsMax, Func<NodeSimulationOptions, ulong, NodeSimulationOptions> adjust)
    {
        for (ulong seed = 1; seed <= seedsMax; seed++)
        {
            SimulationResult Run() => NodeSimulation.Run(seed, options => adjust(options, seed));
            if (Planted.With(bug, Run).Violation is not { } violation)
                continue;
            Assert.Null(Run().Violation);
            return violation;
        }

        throw new Xunit.Sdk.XunitException($"{bug} was not found within {seedsMax} seeds.");
    }
}
