using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Testing.NodeLevel;

// The time of faults. What each kind of fault does is in a file of its own under Faults.
public sealed partial class NodeSimulation
{
    private readonly NodeFault[] _faults = NodeFaultList.New();

    /// <summary>Whether faults still occur. After them, the cluster must recover.</summary>
    internal bool IsFaulty { get; private set; } = true;

    /// <summary>The faults that have really occurred so far.</summary>
    internal FaultCounts Counts { get; } = new();

    /// <summary>The time until which no other faults occur.</summary>
    internal long FaultsSuspendedUntilUs { get; private set; }

    /// <summary>Whether all nodes run and every group has a leader that all others follow closely.</summary>
    internal bool IsHealthy
    {
        get
        {
            if (!Stations.All(s =>
                s.IsUp && !s.Trouble.IsStopping && !s.Trouble.IsRetired && s.Trouble.Damage is null && s.PausedUntilUs <= Clock.NowUs))
                return false;
            int expected = _workload.Machines.Count + 1;
            return Stations.All(s => s.Node!.Status.Groups.Count == expected)
                && Stations.SelectMany(s => s.Node!.Status.Groups).Count(g => g.Role == RaftRole.Leader
                    && g.HaltReason is null
                    && g.Peers.All(p => p is { RecentlyActive: true, State: ProgressState.Replicate })) == expected;
        }
    }

    /// <summary>Ends all current faults, and lets no others occur for a while.</summary>
    internal void SuspendFaults(long forUs)
    {
        FaultsSuspendedUntilUs = Clock.NowUs + forUs;
        Network.Heal();
        foreach (SimulatedStation station in Stations)
        {
            station.PausedUntilUs = Math.Min(station.PausedUntilUs, Clock.NowUs);
            station.Trouble.SlowUntilUs = 0;
            station.Disk.CutPowerAt = null;
            Repair(station.Disk);
        }
    }

    private void OnDiverged(SimulatedStation station)
    {
        Log?.Note(station.Number, "has executed a command wrongly");
        _invariants.OnDiverged();
    }

    /// <summary>Records whether a wrong state was detected, and whether it is right again.</summary>
    private void TrackDivergence(SimulatedStation station, NodeStatus status)
    {
        if (!station.Slow.HasDiverged)
            return;
        bool isQuarantined = status.Groups.Any(g => g.Group != GroupId.System && g.Quarantine is not null);
        if (isQuarantined && !station.Trouble.IsDivergenceDetected)
        {
            station.Trouble.IsDivergenceDetected = true;
            Counts.Add(SimulatedFault.DivergedState);
            // Faults resume when the quarantine is on the disk. With two wrong replicas, the others have yet to report.
            if (!station.Trouble.StaysInQuarantine)
                FaultsSuspendedUntilUs = Math.Min(FaultsSuspendedUntilUs, Clock.NowUs + 300_000);
        }

        if (isQuarantined || !HasRecovered(station, [.. status.Groups.Where(g => g.Group != GroupId.System)]))
            return;
        station.Slow.HasDiverged = false;
        Log?.Note(station.Number, "has the right state again");
    }

    private bool HasRecovered(SimulatedStation station, List<GroupStatus> groups)
    {
        // Its state counts as right after it has installed that of a leader. From then on its status is checked like that of any other
        // node.
        if (station.Trouble.IsDivergenceDetected && groups.Exists(g => g.SnapshotsInstalled > 0))
            return true;
        // When a process ends, its wrong state is lost unless a snapshot contains it. The next process executes the command again, and may
        // reach the right state by itself. A lagging follower may also get the leader's snapshot before the verdict.
        return (station.Slow.HasEndedSince || groups.Exists(g => g.SnapshotsInstalled > 0))
            && groups.Count > 0
            && groups.TrueForAll(g => g.Applied >= station.Slow.DivergedAt && _invariants.IsKnownCorrect(g));
    }

    internal SimulatedStation AnyStation(SeededRandom random) => Stations[random.Between(0, Stations.Length - 1)];

    internal (int From, int To) AnyLink(SeededRandom random)
    {
        int from = AnyStation(random).Number;
        int to = random.Between(0, Stations.Length - 2);
        return (from, to >= from ? to + 1 : to);
    }

    /// <summary>Events for a paused node are postponed until it runs again, in the same order.</summary>
    private bool Postponed(long at, NodeEvent e)
    {
        if (e.Kind is not (NodeEventKind.Turn or NodeEventKind.Stream or NodeEventKind.Submit))
            return false;
        long until = Stations[e.Node].PausedUntilUs;
        if (until <= at)
            return false;
        _events.Add(until, e);
        return true;
    }

    /// <summary>The current faults, for the message of a violation.</summary>
    private string DescribeTrouble()
    {
        var trouble = new List<string>();
        foreach (SimulatedStation station in Stations)
        {
            string name = SimulatedStation.NameOf(station.Number);
            if (!station.IsUp)
                trouble.Add($"{name} is down");
            else if (station.PausedUntilUs > Clock.NowUs)
                trouble.Add($"{name} is paused");
            if (station.Trouble.SlowUntilUs > Clock.NowUs)
                trouble.Add($"the disk of {name} is slow");
            if (station.Trouble.IsSpaceLow)
                trouble.Add($"the disk of {name} is full");
            string[] cut = [.. Stations
                .Where(other => other != station && !Network.IsOpen(station.Number, other.Number))
                .Select(static other => SimulatedStation.NameOf(other.Number))];
            if (cut.Length > 0)
                trouble.Add($"{name} doesn't reach {string.Join(" and ", cut)}");
        }

        return trouble.Count == 0 ? "nothing" : string.Join("; ", trouble);
    }
}
