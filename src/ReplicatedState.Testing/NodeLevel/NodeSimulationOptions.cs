using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Testing.NodeLevel;

/// <summary>The options that vary between simulated runs of whole nodes. They are drawn from the seed.</summary>
public sealed record NodeSimulationOptions
{
    private const ulong ReadStream = 0x5EAD;
    private const ulong LullStream = 0x1011;

    /// <summary>The number of nodes.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>The duration of the faults, in microseconds of simulated time.</summary>
    public long FaultyUs { get; init; } = 30_000_000;

    /// <summary>The maximum time for the recovery after the faults, in microseconds.</summary>
    public long ConvergeWithinUs { get; init; } = 60_000_000;

    /// <summary>The heartbeat interval in milliseconds.</summary>
    public int HeartbeatMs { get; init; } = 100;

    /// <summary>The shortest election timeout in milliseconds.</summary>
    public int ElectionMsMin { get; init; } = 500;

    /// <summary>The longest election timeout in milliseconds.</summary>
    public int ElectionMsMax { get; init; } = 1000;

    /// <summary>Whether nodes ask for pre-votes before they campaign.</summary>
    public bool PreVote { get; init; } = true;

    /// <summary>Whether leaders without contact to a quorum step down.</summary>
    public bool CheckQuorum { get; init; } = true;

    /// <summary>The number of applied entries after which a snapshot is taken.</summary>
    public int SnapshotThreshold { get; init; } = 100;

    /// <summary>The number of entries below a snapshot that are kept.</summary>
    public int TrailingLogs { get; init; } = 20;

    /// <summary>The number of shards of a node.</summary>
    public int Shards { get; init; } = 1;

    /// <summary>The number of clients. Each one makes one call at a time.</summary>
    public int Clients { get; init; } = 3;

    /// <summary>The mean pause of a client between calls, in microseconds.</summary>
    public int ThinkUs { get; init; } = 20_000;

    /// <summary>The network while there are faults. Streams keep their order, and frames are lost only with their stream.</summary>
    public NetworkFaults Network { get; init; } = NetworkFaults.None;

    /// <summary>The number of commands, of a thousand, that are slow.</summary>
    public int SlowPerMille { get; init; }

    /// <summary>The maximum duration of a slow command, or of anything else that a machine's worker does, in microseconds.</summary>
    public int SlowUsMax { get; init; } = 1_000;

    /// <summary>The faults in addition to those of the network, and their rates.</summary>
    public NodeFaults Faults { get; init; } = NodeFaults.None;

    /// <summary>
    /// Whether the logs are journals on the simulated disks. Otherwise they are stores in memory that keep a prefix of the written data
    /// after a crash.
    /// </summary>
    public bool UsesJournal { get; init; } = true;

    /// <summary>
    /// Opens another log store in a directory of a simulated disk, which is then used instead of the journal; null for the journal.
    /// </summary>
    public Func<IDisk, string, ILogStore>? OpenLogStore { get; init; }

    /// <summary>The size of a journal segment in bytes.</summary>
    public int JournalSegmentBytes { get; init; } = 32 * 1024;

    /// <summary>The longest sync of the log on a disk that isn't slow, in microseconds.</summary>
    public int SyncUsMax { get; init; } = 2_000;

    /// <summary>False lets nodes acknowledge before they sync. The simulator must then detect what a power cut loses.</summary>
    public bool SyncWrites { get; init; } = true;

    /// <summary>
    /// For how many milliseconds after a message from a leader voters grant no vote to others, so that the leader may answer by its lease;
    /// 0 for no leases.
    /// </summary>
    public int LeasePromiseMs { get; init; }

    /// <summary>The seed from which clients draw the consistencies of their queries.</summary>
    public ulong ReadSeed { get; init; }

    /// <summary>
    /// For how long the simulation's own clients pause together, again and again, so that faults meet quiescent groups; 0 for never. Nodes
    /// then let groups become quiescent as early as they can.
    /// </summary>
    internal int LullUs { get; init; }

    /// <summary>
    /// Whether nodes are upgraded to a next version, if there is one. They aren't in runs with other orders or wrong states, whose effects
    /// couldn't be distinguished from those of an upgrade.
    /// </summary>
    internal bool Upgrades => Faults[FaultKind.VersionUpgrade].Value > 0
        && Faults[FaultKind.Operators].Value == 0 && Faults[FaultKind.RestoredBackup].Value == 0 && Faults[FaultKind.Divergence].Value == 0;

    /// <summary>Whether the nodes' release of the library is replaced.</summary>
    internal bool ReplacesReleases =>
        Faults[FaultKind.ReleaseUpgrade].Value > 0
        && Faults[FaultKind.Operators].Value == 0
        && Faults[FaultKind.RestoredBackup].Value == 0
        && Faults[FaultKind.Divergence].Value == 0
        && (Upgrades || Faults[FaultKind.Standoff].Value == 0);

    /// <summary>Whether versions and behaviour levels take effect automatically when all nodes know them.</summary>
    internal bool ActivatesByItself =>
        Upgrades ? Faults[FaultKind.VersionUpgrade].Detail > 0 : ReplacesReleases && Faults[FaultKind.ReleaseUpgrade].Detail > 0;

    /// <summary>False lets clients retry without sessions. The simulator must then detect commands that are executed twice.</summary>
    public bool UseSessions { get; init; } = true;

    /// <summary>The number of the event before which an attached debugger stops; 0 for none.</summary>
    public long BreakAtEvent { get; init; }

    /// <summary>Draws a run's options from its seed.</summary>
    /// <param name="random">The run's random numbers, of which none was drawn yet.</param>
    /// <param name="seed">The seed itself, for options that have separate random numbers.</param>
    public static NodeSimulationOptions Draw(SeededRandom random, ulong seed)
    {
        int heartbeat = random.Between(30, 120);
        int electionMin = heartbeat * random.Between(3, 8);
        bool calm = random.Chance(100);
        var options = new NodeSimulationOptions
        {
            Nodes = random.OneOf(3, 3, 3, 5, 1),
            HeartbeatMs = heartbeat,
            ElectionMsMin = electionMin,
            ElectionMsMax = electionMin * 2,
            PreVote = random.Chance(800),
            CheckQuorum = random.Chance(800),
            SnapshotThreshold = random.OneOf(0, 30, 200),
            TrailingLogs = random.OneOf(0, 10, 100),
            Shards = random.OneOf(1, 2),
            Clients = random.Between(1, 5),
            ThinkUs = random.OneOf(2_000, 20_000, 100_000),
            Network = new NetworkFaults
            {
                DelayUsMin = 100,
                DelayUsMax = random.OneOf(200, 2_000, 20_000),
                LatePerMille = calm ? 0 : random.OneOf(0, 1, 10),
                LateUsMax = 1_000_000,
            },
            Faults = calm ? NodeFaults.None : NodeFaultList.Draw(NodeFaults.None, FaultKind.BrokenStream, FaultKind.Pause, seed, random),
        };
        options = options with
        {
            SyncUsMax = random.OneOf(500, 5_000, 30_000),
            SlowPerMille = random.OneOf(0, 10, 300),
            SlowUsMax = random.OneOf(1_000, 20_000, 300_000),
            UsesJournal = random.Chance(800),
            JournalSegmentBytes = random.OneOf(4, 16, 64, 256) * 1024,
        };
        var reads = new SeededRandom(seed ^ ReadStream);
        options = options with
        {
            LeasePromiseMs = options.CheckQuorum ? reads.OneOf(0, electionMin / 2, electionMin) : 0,
            ReadSeed = reads.NextUInt64(),
            LullUs = new SeededRandom(seed ^ LullStream).Chance(250) ? 5 * options.ElectionMsMax * 1000 : 0,
        };
        return calm
            ? options
            : options with { Faults = NodeFaultList.Draw(options.Faults, FaultKind.Pause + 1, (FaultKind)int.MaxValue, seed, random) };
    }
}
