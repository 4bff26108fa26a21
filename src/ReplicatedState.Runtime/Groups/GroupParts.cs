using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Space;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Telemetry;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// The parts of a group, each with the parts and services that it needs. <see cref="GroupReplica"/> keeps the order in which they act.
/// </summary>
internal sealed class GroupParts
{
    private const int PayloadSlabBytes = 64 * 1024;

    /// <summary>Puts the parts together.</summary>
    /// <param name="services">What the node provides.</param>
    /// <param name="shard">The shard that runs the group.</param>
    /// <param name="group">The group's description in the cluster's records.</param>
    /// <param name="log">The group's log.</param>
    /// <param name="boot">What the disk has of the core's state.</param>
    /// <param name="mail">The way in which the workers reach the group.</param>
    /// <param name="publish">Publishes the group's status, with the hash of the state if there is one, and returns it.</param>
    public GroupParts(
        GroupServices services,
        Shard shard,
        ClusterGroup group,
        GroupLog log,
        PersistedState boot,
        GroupMail mail,
        Func<UInt128?, GroupStatus> publish)
    {
        NodeContext node = services.Node;
        ClusterView view = services.View;
        DiskSpace space = services.Space;
        RaftOptions raft = node.Options.Raft;
        Core = new RaftCore(
            CoreSettings.For(node.Options, node.Identity.RaftId, group.Id),
            boot,
            log,
            new CoreRandom(services.Entropy.DrawUInt64()),
            services.Transitions);
        Log = log;
        Storage = new GroupStorage(services.Storage, shard, group.Id, mail);
        Reports = new MemberReports(2L * raft.ElectionTimeoutMaxMs);
        CatchingUp = new CatchingUp(2L * raft.HeartbeatIntervalMs);
        FollowerReads = new FollowerReads(node, CatchingUp);

        var calls = new CallTelemetry(node, services.Metrics, group.Name);
        Telemetry = new EntryTelemetry(
            Core, new EntryLatencies(services.Metrics, group.Name, view, node.Clock), new EntryTraces(node, Core, view, calls));
        Elections = new ElectionCount(us => services.Metrics.Election.Record(us, NodeMetrics.Group(group.Name)));

        StateMachineDefinition? definition = services.Machines.DefinitionOf(group.Machine);
        var statistics = new CallStatistics(isStriped: definition is { Manifest.ConcurrentQueries: true });
        Completions = new Completions(group.Id, node, view, services.Peers, services.Admission, statistics, calls);
        var waiters = new ProposalWaiters(Completions);
        var pendingWatches = new PendingWatches(Completions);
        Reads = new PendingReads(node, group.Id, Completions);
        Calls = new PendingCalls(waiters, Reads, pendingWatches);
        Watches = new Watches(node, group, Machine, CatchingUp, pendingWatches, Reads, Completions);
        Lease = new PublishedLease(Core, shard.Clock);
        var slowCalls = new SlowCallLog(node, group.Name, group.Id == GroupId.System ? null : definition?.Manifest);
        Queries = new Queries(
            node, group, Core, Machine, shard.Clock, Lease, Reads, Watches, services.Cursors, Completions, slowCalls.Queries());

        var backlog = new SnapshotBacklog(node.Clock.MonotonicMs);
        Loans = new MachineLoans(shard.Workers, group, Core, Machine, mail);
        var costs = new CommandCosts(Machine, shard.Workers.HandOverCost, shard.Backlog, slowCalls.Commands());
        Apply = new ApplyLoop(
            node, group, view, Core, log, Machine, Loans, waiters, Reads, Queries, Completions, backlog, costs, slowCalls, boot.Applied);
        var timerTimes = new TimerTimes(slowCalls.Timers(), node.Clock);
        if (definition is not null)
            Machines = new MachineSource(group.Id, definition, group.Genesis, node.Options.KnownBehaviorLevel, Apply, timerTimes);
        var versions = new GroupVersions(group, view, Machine, Machines);
        Payloads = new PayloadWriter(services.Slabs, PayloadSlabBytes);
        var window = new CommitWindow(node, Core, services.Commits, new CommitTurns.Place(group.Id, shard));
        Lag = new VoterLag(Core, Apply, shard.Workers, new Headroom(node), services.Commits);
        var queue = new CommandQueue(node, Core, Apply, CatchingUp, window, Lag, services.Admission, Completions);
        Proposals = new Proposals(
            node,
            Core,
            Machine,
            space,
            Reports,
            services.Memory,
            new CommandChecks(group, Core, Machine, versions, new CommandLimit(node, services.Handshake.Heard), Completions),
            Payloads,
            queue,
            window,
            waiters,
            Completions,
            Telemetry);

        var own = new OwnHashes(Machine);
        var applied = new HashComparison(node.Identity.RaftId);
        var states = new HashComparison(node.Identity.RaftId);
        var sentences = new DistrustSentences(node, group, own, services.Distrust);
        Hasher = new StateHasher(node, group, Machine, Loans, Apply, own, states);
        Confirmation = new HashConfirmation(node, group, Core, applied, Reports, services.Sender, log.Snapshot.Index);
        Trust = new ReplicaTrust(
            node, group, view, Core, Machine, own, Confirmation, sentences, Calls, Completions, services.Snapshots, mail);
        var witnesses = new Witnesses(Core, patienceMs: 2L * raft.ElectionTimeoutMaxMs);
        var orders = new StateHashOrders(Core, own, Reports, firstPauseMs: 2L * raft.ElectionTimeoutMaxMs);
        Comparison = new LeaderComparison(
            node, group, view, Core, Machine, own, Trust, sentences, Reports, services.Sender, witnesses, orders, applied, states);
        Incoming = new IncomingCalls(Core, Machine, Trust, Queries, Watches, Proposals, Completions);
        Encoding = new EncodingAgreement(
            node, group, view, Core, Machine, Machines?.Manifest, services.Peers, services.Handshake, services.EncodingNews);

        Compaction = new LogCompaction(node, group, Core, log, Reports, services.Peers, backlog, space, Storage);
        Capture = new SnapshotCapture(
            node,
            group,
            Core,
            log,
            Machine,
            Machines,
            Loans,
            Apply,
            backlog,
            new SnapshotSchedule(node, Core, log, Machine, backlog, Reports, space),
            Confirmation,
            CatchingUp,
            services.Memory,
            services.Captures,
            Compaction,
            services.Snapshots,
            Storage,
            mail,
            services.Metrics);
        Installation = new SnapshotInstallation(
            node,
            group,
            view,
            Core,
            log,
            Machine,
            Machines,
            Loans,
            Apply,
            backlog,
            Compaction,
            Trust,
            waiters,
            services.Store,
            services.SnapshotFiles,
            services.Snapshots,
            Storage);

        Time = new LogTime(node, group, view, Core, Machine, space, Reports, Proposals);
        Report = new LeaderReport(node, group, Core, log, Machine, space, services.Storage, own, Trust, Installation, services.Sender);
        Succession = new Succession(node, view, services.Peers, Core, Reports, waiters);
        Handover = new LogHandover(node, Core, Trust, sentences, Succession);
        CommitWatch = new CommitWatch(node, group, Core, services.Peers);
        Defeats = new Defeats(raft);
        Yielding = new Yielding(
            node, group, Core, Machine, versions, space, services.Storage, services.Peers, Succession, Loans, Installation, CommitWatch,
            CatchingUp, Defeats);
        Activation = new VersionActivation(node, group, Core, log, Machine, versions, space, Proposals);
        Membership = new MembershipChanges(node, group, Core, Succession, Comparison, Reports);
        Operators = new OperatorRequests(Machine, Loans, Capture, Comparison, Succession, node.Heap, publish);
        var idleness = new Idleness(
            node, Core, group.Id, Machine, Loans, Calls, queue, Capture, Installation, Time, Reports, services.Peers);
        Quiescence = new Quiescence(node, group.Id, Core, services.Heartbeats, idleness, statistics, Reports, CatchingUp, CommitWatch);
        var report = new StatusReport(
            node,
            group,
            view,
            Core,
            log,
            Machine,
            versions,
            Reports,
            CatchingUp,
            Apply,
            Capture,
            Installation,
            Trust,
            Comparison,
            Encoding,
            Time,
            statistics,
            Elections,
            queue,
            waiters,
            backlog,
            Quiescence);
        Status = new PublishedStatus(report, Core, statistics, shard, node);
    }

    public RaftCore Core { get; }

    public GroupLog Log { get; }

    public GroupStorage Storage { get; }

    public GroupMachineSlot Machine { get; } = new();

    /// <summary>Makes machines of the group; null if this binary lacks the machine.</summary>
    public MachineSource? Machines { get; }

    public Completions Completions { get; }

    public IncomingCalls Incoming { get; }

    public PendingCalls Calls { get; }

    public PayloadWriter Payloads { get; }

    public Proposals Proposals { get; }

    public VoterLag Lag { get; }

    public PendingReads Reads { get; }

    public PublishedLease Lease { get; }

    public Queries Queries { get; }

    public Watches Watches { get; }

    public MachineLoans Loans { get; }

    public ApplyLoop Apply { get; }

    public SnapshotCapture Capture { get; }

    public SnapshotInstallation Installation { get; }

    public StateHasher Hasher { get; }

    public HashConfirmation Confirmation { get; }

    public ReplicaTrust Trust { get; }

    public LeaderComparison Comparison { get; }

    public EncodingAgreement Encoding { get; }

    public MemberReports Reports { get; }

    public LeaderReport Report { get; }

    public CatchingUp CatchingUp { get; }

    /// <summary>Whether this replica answers queries promptly as a follower.</summary>
    public FollowerReads FollowerReads { get; }

    public LogTime Time { get; }

    public Succession Succession { get; }

    public LogCompaction Compaction { get; }

    public LogHandover Handover { get; }

    public Yielding Yielding { get; }

    public Defeats Defeats { get; }

    public CommitWatch CommitWatch { get; }

    public VersionActivation Activation { get; }

    public MembershipChanges Membership { get; }

    public OperatorRequests Operators { get; }

    public ElectionCount Elections { get; }

    public EntryTelemetry Telemetry { get; }

    public Quiescence Quiescence { get; }

    public PublishedStatus Status { get; }
}
