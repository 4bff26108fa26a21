using ReplicatedState.Testing;
using ReplicatedState.Testing.NodeLevel;

namespace ReplicatedState.Simulation.Tests;

/// <summary>Diverged replicas and disks restored from older copies, combined with other faults.</summary>
public sealed class NodeQuarantineTests
{
    private static readonly NodeFaults Others = NodeFaults.None
        .With(FaultKind.PowerCut, 5_000_000)
        .With(FaultKind.Partition, 6_000_000)
        .With(FaultKind.BrokenStream, 3_000_000)
        .With(FaultKind.ProcessKill, 8_000_000);

    [Fact]
    public void A_diverged_replica_is_quarantined_soon_and_recovers() =>
        OccursWithoutViolation(FaultKind.Divergence, SimulatedFault.DivergedState);

    [Fact]
    public void A_replica_that_diverges_amid_other_faults_has_the_right_state_in_the_end() =>
        DivergesWithoutViolation(seeds: 8, options => options with
        {
            SnapshotThreshold = 30,
            TrailingLogs = 0,
            FaultyUs = 15_000_000,
            Faults = Others.With(FaultKind.Divergence, 6_000_000, detail: 1),
        });

    [Fact]
    public void A_node_on_a_restored_backup_is_stopped_and_never_starts_on_that_disk_again() =>
        OccursWithoutViolation(FaultKind.RestoredBackup, SimulatedFault.RestoredBackup);

    [Fact]
    public void Without_a_majority_all_replicas_are_quarantined_until_an_operator_decides()
    {
        var counts = new FaultCounts();
        for (ulong seed = 1; seed <= 4; seed++)
        {
            SimulationResult result = NodeSimulation.Run(seed, options =>
                options with { Nodes = 3, Clients = 3, ThinkUs = 20_000, Faults = Others.With(FaultKind.Standoff, 4_000_000) });
            Assert.True(result.Violation is null, $"seed {seed}: {result.Violation}");
            counts.Add(result.Faults!);
        }

        Assert.True(counts[SimulatedFault.Standoff] > 0, $"it never happened: {counts}");
    }

    [Fact]
    public void A_correct_replica_that_is_quarantined_before_the_diverged_one_violates_no_invariant()
    {
        // Hashes are compared several times between two checks of the simulation. Within one check, a correct replica can be in quarantine
        // before the diverged one is noticed.
        DivergesWithoutViolation(seeds: 12, options => options with
        {
            HeartbeatMs = 5,
            ElectionMsMin = 25,
            ElectionMsMax = 50,
            Network = new NetworkFaults { DelayUsMin = 100, DelayUsMax = 200 },
            TrailingLogs = 0,
            SlowPerMille = 0,
            Clients = 5,
            FaultyUs = 12_000_000,
            Faults = NodeFaults.None.With(FaultKind.Divergence, 3_000_000),
        });
    }

    [Fact]
    public void A_divergence_that_ends_with_a_killed_process_is_not_expected_after_the_restart()
    {
        // Late messages of a voter delay the decision, and a restart forgets an undecided difference. The killed process had the diverged
        // state only in memory.
        DivergesWithoutViolation(seeds: 12, options => options with
        {
            HeartbeatMs = 100,
            ElectionMsMin = 500,
            ElectionMsMax = 1_000,
            Network = new NetworkFaults { DelayUsMin = 100, DelayUsMax = 2_000, LatePerMille = 30, LateUsMax = 1_000_000 },
            Clients = 3,
            FaultyUs = 20_000_000,
            Faults = NodeFaults.None.With(FaultKind.Divergence, 3_000_000).With(FaultKind.ProcessKill, 2_000_000),
        });
    }

    private static void DivergesWithoutViolation(ulong seeds, Func<NodeSimulationOptions, NodeSimulationOptions> adjust)
    {
        var counts = new FaultCounts();
        for (ulong seed = 1; seed <= seeds; seed++)
        {
            SimulationResult result = NodeSimulation.Run(
                seed, options => adjust(options with { Nodes = 3, UsesJournal = true, LeasePromiseMs = 0, ThinkUs = 20_000 }));
            Assert.True(result.Violation is null, $"seed {seed}: {result.Violation}");
            counts.Add(result.Faults!);
        }

        Assert.True(counts[SimulatedFault.DivergedState] >= (long)seeds / 2, $"too few divergences: {counts}");
    }

    private static void OccursWithoutViolation(FaultKind kind, SimulatedFault expected)
    {
        var counts = new FaultCounts();
        for (ulong seed = 1; seed <= 6; seed++)
        {
            SimulationResult result = NodeSimulation.Run(
                seed, options => options with { Nodes = seed % 3 == 0 ? 5 : 3, UsesJournal = true, Faults = Others.With(kind, 4_000_000) });
            Assert.True(result.Violation is null, $"seed {seed}: {result.Violation}");
            counts.Add(result.Faults!);
        }

        Assert.True(counts[expected] > 0, $"{expected} never happened: {counts}");
    }
}
