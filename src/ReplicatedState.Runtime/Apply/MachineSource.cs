using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Memory;

namespace ReplicatedState.Runtime.Apply;

/// <summary>Makes machines of one group in their initial state: the group's own, and copies that read a snapshot.</summary>
/// <param name="group">The group.</param>
/// <param name="definition">The application's machine.</param>
/// <param name="genesis">What the group began with.</param>
/// <param name="knownLevel">The newest behaviour level that this node knows.</param>
/// <param name="observer">Receives what the group's machine does.</param>
/// <param name="timerTimes">Measures the commands of timers.</param>
internal sealed class MachineSource(
    GroupId group, StateMachineDefinition definition, GroupGenesis genesis, int knownLevel, IApplyObserver observer, TimerTimes timerTimes)
{
    /// <summary>The machine's members.</summary>
    public StateMachineManifest Manifest => definition.Manifest;

    /// <summary>The executed commands. They are kept here, because a snapshot replaces the machine.</summary>
    public CommandCounts Counts { get; } = new(definition.Manifest.Commands);

    /// <summary>Whether this binary still runs the version that the group began with, so that it can apply the log from entry 1.</summary>
    public bool CanReplayWholeLog => genesis.MachineVersion >= Manifest.OldestVersion;

    /// <summary>A machine before entry 1.</summary>
    public GroupMachine New(HeapGuard? heap = null) =>
        new(group, definition, genesis, observer) { KnownLevel = knownLevel, Counts = Counts, TimerTimes = timerTimes, Heap = heap };
}
