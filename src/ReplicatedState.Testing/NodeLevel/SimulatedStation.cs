using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Testing.NodeLevel;

/// <summary>The host of a node: everything that survives a restart of the node, and the current node.</summary>
internal sealed class SimulatedStation(int number, ulong diskSeed, long wallSkewMs, StationClock clock, SlowCommands slow)
{
    private LogWitness _witness = new();

    public int Number => number;

    /// <summary>The log, if it isn't a journal on the disk.</summary>
    public SimulatedLogMedium Log { get; private set; } = new();

    /// <summary>The disk, with the identity, the snapshots, and the journal if there is one.</summary>
    public SimulatedDisk Disk { get; private set; } = new(diskSeed);

    /// <summary>Its clocks.</summary>
    public StationClock Clock { get; } = clock;

    /// <summary>Its current faults.</summary>
    public StationTrouble Trouble { get; } = new();

    /// <summary>The machines that its node hosts from its next start on. They represent the binary.</summary>
    public required IReadOnlyList<MachineRegistration> Machines { get; set; }

    /// <summary>The newest behaviour level that its node knows from its next start on. It represents the release of the library.</summary>
    public int KnownBehaviorLevel { get; set; } = BehaviorLevels.Newest;

    /// <summary>The duration and the faults of its machine's commands.</summary>
    public SlowCommands Slow { get; } = slow;

    /// <summary>How often a machine was moved from its shard to a worker, in all incarnations of the node that have ended.</summary>
    public long HandOvers { get; private set; }

    /// <summary>The number of snapshots from leaders that were installed, in all incarnations of the node that have ended.</summary>
    public long Installs { get; private set; }

    public ReplicatedNode? Node { get; private set; }

    public SimulatedScheduler? Scheduler { get; private set; }

    public int Incarnation { get; private set; }

    public long PausedUntilUs { get; set; }

    public bool IsUp => Node is not null;

    /// <summary>How often all of its data was lost.</summary>
    public int Wipes { get; private set; }

    /// <summary>The name of a node, from which its number can be read.</summary>
    public static string NameOf(int number) => string.Create(System.Globalization.CultureInfo.InvariantCulture, $"n{number + 1}");

    /// <summary>Starts the node from the contents of the disk.</summary>
    public void Start(
        NodeSimulationOptions options,
        SimulatedScheduler scheduler,
        SimulatedTransport transport,
        SeededRandom entropy,
        ILoggerFactory? loggers)
    {
        if (Disk.IsOff)
            Disk.PowerOn();
        Scheduler = scheduler;
        PausedUntilUs = 0;
        var services = new NodeServices
        {
            OpenLogStore = directory => _witness.Watch(OpenLog(directory, options)),
            Disk = Disk,
            Transport = transport,
            Scheduler = scheduler,
            Clock = new SkewedClock(Clock, wallSkewMs, Slow),
            Entropy = entropy,
            Loggers = loggers ?? NullLoggerFactory.Instance,
        };
        Node = new ReplicatedNode(ToNodeOptions(options), services, Machines);
        Node.Start();
    }

    /// <summary>Counts a new start, before any event of it is planned.</summary>
    public int BeginIncarnation() => ++Incarnation;

    /// <summary>Ends the process. What it had written remains.</summary>
    public void Kill()
    {
        EndIncarnation();
        Scheduler = null;
        PausedUntilUs = 0;
        Log.Sync();
        Disk.KillProcess();
    }

    /// <summary>Removes all data.</summary>
    public void Wipe(ulong seed)
    {
        Log = new SimulatedLogMedium();
        _witness = new LogWitness();
        Disk = new SimulatedDisk(seed);
        Wipes++;
    }

    /// <summary>Replaces the disk by an old copy. What the copy lacks doesn't count as lost.</summary>
    public void Restore(SimulatedDisk backup)
    {
        _witness = new LogWitness();
        Disk = backup;
    }

    /// <summary>Cuts the power.</summary>
    public void Crash(SeededRandom random)
    {
        EndIncarnation();
        Scheduler = null;
        PausedUntilUs = 0;
        Log.LosePower(random);
        if (!Disk.IsOff)
            Disk.CutPower();
    }

    /// <summary>Removes the node, but keeps its statistics.</summary>
    public void EndIncarnation()
    {
        foreach (GroupStatus group in Node?.Status.Groups ?? [])
        {
            HandOvers += group.ApplyHandOvers;
            Installs += group.SnapshotsInstalled;
        }

        Slow.OnEnd();
        Node = null;
    }

    private ILogStore OpenLog(DataDirectory directory, NodeSimulationOptions options)
    {
        if (options.OpenLogStore is { } open)
            return open(Disk, directory.LogPath);
        if (!options.UsesJournal)
            return new SimulatedLogStore(Log);
        return JournalLogStore.Open(
            Disk, directory.LogPath, new JournalLogStoreOptions
            {
                SegmentBytes = options.JournalSegmentBytes,
                ZeroFillBytes = 8 * 1024,
                GatheredBytesMax = 16 * 1024,
                RecordsNewestSegment = true,
            });
    }

    private NodeOptions ToNodeOptions(NodeSimulationOptions options) => new()
    {
        Name = NameOf(number),
        ClusterLabel = "simulated",
        PeerAddress = SimulatedStreams.AddressOf(number),
        Peers = [.. PeersOf(options).Select(i => new PeerAddress(NameOf(i), SimulatedStreams.AddressOf(i)))],
        Shards = options.Shards,
        Upgrade = new UpgradeOptions { AutoActivate = options.ActivatesByItself },
        KnownBehaviorLevel = KnownBehaviorLevel,
        QuiescesEagerly = options.LullUs > 0,
        Storage = new StorageOptions
        {
            Path = "/data",
            LowSpaceBytes = options.Faults[FaultKind.ShortSpace].Detail,
            LowSpacePercent = 0,
            SyncWrites = options.SyncWrites
        },
        Raft = new RaftOptions
        {
            HeartbeatIntervalMs = options.HeartbeatMs,
            ElectionTimeoutMinMs = options.ElectionMsMin,
            ElectionTimeoutMaxMs = options.ElectionMsMax,
            PreVote = options.PreVote,
            CheckQuorum = options.CheckQuorum,
            LeasePromiseMs = options.LeasePromiseMs,
            SnapshotThreshold = options.SnapshotThreshold,
            TrailingLogs = options.TrailingLogs,
            ReinstallQuarantined = !Trouble.StaysInQuarantine,
        },
    };

    /// <summary>
    /// Founders have each other as peers. A node that is added later, or that returns without its data, has all nodes as peers, so that it
    /// can't take itself for a founder.
    /// </summary>
    private IEnumerable<int> PeersOf(NodeSimulationOptions options)
    {
        FaultSetting operators = options.Faults[FaultKind.Operators];
        if (operators.Value > 0 && (Wipes > 0 || number >= options.Nodes))
            return Enumerable.Range(0, options.Nodes + operators.Detail);
        return options.Nodes == 1 ? [] : Enumerable.Range(0, options.Nodes);
    }
}
