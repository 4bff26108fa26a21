using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Observability;
using ReplicatedState.Runtime.Cursors;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>Creates the node that the configuration describes.</summary>
internal static class NodeFactory
{
    public static ReplicatedNode Create(
        NodeConfiguration configuration,
        IEnumerable<MachineRegistration> machines,
        ITransport transport,
        IScheduler scheduler,
        IClock clock,
        IDisk disk,
        IHeap heap,
        LogStoreFactory stores,
        IMeterFactory meters,
        ILoggerFactory loggers)
    {
        return new ReplicatedNode(
            OptionsOf(configuration),
            new NodeServices
            {
                Disk = disk,
                OpenLogStore = stores.Open,
                Transport = transport,
                Scheduler = scheduler,
                Clock = clock,
                Entropy = new SystemEntropy(),
                Loggers = loggers,
                Meter = meters.Create(StatusMetrics.MeterName),
                IsThreadPoolWaiting = new ThreadPoolProbe().IsWaiting,
                Heap = heap,
            },
            [.. machines]);
    }

    /// <summary>Converts the configuration to the runtime's options and units.</summary>
    public static NodeOptions OptionsOf(NodeConfiguration configuration) => OptionsOf(configuration, MemoryLimit.OfThisProcess);

    /// <summary>The same for a given heap.</summary>
    public static NodeOptions OptionsOf(NodeConfiguration configuration, MemoryLimit heap)
    {
        ConsensusOptions options = configuration.Options;
        return new NodeOptions
        {
            Name = configuration.NodeName,
            Processors = options.Processors,
            ClusterLabel = options.ClusterId,
            PeerAddress = configuration.Addresses.AdvertisedPeer,
            HttpAddress = configuration.Addresses.AdvertisedHttp,
            ClientAddress = options.AdvertiseClient,
            Labels = LabelReader.Of(options),
            Peers = [.. options.Peers.Select(peer => new PeerAddress(peer.Id, NodeAddresses.HostAndPort(peer.Address, peer.Port)))],
            OpenResultBytesMax = heap.Fit(CursorLimits.TotalBytesMax),
            ResultBacklogBytesMax = heap.Fit(NodeOptions.UsualResultBacklogBytes),
            UsesDiscovery = options.Discovery.IsOn,
            ExpectedNodes = options.Bootstrap == "never" ? 0 : options.Discovery.ExpectedNodes,
            Raft = new RaftOptions
            {
                HeartbeatIntervalMs = (int)options.Raft.HeartbeatInterval.TotalMilliseconds,
                ElectionTimeoutMinMs = (int)options.Raft.ElectionTimeoutMin.TotalMilliseconds,
                ElectionTimeoutMaxMs = (int)LeaseRules.ElectionTimeoutMaxOf(options).TotalMilliseconds,
                SnapshotIntervalMs = (long)options.Raft.SnapshotInterval.TotalMilliseconds,
                SnapshotThreshold = options.Raft.SnapshotThreshold,
                SnapshotReplayMs = (long)options.Raft.SnapshotReplayTime.TotalMilliseconds,
                SnapshotLogBytes = LogStoreFactory.SnapshotLogBytesOf(options.Storage),
                TrailingLogs = options.Raft.TrailingLogs,
                LogCacheSize = options.Raft.LogCacheSize,
                LogCacheBytes = heap.Fit(new RaftOptions().LogCacheBytes),
                BacklogBytes = BacklogBytesOf(options, heap),
                MaxAppendEntries = options.Raft.MaxAppendEntries,
                ReplicationBatchSize = options.Raft.ReplicationBatchSize,
                PreVote = LeaseRules.PreVoteOf(options),
                CheckQuorum = options.Raft.CheckQuorum,
                DisablePipeline = options.Raft.DisablePipeline,
                MaxClockSkewMs = (long)options.Raft.MaxClockSkew.TotalMilliseconds,
                MayCampaign = options.Election.Enabled,
                Priority = PlacementRules.PriorityOf(options),
                LeasePromiseMs = (int)LeaseRules.PromiseOf(options).TotalMilliseconds,
                MaxClockDriftPerMille = options.Raft.MaxClockDriftPermille,
                ReinstallQuarantined = options.Raft.ReinstallQuarantined,
            },
            Storage = new StorageOptions
            {
                Path = Path.GetFullPath(options.Storage.Path),
                SyncWrites = options.Storage.SyncWrites,
                MaxBatchSize = options.Storage.MaxBatchSize,
                MaxBatchDelayUs = (long)options.Storage.MaxBatchDelay.TotalMicroseconds,
                LowSpaceBytes = options.Storage.LowSpace,
                LowSpacePercent = options.Storage.LowSpacePercent,
                ReserveBytes = options.Storage.Reserve,
                EncryptionKey = configuration.Keys.Current,
                PreviousEncryptionKey = configuration.Keys.Previous,
            },
            Telemetry = new TelemetryOptions
            {
                Histograms = options.Observability.Metrics is { Enabled: true, EnableDetailedMetrics: true },
                TraceSampleRate = options.Observability.Tracing.EffectiveRate,
            },
            Upgrade = new UpgradeOptions { AutoActivate = options.UpgradeAutoActivate ?? false },
            Advanced = new AdvancedOptions
            {
                AutoSnapshot = options.Advanced.EnableAutoSnapshot,
                AutoCompaction = options.Advanced.EnableAutoCompaction,
                CompactionIntervalMs = (long)options.Advanced.CompactionInterval.TotalMilliseconds,
                MemoryBytesMax = options.Advanced.MaxMemoryUsage,
                MaintenanceIntervalMs = (long)options.Advanced.GcInterval.TotalMilliseconds,
                ReadIndex = options.Advanced.EnableReadIndex,
                Quiescence = options.Advanced.EnableQuiescence,
            },
            Transport = new TransportOptions
            {
                MaxMessageSize = options.Transport.MaxMessageSize,
                SnapshotBytesPerSecond = options.Transport.SnapshotRate,
            },
        };
    }

    /// <summary>A command that is larger than the backlog gets in only while nothing else waits, which may be never.</summary>
    private static long BacklogBytesOf(ConsensusOptions options, MemoryLimit heap)
    {
        long usual = new RaftOptions().BacklogBytes;
        return Math.Clamp(2L * options.Transport.MaxMessageSize, heap.Fit(usual), usual);
    }
}
