using ReplicatedState.Consensus;

namespace ReplicatedState.Testing.CoreLevel;

/// <summary>
/// The options that vary between simulated runs. <see cref="Draw"/> derives all of them from the seed, so that the seed determines the
/// whole run.
/// </summary>
public sealed record CoreSimulationOptions
{
    /// <summary>The number of nodes.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>The duration of the faults, in microseconds of simulated time.</summary>
    public long FaultyUs { get; init; } = 30_000_000;

    /// <summary>The time for the recovery after the faults, as a number of maximum election timeouts.</summary>
    public int ConvergeWithinElections { get; init; } = 60;

    /// <summary>The length of a tick in microseconds.</summary>
    public int TickUs { get; init; } = 25_000;

    /// <summary>The template for the configuration of every core, without its identity.</summary>
    public CoreConfig Core { get; init; } = new() { Self = new RaftId(1) };

    /// <summary>Whether some nodes are preferred as leaders.</summary>
    public bool Priorities { get; init; }

    /// <summary>The network while there are faults.</summary>
    public NetworkFaults Network { get; init; } = NetworkFaults.None;

    /// <summary>The mean time between cuts of links, in microseconds; 0 for none.</summary>
    public int PartitionEveryUs { get; init; }

    /// <summary>The mean time between crashes, in microseconds; 0 for none.</summary>
    public int CrashEveryUs { get; init; }

    /// <summary>The number of crashes, of a thousand, that affect all nodes at once.</summary>
    public int PowerCutPerMille { get; init; }

    /// <summary>The number of crashed nodes, of a thousand, that restart within 50 ms, before the others notice the crash.</summary>
    public int QuickRestartPerMille { get; init; } = 300;

    /// <summary>
    /// The mean time between pauses of a node (stopped by its operating system, with its memory intact), in microseconds; 0 for none.
    /// </summary>
    public int PauseEveryUs { get; init; }

    /// <summary>The mean time between suspensions of a host, which stop its monotonic clock, in microseconds; 0 for none.</summary>
    public int SuspendEveryUs { get; init; }

    /// <summary>The mean time between changes of a wall clock, in microseconds; 0 for none.</summary>
    public int SetWallClockEveryUs { get; init; }

    /// <summary>The maximum deviation of a node's monotonic clock from true time, in thousandths.</summary>
    public int ClockGainPerMilleMax { get; init; }

    /// <summary>The shortest sync of a disk, in microseconds.</summary>
    public int SyncUsMin { get; init; } = 200;

    /// <summary>The longest sync of a disk that isn't slow, in microseconds.</summary>
    public int SyncUsMax { get; init; } = 2_000;

    /// <summary>The number of syncs, of a thousand, that take up to a second.</summary>
    public int SlowSyncPerMille { get; init; }

    /// <summary>The maximum number of operations in one sync; 1 means no group commit.</summary>
    public int GroupCommitMax { get; init; } = int.MaxValue;

    /// <summary>The maximum time until the core is notified of a sync, in microseconds.</summary>
    public int ReportDelayUsMax { get; init; }

    /// <summary>The maximum time until committed entries are applied, in microseconds.</summary>
    public int ApplyDelayUsMax { get; init; }

    /// <summary>
    /// The number of applies, of a thousand, after which the state becomes durable, as that of a machine that keeps its state on disk.
    /// </summary>
    public int SaveStatePerMille { get; init; }

    /// <summary>The number of applied entries between two snapshots; 0 for no snapshots.</summary>
    public int SnapshotEveryEntries { get; init; }

    /// <summary>The number of entries below a snapshot that compaction keeps.</summary>
    public int TrailingEntries { get; init; }

    /// <summary>The mean time between proposals, in microseconds.</summary>
    public int ProposeEveryUs { get; init; } = 10_000;

    /// <summary>The maximum number of commands in a proposal.</summary>
    public int BatchMax { get; init; } = 4;

    /// <summary>The maximum size of a command in bytes.</summary>
    public int CommandBytesMax { get; init; } = 32;

    /// <summary>The mean time between reads, in microseconds.</summary>
    public int ReadEveryUs { get; init; } = 50_000;

    /// <summary>The mean time between interventions (leadership transfers, forced campaigns), in microseconds; 0 for none.</summary>
    public int InterveneEveryUs { get; init; }

    /// <summary>The mean time between orders to a node, usually the leader, not to lead for a while, in microseconds; 0 for none.</summary>
    public int DistrustEveryUs { get; init; }

    /// <summary>
    /// The number of acknowledgements of uncommitted entries, of a thousand, after which the member loses these entries. It restarts on an
    /// older copy of its disk and must report the loss. After a while it gets the original disk back. This affects one node at a time.
    /// </summary>
    public int LoseWritesPerMille { get; init; }

    /// <summary>The number of nodes beyond <see cref="Nodes"/>. They aren't members of the group until an operator adds them.</summary>
    public int Spares { get; init; }

    /// <summary>The mean time between changes of members, in microseconds; 0 for none.</summary>
    public int ReconfigureEveryUs { get; init; }

    /// <summary>Draws the options of a run from its seed.</summary>
    public static CoreSimulationOptions Draw(SeededRandom random)
    {
        int electionMin = random.Between(6, 20);
        int delayMin = random.Between(50, 1_000);
        int tickMs = random.Between(15, 50);
        int clockGain = random.OneOf(0, 1, 10, 50);
        bool checkQuorum = random.Chance(700);
        bool leases = checkQuorum && random.Chance(700);
        bool reconfigures = random.Chance(400);
        bool calm = random.Chance(100); // a run without faults shows errors that need none
        var options = new CoreSimulationOptions
        {
            Nodes = random.OneOf(3, 3, 3, 3, 3, 3, 5, 5, 5, 5, 4, 2),
            TickUs = tickMs * 1000,
            Core = new CoreConfig
            {
                Self = new RaftId(1),
                HeartbeatTicks = random.Between(1, 3),
                ElectionTicksMin = electionMin,
                ElectionTicksMax = electionMin + random.Between(2, 20),
                PreVote = random.Chance(700),
                CheckQuorum = checkQuorum,
                StoresCommit = electionMin % 3 == 0,
                TickMs = tickMs,
                LeasePromiseMs = leases ? electionMin * tickMs / random.OneOf(1, 1, 2) : 0,
                MaxClockDriftPerMille = 2 * clockGain,
                AbstainTicks = leases || random.Chance(200) ? electionMin + 2 : 0,
                AppendEntriesMax = random.OneOf(1, 2, 8, 64),
                AppendBytesMax = random.OneOf(64, 1024, 256 * 1024),
                InflightMessagesMax = random.OneOf(1, 2, 8, 32),
                InflightBytesMax = random.OneOf(256, 4096, 8 * 1024 * 1024),
                UncommittedBytesMax = random.OneOf(1024, 64 * 1024, 64 * 1024 * 1024),
                UnappliedBytesMax = random.OneOf(4096, 64 * 1024 * 1024),
                PendingReadsMax = random.OneOf(4, 65536),
                CaughtUpEntriesMax = random.OneOf(0, 10, 1024),
            },
            Priorities = random.Chance(300),
            Network = new NetworkFaults
            {
                DelayUsMin = delayMin,
                DelayUsMax = delayMin + random.OneOf(0, 500, 5_000, 20_000),
                LostPerMille = calm ? 0 : random.OneOf(0, 0, 10, 50, 200),
                DoubledPerMille = calm ? 0 : random.OneOf(0, 10, 50, 200),
                LatePerMille = calm ? 0 : random.OneOf(0, 2, 20, 150),
            },
            PartitionEveryUs = calm ? 0 : random.OneOf(0, 1_000_000, 3_000_000, 8_000_000),
            CrashEveryUs = calm ? 0 : random.OneOf(0, 1_000_000, 3_000_000, 8_000_000),
            PowerCutPerMille = random.OneOf(0, 100),
            PauseEveryUs = calm ? 0 : random.OneOf(0, 0, 3_000_000),
            SuspendEveryUs = calm ? 0 : random.OneOf(0, 0, 3_000_000),
            SetWallClockEveryUs = calm ? 0 : random.OneOf(0, 0, 2_000_000),
            ClockGainPerMilleMax = clockGain,
            SyncUsMin = random.OneOf(50, 400),
            SyncUsMax = random.OneOf(500, 5_000, 20_000),
            SlowSyncPerMille = random.OneOf(0, 5, 50),
            GroupCommitMax = random.OneOf(1, 3, int.MaxValue, int.MaxValue),
            ReportDelayUsMax = random.OneOf(0, 0, 1_000, 10_000),
            ApplyDelayUsMax = random.OneOf(0, 0, 2_000, 50_000),
            SaveStatePerMille = random.OneOf(0, 0, 50, 1000),
            SnapshotEveryEntries = random.OneOf(0, 20, 100, 400),
            TrailingEntries = random.OneOf(0, 5, 50),
            ProposeEveryUs = random.OneOf(10_000, 40_000, 40_000, 150_000),
            BatchMax = random.OneOf(1, 3, 8),
            CommandBytesMax = random.OneOf(8, 64, 400),
            ReadEveryUs = random.OneOf(50_000, 200_000, 1_000_000),
            InterveneEveryUs = random.OneOf(0, 0, 2_000_000, 500_000),
            Spares = reconfigures ? random.Between(0, 3) : 0,
            ReconfigureEveryUs = reconfigures ? random.OneOf(200_000, 1_000_000, 3_000_000) : 0,
        };
        return calm ? options : CoreSimulationProfile.Draw(random, options);
    }
}
