using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Cursors;
using ReplicatedState.Runtime.Encodings;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Formation;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Persistence;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Snapshots;
using ReplicatedState.Runtime.Space;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Telemetry;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime;

/// <summary>The parts of a node that was started: what they are given, and the order in which they begin and end.</summary>
internal sealed class NodeParts
{
    private const long SlabBytesKept = 16L * 1024 * 1024;
    private readonly NodeServices _services;
    private readonly DataDirectory _directory;
    private readonly ILogStore _store;
    private readonly SnapshotStore _files;
    private readonly LogFetcher _fetcher;
    private readonly SnapshotWorker _snapshots;
    private readonly SpaceWatch _spaceWatch;
    private readonly Administrator _administrator;
    private readonly OrderAudit _audit;
    private readonly PeerUpkeep _upkeep;
    private readonly StreamReceiver _receiver;

    /// <summary>Puts the parts together. Nothing happens before <see cref="Start"/>.</summary>
    /// <param name="options">The options.</param>
    /// <param name="services">Everything outside the node.</param>
    /// <param name="machines">The application's machines.</param>
    /// <param name="directory">The open data directory.</param>
    /// <param name="protection">Its encryption.</param>
    /// <param name="store">The open log store.</param>
    /// <param name="identity">The node's identity.</param>
    /// <param name="noRoom">Why the device has no room for writes; null if it has.</param>
    /// <param name="closed">Called once, on the last shard's thread, when all shards are done.</param>
    public NodeParts(
        NodeOptions options,
        NodeServices services,
        IReadOnlyList<MachineRegistration> machines,
        DataDirectory directory,
        DataProtection protection,
        ILogStore store,
        NodeIdentity identity,
        string? noRoom,
        Action closed)
    {
        _services = services;
        _directory = directory;
        _store = store;
        Protection = protection;
        _audit = new OrderAudit(new NodeScopeLogger(services.Loggers.CreateLogger("ReplicatedState.Audit"), options));
        var log = new NodeLog(new NodeScopeLogger(services.Loggers.CreateLogger("ReplicatedState.Node"), options));
        Node = new NodeContext(options, identity, services.Entropy.DrawUInt64(), services.Clock, log)
        {
            Heap = services.Heap is { } heap ? new HeapGuard(heap) : null,
        };
        Metrics = new NodeMetrics(Node, services.Meter);
        Machines = new MachineCatalog(machines);
        Admission = new AdmissionLimit(options.PendingRequestsMax, options.PendingBytesMax);
        Cursors = new CursorTable(
            services.Clock, services.Entropy.DrawUInt64, options.Transport.MaxMessageSize, options.OpenResultBytesMax);
        var slabs = new SlabPool(SlabBytesKept);
        Memory = new MemoryBudget(slabs, () => Node.Options.Advanced.MemoryBytesMax, services.Heap?.LimitBytes ?? long.MaxValue);
        var queue = new SupervisorQueue(services.Clock);
        var sender = new PeerSender(Node, Peers);
        Addresses = new AddressBook(Node);
        var handshake = new Handshake(Node, View, Machines, Peers, Addresses, new EncodingFile(services.Disk, directory.EncodingsPath))
        {
            StartedAsSurvivor = ForcedRecovery.HasLeftAlone(store, identity),
        };
        ClientAddresses = new ClientAddresses(handshake, View);
        var distrust = new DistrustFiles(services.Disk, directory.DistrustPath);
        SnapshotStore files = _files =
            new SnapshotStore(protection.SnapshotDisk, directory.SnapshotPath) { Cluster = () => Node.Identity.ClusterGuid };
        var lostEntries = new LostEntriesGuard(Node, View, distrust, queue);
        _spaceWatch = new SpaceWatch(Node, Space, directory, services.Entropy);
        if (noRoom is not null)
            _spaceWatch.OnRefused(noRoom);
        StoredGroups stored = ReadStored(store, files, log);
        _fetcher = new LogFetcher(Node, store, () => Memory.FetchBytes(View.State.Groups.Count));
        Storage = new StorageWorker(Node, store, sender, Admission, Metrics);
        _snapshots = new SnapshotWorker(Node, files, distrust, Peers, sender, Space, Groups, new TransferLog(Node, View));
        var forGroups = new GroupServices
        {
            Node = Node,
            Metrics = Metrics,
            Transitions = new TransitionLog(new NodeScopeLogger(services.Loggers.CreateLogger("ReplicatedState.Consensus"), options)),
            View = View,
            Machines = Machines,
            Scheduler = services.Scheduler,
            Entropy = services.Entropy,
            Slabs = slabs,
            Memory = Memory,
            Admission = Admission,
            Cursors = Cursors,
            Space = Space,
            LostEntries = lostEntries,
            Commits = new CommitTurns(Node),
            Captures = new CaptureTurn(patienceMs: options.Raft.HeartbeatIntervalMs),
            Store = store,
            Stored = stored,
            Distrust = distrust,
            Quarantines = distrust.ReadAll(),
            SnapshotFiles = files,
            Storage = Storage,
            Fetcher = _fetcher,
            Snapshots = _snapshots,
            Peers = Peers,
            Sender = sender,
            Handshake = handshake,
            Supervisor = queue,
            Heartbeats = new NodeHeartbeats(Node, Peers, sender, Groups),
            EncodingNews = new EncodingNews(handshake, Peers, queue),
        };
        Shards = new ShardSet(forGroups, Groups, options.ShardCountFor(machines.Count), Node.Stop, closed);
        View.Changed += _ => queue.CheckNow();
        var reconciler = new GroupReconciler(Node, View, Groups);
        Calls = new CallIntake(this);
        var versions = new VersionOrders(View, Groups, handshake, queue, reconciler, Calls);
        var trials = new UnattendedTrials(log, versions);
        var search = new PeerSearch(Node, Addresses, Peers, handshake, services.Transport);
        var founders = new FounderChoice(Node, Addresses, search, Peers, handshake);
        var formation = new ClusterFormation(
            Node, View, directory, store, stored, Storage, Peers, sender, handshake, founders, queue, Shards, services.Entropy);
        _administrator = new Administrator(
            Node, View, Groups, Peers, sender, handshake, queue, reconciler, versions, Space, firstId: services.Entropy.DrawUInt64());
        var router = new FrameRouter(
            Shards, Groups, new InboundFramePool(slabs), _snapshots, formation, _administrator, forGroups.Heartbeats);
        _receiver = new StreamReceiver(Node, View, Peers, handshake, Addresses, queue, router);
        var copies = new CopySearch(View, Addresses, Peers, handshake, services.Transport);
        _upkeep = new PeerUpkeep(Node, View, Peers, handshake, search, copies, queue, Space, router, services.Transport, new AddressFile(
            services.Disk, directory.AddressesPath));
        Supervisor = new Supervisor(
            Node, queue, lostEntries, formation, _upkeep, new MemberWatch(Node, View, Groups, Peers, handshake, Addresses),
            reconciler,
            new ClusterReconciler(Node, View, Machines, Groups, Peers, handshake, reconciler, versions, trials, services.Entropy),
            _administrator,
            Cursors,
            new StarvationWatch(Node, services.IsThreadPoolWaiting),
            new HeapWatch(Node, services.Heap),
            new QuiescenceWatch(forGroups, Shards, Groups),
            new Maintenance(Node, slabs, Storage, Space));
    }

    public NodeContext Node { get; }

    public NodeMetrics Metrics { get; }

    public MemoryBudget Memory { get; }

    public MachineCatalog Machines { get; }

    public ClusterView View { get; } = new();

    public PeerRegistry Peers { get; } = new();

    public AddressBook Addresses { get; }

    public ClientAddresses ClientAddresses { get; }

    public GroupDirectory Groups { get; } = new();

    public DiskSpace Space { get; } = new();

    public AdmissionLimit Admission { get; }

    public CallIntake Calls { get; }

    /// <summary>Results that clients take page by page.</summary>
    public CursorTable Cursors { get; }

    public StorageWorker Storage { get; }

    public DataProtection Protection { get; }

    public NodeData Data => new(Groups, Machines, _store, _files);

    public ShardSet Shards { get; }

    public Supervisor Supervisor { get; }

    /// <summary>Starts all actors and the transport.</summary>
    public void Start()
    {
        Node.Log.Starting(Node.Options.Name, Node.Identity.RaftId, Node.Identity.ClusterGuid?.ToString() ?? "none yet", _directory.Path);
        _spaceWatch.Start(_services.Scheduler);
        Storage.Start(_services.Scheduler);
        _fetcher.Start(_services.Scheduler);
        _snapshots.Start(_services.Scheduler);
        Shards.Start(_services.Scheduler);
        if (Node.Identity.ClusterGuid is not null)
            Shards.Of(GroupId.System).Post(ShardMail.StartGroup(ClusterFormation.SystemGroup));
        _services.Transport.Start(_receiver);
        Supervisor.Start(_services.Scheduler);
    }

    /// <summary>Begins a backup. Any thread.</summary>
    public BackupBuilder BeginBackup() => new(Node, View, Groups, Machines, _directory, Protection, _store, _services.Entropy);

    /// <summary>Requests a change of the cluster. Any thread.</summary>
    public void Administer(AdministrationRequest request)
    {
        // Removing the recovered node here would make this one forget the recovery. A second member would hide a stray.
        request = _audit.Watch(request);
        string? refusal = Supervisor.Superseded ?? (Supervisor.IsRemoved && request.Order.Action != AdministrationAction.TakeSnapshot
            ? $"Node '{Node.Options.Name}' isn't a member of the cluster. Send the request to a member."
            : null);
        if (refusal is not null)
            request.Complete(AdministrationOutcome.Refuse(AdministrationRefusal.Rejected, refusal));
        else
            _administrator.Submit(request);
    }

    /// <summary>Closes everything, when all shards are done.</summary>
    public void Close()
    {
        _services.Scheduler.Remove(Supervisor); // first, because it opens streams
        Quietly("the transport", () =>
        {
            _upkeep.Close();
            _services.Transport.Dispose();
        });
        _administrator.Close();
        _services.Scheduler.Remove(_spaceWatch);
        _services.Scheduler.Remove(_snapshots);
        _services.Scheduler.Remove(Storage);
        _services.Scheduler.Remove(_fetcher);
        foreach (Shard shard in Shards.All)
            _services.Scheduler.Remove(shard);
        foreach (Shard shard in Shards.All)
            shard.CloseWorkers(Node.StopSentence);
        Quietly("the snapshots", _snapshots.Close);
        Quietly("the log store", _store.Dispose);
        Quietly("the data directory", _directory.Dispose);
        Node.Log.Stopped(Node.Options.Name);
    }

    private static StoredGroups ReadStored(ILogStore store, SnapshotStore files, NodeLog log)
    {
        var stored = new StoredGroups();
        foreach (GroupId group in store.Groups)
        {
            StoredGroup found = store.Load(group);
            foreach (string path in files.FitToLog(group, found))
                log.SnapshotSetAside(group, found.LastIndex, path);
            stored[group] = found;
        }

        return stored;
    }

    /// <summary>Closes one part. If that fails, for example on a failed disk, the other parts are closed all the same.</summary>
    private void Quietly(string what, Action close)
    {
        try
        {
            close();
        }
        catch (Exception failure)
        {
            Node.Log.CloseFailed(failure, what);
        }
    }
}
