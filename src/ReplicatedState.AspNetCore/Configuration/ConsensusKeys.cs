using System.Globalization;
using static ReplicatedState.AspNetCore.Configuration.ConsensusKey;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>All keys that this version supports, except <c>peers</c>, which is a list.</summary>
internal static class ConsensusKeys
{
    public static IReadOnlyList<ConsensusKey> All { get; } =
    [
        Text("node_id", o => o.NodeId, (o, v) => o.NodeId = v),
        Text("cluster_id", o => o.ClusterId, (o, v) => o.ClusterId = v),
        Text("bind_addr", o => o.BindAddr, (o, v) => o.BindAddr = v),
        Number("bind_port", o => o.BindPort, (o, v) => o.BindPort = v),
        Text("advertise_addr", o => o.AdvertiseAddr, (o, v) => o.AdvertiseAddr = v),
        Number("advertise_port", o => o.AdvertisePort, (o, v) => o.AdvertisePort = v),
        Text("http_addr", o => o.HttpAddr, (o, v) => o.HttpAddr = v),
        Number("http_port", o => o.HttpPort, (o, v) => o.HttpPort = v),
        Text("advertise_http", o => o.AdvertiseHttp, (o, v) => o.AdvertiseHttp = v),
        Text("advertise_client", o => o.AdvertiseClient, (o, v) => o.AdvertiseClient = v),
        Text("labels", LabelReader.Show, LabelReader.Assign),

        Text("bootstrap", o => o.Bootstrap, (o, v) => o.Bootstrap = v.ToLowerInvariant()),

        Time("raft.heartbeat_interval", o => o.Raft.HeartbeatInterval, (o, v) => o.Raft.HeartbeatInterval = v),
        Time("raft.election_timeout_min", o => o.Raft.ElectionTimeoutMin, (o, v) => o.Raft.ElectionTimeoutMin = v),
        Time("raft.election_timeout_max", o => o.Raft.ElectionTimeoutMax, (o, v) => o.Raft.ElectionTimeoutMax = v),
        Switch("raft.pre_vote", o => o.Raft.PreVote, (o, v) => o.Raft.PreVote = v),
        Switch("raft.check_quorum", o => o.Raft.CheckQuorum, (o, v) => o.Raft.CheckQuorum = v),
        Time("raft.snapshot_interval", o => o.Raft.SnapshotInterval, (o, v) => o.Raft.SnapshotInterval = v).Live(),
        Time("raft.snapshot_replay_time", o => o.Raft.SnapshotReplayTime, (o, v) => o.Raft.SnapshotReplayTime = v).Live(),
        Number("raft.snapshot_threshold", o => o.Raft.SnapshotThreshold, (o, v) => o.Raft.SnapshotThreshold = v).Live(),
        Number("raft.trailing_logs", o => o.Raft.TrailingLogs, (o, v) => o.Raft.TrailingLogs = v).Live(),
        Number("raft.log_cache_size", o => o.Raft.LogCacheSize, (o, v) => o.Raft.LogCacheSize = v),
        Number("raft.max_append_entries", o => o.Raft.MaxAppendEntries, (o, v) => o.Raft.MaxAppendEntries = v).Live(),
        Number("raft.replication_batch_size", o => o.Raft.ReplicationBatchSize, (o, v) => o.Raft.ReplicationBatchSize = v).Live(),
        Switch("raft.disable_pipeline", o => o.Raft.DisablePipeline, (o, v) => o.Raft.DisablePipeline = v),
        Time("raft.max_clock_skew", o => o.Raft.MaxClockSkew, (o, v) => o.Raft.MaxClockSkew = v),
        Switch("raft.reinstall_quarantined", o => o.Raft.ReinstallQuarantined, (o, v) => o.Raft.ReinstallQuarantined = v),

        Time("raft.leader_lease_timeout", o => o.Raft.LeaderLeaseTimeout, (o, v) => o.Raft.LeaderLeaseTimeout = v),
        Number("raft.max_clock_drift_permille", o => o.Raft.MaxClockDriftPermille, (o, v) => o.Raft.MaxClockDriftPermille = v),

        Switch("election.enabled", o => o.Election.Enabled, (o, v) => o.Election.Enabled = v),
        Switch("election.pre_vote", o => o.Election.PreVote ?? o.Raft.PreVote, (o, v) => o.Election.PreVote = v),
        Switch(
            "election.randomized_timeout",
            o => o.Election.RandomizedTimeout ?? o.Raft.ElectionTimeoutMax > o.Raft.ElectionTimeoutMin,
            (o, v) => o.Election.RandomizedTimeout = v),
        Switch("election.priority_election", o => o.Election.PriorityElection, (o, v) => o.Election.PriorityElection = v),
        Number("election.priority", o => o.Election.Priority, (o, v) => o.Election.Priority = v),
        ListKeys.Key("election.preferred_zones", o => o.Election.PreferredZones),
        Time("election.leader_stickiness", o => o.Election.LeaderStickiness, (o, v) => o.Election.LeaderStickiness = v),

        Switch(
            "advanced.enable_leased_reads",
            o => o.Advanced.EnableLeasedReads ?? o.Raft.LeaderLeaseTimeout > TimeSpan.Zero,
            (o, v) => o.Advanced.EnableLeasedReads = v),

        Switch("advanced.enable_read_index", o => o.Advanced.EnableReadIndex, (o, v) => o.Advanced.EnableReadIndex = v).Live(),
        Switch("advanced.enable_quiescence", o => o.Advanced.EnableQuiescence, (o, v) => o.Advanced.EnableQuiescence = v).Live(),
        Switch("advanced.enable_auto_snapshot", o => o.Advanced.EnableAutoSnapshot, (o, v) => o.Advanced.EnableAutoSnapshot = v).Live(),
        Switch(
            "advanced.enable_auto_compaction",
            o => o.Advanced.EnableAutoCompaction,
            (o, v) => o.Advanced.EnableAutoCompaction = v).Live(),
        Switch("advanced.drain_on_signal", o => o.Advanced.DrainOnSignal, (o, v) => o.Advanced.DrainOnSignal = v),
        Time("advanced.compaction_interval", o => o.Advanced.CompactionInterval, (o, v) => o.Advanced.CompactionInterval = v).Live(),
        Size("advanced.max_memory_usage", o => o.Advanced.MaxMemoryUsage, (o, v) => o.Advanced.MaxMemoryUsage = v).Live(),
        Time("advanced.gc_interval", o => o.Advanced.GcInterval, (o, v) => o.Advanced.GcInterval = v).Live(),
        Time("advanced.release_memory_after", o => o.Advanced.ReleaseMemoryAfter, (o, v) => o.Advanced.ReleaseMemoryAfter = v),

        Switch("upgrade.auto_activate", o => o.UpgradeAutoActivate ?? false, (o, v) => o.UpgradeAutoActivate = v),

        Text("storage.type", o => o.Storage.Type, (o, v) => o.Storage.Type = v.ToLowerInvariant()),
        Text("storage.path", o => o.Storage.Path, (o, v) => o.Storage.Path = v),
        Text(
            "storage.postgres_options.connection_string",
            o => o.Storage.Postgres.ConnectionString,
            (o, v) => o.Storage.Postgres.ConnectionString = v),
        Time(
            "storage.postgres_options.command_timeout",
            o => o.Storage.Postgres.CommandTimeout,
            (o, v) => o.Storage.Postgres.CommandTimeout = v),
        Time(
            "storage.postgres_options.reconnect_timeout",
            o => o.Storage.Postgres.ReconnectTimeout,
            (o, v) => o.Storage.Postgres.ReconnectTimeout = v),
        Text("storage.postgres_options.schema", o => o.Storage.Postgres.Schema, (o, v) => o.Storage.Postgres.Schema = v),
        Number("storage.max_batch_size", o => o.Storage.MaxBatchSize, (o, v) => o.Storage.MaxBatchSize = v),
        Time("storage.max_batch_delay", o => o.Storage.MaxBatchDelay, (o, v) => o.Storage.MaxBatchDelay = v),
        Switch("storage.compact_on_start", o => o.Storage.CompactOnStart, (o, v) => o.Storage.CompactOnStart = v),
        Time("storage.bolt_options.timeout", o => o.Storage.LockTimeout, (o, v) => o.Storage.LockTimeout = v),
        Size("storage.badger_options.mem_table_size", o => o.Storage.MemTableSize, (o, v) => o.Storage.MemTableSize = v),
        Number("storage.badger_options.num_mem_tables", o => o.Storage.MemTables, (o, v) => o.Storage.MemTables = v),
        Switch("storage.sync_writes", o => o.Storage.SyncWrites, (o, v) => o.Storage.SyncWrites = v),
        Size("storage.low_space", o => o.Storage.LowSpace, (o, v) => o.Storage.LowSpace = v),
        Number("storage.low_space_percent", o => o.Storage.LowSpacePercent, (o, v) => o.Storage.LowSpacePercent = v),
        Size("storage.reserve", o => o.Storage.Reserve, (o, v) => o.Storage.Reserve = v),

        Switch("security.enable_tls", o => o.Security.EnableTls, (o, v) => o.Security.EnableTls = v),
        Switch("security.enable_mtls", o => o.Security.EnableMtls, (o, v) => o.Security.EnableMtls = v),
        Text("security.cert_file", o => o.Security.CertFile, (o, v) => o.Security.CertFile = v),
        Text("security.key_file", o => o.Security.KeyFile, (o, v) => o.Security.KeyFile = v),
        Text("security.key_password", o => o.Security.KeyPassword, (o, v) => o.Security.KeyPassword = v),
        Text("security.ca_file", o => o.Security.CaFile, (o, v) => o.Security.CaFile = v),
        Switch("security.skip_verify", o => o.Security.SkipVerify, (o, v) => o.Security.SkipVerify = v),
        Text("security.cluster_token", o => o.Security.ClusterToken, (o, v) => o.Security.ClusterToken = v),
        Text("security.accepted_token", o => o.Security.AcceptedToken, (o, v) => o.Security.AcceptedToken = v),
        Time("security.connection_max_age", o => o.Security.ConnectionMaxAge, (o, v) => o.Security.ConnectionMaxAge = v),
        Switch("security.rollout", o => o.Security.Rollout, (o, v) => o.Security.Rollout = v),

        Switch("security.enable_encryption", o => o.Security.EnableEncryption, (o, v) => o.Security.EnableEncryption = v),
        Text("security.encryption_key", o => o.Security.EncryptionKey, (o, v) => o.Security.EncryptionKey = v).Live(),
        Text(
            "security.previous_encryption_key",
            o => o.Security.PreviousEncryptionKey,
            (o, v) => o.Security.PreviousEncryptionKey = v).Live(),
        Switch("admin_api.enabled", o => o.AdminApi.Enabled, (o, v) => o.AdminApi.Enabled = v),
        Text("admin_api.path_prefix", o => o.AdminApi.PathPrefix, (o, v) => o.AdminApi.PathPrefix = v),
        Switch("admin_api.enable_auth", o => o.AdminApi.EnableAuth, (o, v) => o.AdminApi.EnableAuth = v),
        Text("admin_api.api_key", o => o.AdminApi.ApiKey, (o, v) => o.AdminApi.ApiKey = v),
        Text("admin_api.jwt_authority", o => o.AdminApi.JwtAuthority, (o, v) => o.AdminApi.JwtAuthority = v),
        Text("admin_api.jwt_key_file", o => o.AdminApi.JwtKeyFile, (o, v) => o.AdminApi.JwtKeyFile = v),
        Text("admin_api.jwt_audience", o => o.AdminApi.JwtAudience, (o, v) => o.AdminApi.JwtAudience = v),
        Text("admin_api.jwt_role_claim", o => o.AdminApi.JwtRoleClaim, (o, v) => o.AdminApi.JwtRoleClaim = v),

        Text("transport.type", o => o.Transport.Type, (o, v) => o.Transport.Type = v.ToLowerInvariant()),
        Size(
            "transport.max_message_size",
            o => o.Transport.MaxMessageSize,
            (o, v) => o.Transport.MaxMessageSize = checked((int)v),
            int.MaxValue),
        Time("transport.timeout", o => o.Transport.Timeout, (o, v) => o.Transport.Timeout = v),
        Switch("transport.keep_alive", o => o.Transport.KeepAlive, (o, v) => o.Transport.KeepAlive = v),
        Time("transport.keep_alive_interval", o => o.Transport.KeepAliveInterval, (o, v) => o.Transport.KeepAliveInterval = v),
        Time("transport.keep_alive_timeout", o => o.Transport.KeepAliveTimeout, (o, v) => o.Transport.KeepAliveTimeout = v),
        Number("transport.max_connections", o => o.Transport.MaxConnections, (o, v) => o.Transport.MaxConnections = v),
        Time("transport.connection_timeout", o => o.Transport.ConnectionTimeout, (o, v) => o.Transport.ConnectionTimeout = v),
        Time("transport.idle_timeout", o => o.Transport.IdleTimeout, (o, v) => o.Transport.IdleTimeout = v),
        Size("transport.snapshot_rate", o => o.Transport.SnapshotRate, (o, v) => o.Transport.SnapshotRate = v).Live(),
        Switch("transport.enable_multiplexing", o => o.Transport.EnableMultiplexing, (o, v) => o.Transport.EnableMultiplexing = v),
        Switch("transport.enable_compression", o => o.Transport.EnableCompression, (o, v) => o.Transport.EnableCompression = v),
        Number("transport.compression_level", o => o.Transport.CompressionLevel, (o, v) => o.Transport.CompressionLevel = v),

        Switch("resilience.enable_retry", o => o.Resilience.EnableRetry, (o, v) => o.Resilience.EnableRetry = v),
        Text(
            "resilience.max_retries",
            o => o.Resilience.MaxRetries?.ToString(CultureInfo.InvariantCulture) ?? ResilienceRules.Unlimited,
            (o, v) => o.Resilience.MaxRetries = ResilienceRules.ParseRetries(v)),
        Time("resilience.retry_delay", o => o.Resilience.RetryDelay, (o, v) => o.Resilience.RetryDelay = v),
        Factor("resilience.retry_backoff_factor", o => o.Resilience.RetryBackoffFactor, (o, v) => o.Resilience.RetryBackoffFactor = v),
        Time("resilience.max_retry_delay", o => o.Resilience.MaxRetryDelay, (o, v) => o.Resilience.MaxRetryDelay = v),
        Switch(
            "resilience.enable_circuit_breaker",
            o => o.Resilience.EnableCircuitBreaker,
            (o, v) => o.Resilience.EnableCircuitBreaker = v),
        Number(
            "resilience.circuit_breaker_threshold",
            o => o.Resilience.CircuitBreakerThreshold,
            (o, v) => o.Resilience.CircuitBreakerThreshold = v),
        Time(
            "resilience.circuit_breaker_timeout",
            o => o.Resilience.CircuitBreakerTimeout,
            (o, v) => o.Resilience.CircuitBreakerTimeout = v),

        Switch("health.enabled", o => o.Health.Enabled, (o, v) => o.Health.Enabled = v).Live(),
        Time("health.check_interval", o => o.Health.CheckInterval, (o, v) => o.Health.CheckInterval = v).Live(),
        Time("health.timeout", o => o.Health.Timeout, (o, v) => o.Health.Timeout = v).Live(),
        Number("health.unhealthy_threshold", o => o.Health.UnhealthyThreshold, (o, v) => o.Health.UnhealthyThreshold = v).Live(),
        Number("health.healthy_threshold", o => o.Health.HealthyThreshold, (o, v) => o.Health.HealthyThreshold = v).Live(),

        Switch("observability.metrics.enabled", o => o.Observability.Metrics.Enabled, (o, v) => o.Observability.Metrics.Enabled = v).Live(),
        Time(
            "observability.metrics.collection_interval",
            o => o.Observability.Metrics.CollectionInterval,
            (o, v) => o.Observability.Metrics.CollectionInterval = v).Live(),
        Text(
            "observability.metrics.namespace",
            o => o.Observability.Metrics.Namespace,
            (o, v) => o.Observability.Metrics.Namespace = v).Live(),
        Switch(
            "observability.metrics.enable_detailed_metrics",
            o => o.Observability.Metrics.EnableDetailedMetrics,
            (o, v) => o.Observability.Metrics.EnableDetailedMetrics = v).Live(),
        Switch("observability.tracing.enabled", o => o.Observability.Tracing.Enabled, (o, v) => o.Observability.Tracing.Enabled = v).Live(),
        Text(
            "observability.tracing.service_name",
            o => o.Observability.Tracing.ServiceName,
            (o, v) => o.Observability.Tracing.ServiceName = v),
        Factor(
            "observability.tracing.sample_rate",
            o => o.Observability.Tracing.SampleRate,
            (o, v) => o.Observability.Tracing.SampleRate = v).Live(),
        Text(
            "observability.logging.level",
            o => o.Observability.Logging.Level?.ToString().ToLowerInvariant() ?? "",
            (o, v) => o.Observability.Logging.Level = ObservabilityRules.ParseLevel(v)).Live(),
        Switch(
            "observability.logging.enable_structured",
            o => o.Observability.Logging.EnableStructured,
            (o, v) => o.Observability.Logging.EnableStructured = v).Live(),
        Switch(
            "observability.logging.log_raft_details",
            o => o.Observability.Logging.LogRaftDetails,
            (o, v) => o.Observability.Logging.LogRaftDetails = v).Live(),

        Text("discovery.type", o => o.Discovery.Type, (o, v) => o.Discovery.Type = v.ToLowerInvariant()),
        Number("discovery.expected_nodes", o => o.Discovery.ExpectedNodes, (o, v) => o.Discovery.ExpectedNodes = v),
        Text("discovery.service_name", o => o.Discovery.ServiceName, (o, v) => o.Discovery.ServiceName = v),
        Text("discovery.namespace", o => o.Discovery.Namespace, (o, v) => o.Discovery.Namespace = v),
        Time("discovery.refresh_interval", o => o.Discovery.RefreshInterval, (o, v) => o.Discovery.RefreshInterval = v),
        Time("discovery.timeout", o => o.Discovery.Timeout, (o, v) => o.Discovery.Timeout = v),
        Time("discovery.ttl", o => o.Discovery.Ttl, (o, v) => o.Discovery.Ttl = v),
        Switch("discovery.enable_watch", o => o.Discovery.EnableWatch, (o, v) => o.Discovery.EnableWatch = v),
        Text("discovery.token", o => o.Discovery.Token, (o, v) => o.Discovery.Token = v),
        Text("discovery.token_file", o => o.Discovery.TokenFile, (o, v) => o.Discovery.TokenFile = v),
        Text("discovery.username", o => o.Discovery.Username, (o, v) => o.Discovery.Username = v),
        Text("discovery.password", o => o.Discovery.Password, (o, v) => o.Discovery.Password = v),
        Text("discovery.ca_file", o => o.Discovery.CaFile, (o, v) => o.Discovery.CaFile = v),
        Text("discovery.cert_file", o => o.Discovery.CertFile, (o, v) => o.Discovery.CertFile = v),
        Text("discovery.key_file", o => o.Discovery.KeyFile, (o, v) => o.Discovery.KeyFile = v),
        Text("discovery.endpoints", o => string.Join(',', o.Discovery.Endpoints), (o, v) => DiscoveryRules.SetEndpoints(o.Discovery, v)),

        Time("backup.interval", o => o.Backup.Interval, (o, v) => o.Backup.Interval = v),
        Text("backup.folder", o => o.Backup.Folder, (o, v) => o.Backup.Folder = v),
        Time("backup.retention", o => o.Backup.Retention, (o, v) => o.Backup.Retention = v),

        Switch("events.enabled", o => o.Events.Enabled, (o, v) => o.Events.Enabled = v).Live(),
        Switch("events.emit_leader_change", o => o.Events.EmitLeaderChange, (o, v) => o.Events.EmitLeaderChange = v).Live(),
        Switch("events.emit_node_events", o => o.Events.EmitNodeEvents, (o, v) => o.Events.EmitNodeEvents = v).Live(),
        Switch("events.emit_cluster_events", o => o.Events.EmitClusterEvents, (o, v) => o.Events.EmitClusterEvents = v).Live(),
    ];
}
