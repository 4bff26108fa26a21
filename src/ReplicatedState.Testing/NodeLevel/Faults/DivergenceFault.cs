namespace ReplicatedState.Testing.NodeLevel;

/// <summary>
/// One replica executes one command wrongly, as a nondeterministic machine would. While there are no other faults, the cluster must soon
/// detect which replica is wrong, and put its machine in quarantine. After that all other faults may occur again, and in the end the
/// machine must have the right state. Half of the runs keep their other faults going instead, and then only the end is checked.
/// </summary>
internal sealed class DivergenceFault : NodeFault
{
    private const byte MustBeDetected = 1;
    private const int RetryUs = 400_000;
    private SimulatedStation? _station;

    public override FaultKind Kind => FaultKind.Divergence;

    public override byte Code => 110;

    protected override bool Recurs => false;

    private int BoundUs => 4_000_000 + (4_000 * Simulation.Options.ElectionMsMax);

    private bool IsAmidFaults => Setting.Detail == 1;

    public override FaultSetting Draw(SeededRandom random) =>
        new(random.OneOf(0, 0, random.Between(4_000_000, 18_000_000)), random.Between(0, 1));

    public override void Begin()
    {
        NodeFaults faults = Simulation.Options.Faults;
        // A wrong replica and one that is lost permanently would be two of three.
        if (Setting.Value > 0
            && faults[FaultKind.DiskDamage].Value == 0
            && faults[FaultKind.RestoredBackup].Value == 0
            && faults[FaultKind.Operators].Value == 0
            && Simulation.Options.Nodes >= 3)
            PlanStep(Setting.Value, step: 0);
    }

    public override void End()
    {
        foreach (SimulatedStation station in Simulation.Stations)
            station.Slow.WrongCommands = 0;
    }

    public override bool IsSettled() => _station is not { Slow.HasDiverged: true };

    public override string Describe() => IsSettled() ? "" : $"n{_station!.Number + 1} has a wrong state";

    protected override void Inject()
    {
        if (_station is not null)
            return;
        if (!IsAmidFaults && !Simulation.IsHealthy)
        {
            PlanStep(RetryUs, step: 0);
            return;
        }

        SimulatedStation station = _station = Simulation.AnyStation(Random);
        station.Slow.WrongCommands = 1;
        Simulation.Log?.Note(station.Number, "will execute a command wrongly");
        if (IsAmidFaults)
            return;
        Simulation.SuspendFaults(BoundUs);
        PlanStep(BoundUs, MustBeDetected, station.Number);
    }

    protected override void RunStep(in NodeEvent e)
    {
        SimulatedStation station = Simulation.Stations[e.Node];
        if (station.Slow.HasDiverged && !station.Trouble.IsDivergenceDetected)
            throw new SimulationViolationException(
                "I6", $"the wrong state of n{station.Number + 1} was not detected within {BoundUs / 1000} ms without other faults");
        station.Slow.WrongCommands = 0;
    }
}
