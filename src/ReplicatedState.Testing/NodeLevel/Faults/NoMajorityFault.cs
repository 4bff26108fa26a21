using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Testing.NodeLevel;

/// <summary>
/// The leader's replica, a second one of three, gets a wrong state while the first one is still in quarantine. Now no majority agrees on a
/// hash. All replicas must report that soon, and answer nothing. Then an operator chooses the state to keep, as the message says, and the
/// others reinstall from it. The first replica must not be reinstalled before that, so reinstallation is off when these runs start.
/// </summary>
internal sealed class NoMajorityFault : NodeFault
{
    private const byte CheckAgain = 1;
    private const int CheckEveryUs = 100_000;
    private const int RetryUs = 400_000;

    /// <summary>The time until the quarantine is on the disk and known to the leader.</summary>
    private const int SettleUs = 1_000_000;

    private Phase _phase;
    private SimulatedStation? _first;
    private SimulatedStation? _second;
    private long _sinceUs;
    private bool _hasDiverged;

    private enum Phase
    {
        Before,
        FirstDiverges,
        FirstIsDetected,
        SecondDiverges,
        NoMajority,
        Over,
    }

    public override FaultKind Kind => FaultKind.Standoff;

    public override byte Code => 120;

    protected override bool Recurs => false;

    private int BoundUs => 4_000_000 + (4_000 * Simulation.Options.ElectionMsMax);

    private bool IsOn => Setting.Value > 0 && Simulation.CanDiverge && Simulation.Options is { Nodes: 3, Upgrades: false } options
        && options.Faults[FaultKind.DiskDamage].Value == 0 && options.Faults[FaultKind.RestoredBackup].Value == 0
        && options.Faults[FaultKind.Operators].Value == 0 && options.Faults[FaultKind.Divergence].Value == 0;

    public override FaultSetting Draw(SeededRandom random) =>
        new(random.OneOf(0, random.Between(3_000_000, 8_000_000), random.Between(8_000_000, 15_000_000)));

    public override void Begin()
    {
        if (!IsOn)
            return;
        foreach (SimulatedStation station in Simulation.Stations)
            station.Trouble.StaysInQuarantine = true;
        PlanStep(Setting.Value, step: 0);
    }

    public override void End()
    {
        if (_phase == Phase.Before)
            Enter(Phase.Over);
    }

    public override bool IsSettled()
    {
        if (_phase is Phase.Before or Phase.Over)
            return true;
        Advance();
        return _phase == Phase.Over;
    }

    public override string Describe() => _phase is Phase.Before or Phase.Over ? "" : $"two wrong replicas: {_phase}";

    protected override void Inject()
    {
        SimulatedStation? leader = Simulation.IsHealthy ? LeaderOfMachine() : null;
        if (leader is null)
        {
            PlanStep(RetryUs, step: 0);
            return;
        }

        SimulatedStation[] followers = [.. Simulation.Stations.Where(station => station != leader)];
        _first = followers[Random.Between(0, followers.Length - 1)];
        Diverge(_first, Phase.FirstDiverges);
        PlanStep(CheckEveryUs, CheckAgain);
    }

    protected override void RunStep(in NodeEvent e)
    {
        Advance();
        if (_phase != Phase.Over)
            PlanStep(CheckEveryUs, CheckAgain);
    }

    private void Advance()
    {
        switch (_phase)
        {
            case Phase.FirstDiverges when _first!.Trouble.IsDivergenceDetected:
                Enter(Phase.FirstIsDetected);
                break;
            case Phase.FirstDiverges when !HasTime(_first!, "is wrong, and was not detected"):
                Finish();
                break;
            case Phase.FirstIsDetected when IsSettledSince && LeaderOfMachine() is { } leader:
                _second = leader;
                Diverge(leader, Phase.SecondDiverges);
                break;
            case Phase.SecondDiverges
                when _second!.Slow.HasDiverged && Simulation.Stations.All(station => station == _first || NamesNoMajority(station)):
                Enter(Phase.NoMajority);
                break;
            // The first replica lagged and got a snapshot. So a majority agrees after all, and must find the second one wrong.
            case Phase.SecondDiverges when !_first!.Slow.HasDiverged && GroupOf(_second!) is { IsInQuarantine: true }:
                Finish();
                break;
            case Phase.SecondDiverges when !HasTime(_second!, "is wrong too, and not all replicas have reported that no majority agrees"):
                Finish();
                break;
            case Phase.NoMajority when IsSettledSince:
                Simulation.Counts.Add(SimulatedFault.Standoff);
                Finish();
                break;
        }
    }

    private bool IsSettledSince => Simulation.Clock.NowUs >= _sinceUs + SettleUs;

    private void Enter(Phase phase)
    {
        _phase = phase;
        _hasDiverged = false;
        _sinceUs = Simulation.Clock.NowUs;
        if (phase != Phase.Over)
            Simulation.SuspendFaults(BoundUs);
    }

    private void Diverge(SimulatedStation station, Phase phase)
    {
        station.Slow.WrongCommands = 1;
        Simulation.Log?.Note(station.Number, "will execute a command wrongly");
        Enter(phase);
    }

    /// <summary>
    /// Whether there is time left for the detection. Returns false if no command arrived that could have been executed wrongly.
    /// </summary>
    private bool HasTime(SimulatedStation station, string wrong)
    {
        if (station.Slow.HasDiverged && !_hasDiverged)
        {
            _hasDiverged = true;
            _sinceUs = Simulation.Clock.NowUs;
            Simulation.SuspendFaults(BoundUs);
        }

        if (Simulation.Clock.NowUs < _sinceUs + BoundUs)
            return true;
        if (station.Slow.HasDiverged)
            throw new SimulationViolationException(
                "I6", $"the state of n{station.Number + 1} {wrong} within {BoundUs / 1000} ms without other faults");
        station.Slow.WrongCommands = 0;
        return false;
    }

    /// <summary>Acts as an operator: keeps the right state if no majority agreed, and lets the wrong replicas be reinstalled.</summary>
    private void Finish()
    {
        bool isUndecided = _phase == Phase.NoMajority;
        Enter(Phase.Over);
        Simulation.SuspendFaults(0);
        foreach (SimulatedStation station in Simulation.Stations)
        {
            station.Trouble.StaysInQuarantine = false;
            bool isKept = isUndecided && station != _first && station != _second;
            if (!isKept && !station.Slow.HasDiverged)
                continue;
            Simulation.Kill(station, downForUs: 10_000);
            if (isKept)
                KeepState(station);
        }
    }

    private void KeepState(SimulatedStation station)
    {
        const string directory = "/data/distrust";
        foreach (string file in station.Disk.ListFiles(directory))
            station.Disk.Delete($"{directory}/{file}");
        station.Disk.SyncDirectory(directory);
        Simulation.Log?.Note(station.Number, "an operator keeps its state");
    }

    private SimulatedStation? LeaderOfMachine() =>
        Simulation.Stations.FirstOrDefault(station => GroupOf(station) is { Role: RaftRole.Leader, HaltReason: null });

    private bool NamesNoMajority(SimulatedStation station) =>
        GroupOf(station)?.Quarantine?.Contains("no majority", StringComparison.Ordinal) == true;

    private GroupStatus? GroupOf(SimulatedStation station) =>
        station.Node?.Status.Groups.FirstOrDefault(group => group.Name == Simulation.OriginalMachines[0].Name);
}
