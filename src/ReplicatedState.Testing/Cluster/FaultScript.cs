using ReplicatedState.Testing.NodeLevel;

namespace ReplicatedState.Testing;

/// <summary>
/// A schedule of faults, for tests of one situation. Nodes are numbered from 1. Times are those of the run and count from its start.
/// </summary>
/// <remarks>
/// Nodes start within the first two seconds; a power cut or a kill waits for that. All faults end with the run's duration, or a second
/// after the last step if that is later.
/// </remarks>
/// <example><code>Faults.Script(new FaultScript().At(TimeSpan.FromSeconds(5)).Cut(1,
/// 3).At(TimeSpan.FromSeconds(6)).PowerCut(2).At(TimeSpan.FromSeconds(9)).Heal())</code></example>
public sealed class FaultScript
{
    private readonly List<ScriptedStep> _steps = [];
    private TimeSpan _at;

    internal IReadOnlyList<ScriptedStep> Steps => [.. _steps];

    /// <summary>Sets the time at which the following faults happen.</summary>
    /// <param name="time">Since the start of the run; not negative.</param>
    public FaultScript At(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        _at = time;
        return this;
    }

    /// <summary>The node loses power, and all data that it had not synced. It restarts after the given time.</summary>
    /// <param name="node">The node's number.</param>
    /// <param name="downFor">How long it stays down; one second by default.</param>
    public FaultScript PowerCut(int node, TimeSpan? downFor = null) => Ending(downFor, node, (run, station) =>
    {
        run.Counts.Add(SimulatedFault.PowerCut);
        run.Crash(station, Us(downFor ?? TimeSpan.FromSeconds(1)));
    });

    /// <summary>The node's process is killed, while its host continues to run. It restarts after the given time.</summary>
    /// <param name="node">The node's number.</param>
    /// <param name="downFor">How long it stays down; one second by default.</param>
    public FaultScript Kill(int node, TimeSpan? downFor = null) => Ending(downFor, node, (run, station) =>
    {
        run.Counts.Add(SimulatedFault.ProcessKilled);
        run.Kill(station, Us(downFor ?? TimeSpan.FromSeconds(1)));
    });

    /// <summary>The node is paused for a while, as by its operating system.</summary>
    public FaultScript Pause(int node, TimeSpan time) => Lasting(time, node, (run, station) =>
    {
        run.Counts.Add(Us(time) > run.Options.ElectionMsMax * 1000L ? SimulatedFault.LongPause : SimulatedFault.ShortPause);

        // The node's events are moved to this time, and the end of the faults wouldn't bring them back.
        station.PausedUntilUs = Math.Min(run.Clock.NowUs + Us(time), run.Options.FaultyUs);
    });

    /// <summary>The link from one node to another is cut. The opposite direction still works.</summary>
    public FaultScript Cut(int from, int to) => Do([from, to], run =>
    {
        run.Counts.Add(SimulatedFault.OneWayPartition);
        run.Network.Cut(from - 1, to - 1);
    });

    /// <summary>The node is cut off from all others. Clients still reach it.</summary>
    public FaultScript Isolate(int node) => Do([node], run =>
    {
        run.Counts.Add(SimulatedFault.Partition);
        run.Network.Isolate(node - 1);
    });

    /// <summary>All links work again.</summary>
    public FaultScript Heal() => Do([], run => run.Network.Heal());

    /// <summary>The node's next write to its disk fails with an I/O error, on which the node must stop itself.</summary>
    public FaultScript FailNextWrite(int node) => OnNode(node, (_, station) => station.Disk.FailWriteAt = station.Disk.Writes + 1);

    /// <summary>The node's next sync fails with an I/O error, on which the node must stop itself.</summary>
    public FaultScript FailNextSync(int node) => OnNode(node, (_, station) => station.Disk.FailSyncAt = station.Disk.Syncs + 1);

    /// <summary>Syncs of the node's disk take up to half a second for a while.</summary>
    public FaultScript SlowDisk(int node, TimeSpan time) => Lasting(time, node, (run, station) =>
    {
        run.Counts.Add(SimulatedFault.SlowDisk);
        station.Trouble.SlowUntilUs = run.Clock.NowUs + Us(time);
    });

    /// <summary>The node's wall clock is set, forwards or backwards.</summary>
    public FaultScript StepClock(int node, TimeSpan by) => OnNode(node, (run, station) =>
    {
        run.Counts.Add(SimulatedFault.ClockStep);
        station.Clock.Step((long)by.TotalMilliseconds);
    });

    private static long Us(TimeSpan time) => (long)time.TotalMicroseconds;

    /// <summary>Ends the process of a node that runs, or that hasn't had its first start yet.</summary>
    private FaultScript Ending(TimeSpan? downFor, int node, Action<NodeSimulation, SimulatedStation> end)
    {
        return Lasting(downFor, node, Try);

        void Try(NodeSimulation run, SimulatedStation station)
        {
            if (station.Incarnation == 0)
                run.Plan(run.Clock.NowUs + 1000, new NodeEvent(NodeEventKind.Callback) { Callback = () => Try(run, station) });
            else if (station.IsUp && run.IsFaulty)
                end(run, station);
        }
    }

    /// <summary>A run ends with all nodes working, so no fault lasts for ever.</summary>
    private FaultScript Lasting(TimeSpan? time, int node, Action<NodeSimulation, SimulatedStation> action)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time ?? TimeSpan.Zero, TimeSpan.Zero, nameof(time));
        return OnNode(node, action);
    }

    private FaultScript OnNode(int node, Action<NodeSimulation, SimulatedStation> action) =>
        Do([node], run => action(run, run.Stations[node - 1]));

    private FaultScript Do(int[] nodes, Action<NodeSimulation> action)
    {
        foreach (int node in nodes)
            ArgumentOutOfRangeException.ThrowIfLessThan(node, 1);
        _steps.Add(new ScriptedStep(_at, nodes.Length == 0 ? 0 : nodes.Max(), action));
        return this;
    }
}

/// <summary>One step of a script.</summary>
/// <param name="At">The time of the step.</param>
/// <param name="HighestNode">The highest node number in the step.</param>
/// <param name="Do">Injects the fault.</param>
internal sealed record ScriptedStep(TimeSpan At, int HighestNode, Action<NodeSimulation> Do);
