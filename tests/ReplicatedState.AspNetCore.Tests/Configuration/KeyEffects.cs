namespace ReplicatedState.AspNetCore.Tests.Configuration;

/// <summary>An entry for every key. A key without one could be accepted and ignored.</summary>
internal static class KeyEffects
{
    private static readonly (string, string)[] TwoPeers = [("node_id", "n1"), ("peers", "n1=127.0.0.1:7001,n2=127.0.0.1:7002")];

    private static readonly (string, string)[] Certificate = [("security.enable_tls", "true"), ("security.cert_file", "/a.pem")];
    private static readonly (string, string)[] Audience = [("admin_api.jwt_audience", "bank")];
    private static readonly (string, string)[] Encrypted =
        [("security.enable_encryption", "true"), ("security.encryption_key", new string('0', 64))];

    private static readonly string OtherKey = new('1', 64);
    private static readonly string OtherKeyId = $"{Runtime.Encryption.EncryptionKey.Read(OtherKey)}";

    public static IReadOnlyList<KeyEffect> All { get; } =
    [
        new("node_id", "n9", e => e.Node.Name, "n9"),
        new("cluster_id", "blue", e => e.Node.ClusterLabel, "blue"),
        new("bind_addr", "127.0.0.2", e => e.Configuration.Addresses.Peer.ToString(), "127.0.0.2:7000"),
        new("bind_port", "7100", e => e.Configuration.Addresses.Peer.ToString(), "127.0.0.1:7100"),
        new("advertise_addr", "node.example", e => e.Node.PeerAddress, "node.example:7000"),
        new("advertise_port", "7200", e => e.Node.PeerAddress, "127.0.0.1:7200"),
        new("http_addr", "127.0.0.3", e => e.Configuration.Addresses.Http?.ToString(), "127.0.0.3:8080"),
        new("http_port", "8181", e => e.Configuration.Addresses.Http?.ToString(), "127.0.0.1:8181"),
        new("advertise_http", "node.example:80", e => e.Node.HttpAddress, "http://node.example:80"),
        new("advertise_client", "shop.example:443", e => e.Node.ClientAddress, "shop.example:443"),
        new("labels", "Zone=a", e => string.Concat(e.Node.Labels), "[zone, a]"),
        new("election.preferred_zones", "a,b", e => e.Node.Raft.Priority, 2_000_000) { With = [("labels.zone", "a")] },
        KeyEffect.Refused("bootstrap", "never", "holds no node"),

        new("raft.heartbeat_interval", "200ms", e => e.Node.Raft.HeartbeatIntervalMs, 200),
        new("raft.election_timeout_min", "1200ms", e => e.Node.Raft.ElectionTimeoutMinMs, 1200),
        new("raft.election_timeout_max", "3s", e => e.Node.Raft.ElectionTimeoutMaxMs, 3000),
        new("raft.pre_vote", "false", e => e.Node.Raft.PreVote, false),
        new("raft.check_quorum", "false", e => e.Node.Raft.CheckQuorum, false),
        new("raft.snapshot_interval", "5m", e => e.Node.Raft.SnapshotIntervalMs, 300_000L),
        new("raft.snapshot_replay_time", "2m", e => e.Node.Raft.SnapshotReplayMs, 120_000L),
        new("raft.snapshot_threshold", "500", e => e.Node.Raft.SnapshotThreshold, 500L),
        new("raft.trailing_logs", "50", e => e.Node.Raft.TrailingLogs, 50L),
        new("raft.log_cache_size", "77", e => e.Node.Raft.LogCacheSize, 77),
        new("raft.max_append_entries", "32", e => e.Node.Raft.MaxAppendEntries, 32),
        new("raft.replication_batch_size", "7", e => e.Node.Raft.ReplicationBatchSize, 7),
        new("raft.disable_pipeline", "true", e => e.Node.Raft.DisablePipeline, true),
        new("raft.max_clock_skew", "2s", e => e.Node.Raft.MaxClockSkewMs, 2000L),
        new("raft.reinstall_quarantined", "false", e => e.Node.Raft.ReinstallQuarantined, false),
        new("raft.leader_lease_timeout", "500ms", e => e.Node.Raft.LeasePromiseMs, 500),
        new("raft.max_clock_drift_permille", "20", e => e.Node.Raft.MaxClockDriftPerMille, 20),

        new("election.enabled", "false", e => e.Node.Raft.MayCampaign, false) { With = TwoPeers },
        new("election.pre_vote", "false", e => e.Node.Raft.PreVote, false),
        new("election.randomized_timeout", "false", e => e.Node.Raft.ElectionTimeoutMaxMs, 1000),
        new("election.priority_election", "true", e => e.Node.Raft.Priority, 3) { With = [("election.priority", "3")] },
        new("election.priority", "3", e => e.Node.Raft.Priority, 3) { With = [("election.priority_election", "true")] },
        KeyEffect.Refused("election.leader_stickiness", "500ms", "less than raft.election_timeout_min"),

        new("advanced.enable_leased_reads", "true", e => e.Node.Raft.LeasePromiseMs, 1000),
        new("advanced.enable_read_index", "false", e => e.Node.Advanced.ReadIndex, false),
        new("advanced.enable_quiescence", "false", e => e.Node.Advanced.Quiescence, false),
        new("advanced.enable_auto_snapshot", "false", e => e.Node.Advanced.AutoSnapshot, false),
        new("advanced.enable_auto_compaction", "false", e => e.Node.Advanced.AutoCompaction, false),
        new("advanced.drain_on_signal", "true", e => e.Configuration.Options.Advanced.DrainOnSignal, true),
        new("advanced.compaction_interval", "1h", e => e.Node.Advanced.CompactionIntervalMs, 3_600_000L),
        new("advanced.max_memory_usage", "1GiB", e => e.Node.Advanced.MemoryBytesMax, 1L << 30),
        new("advanced.gc_interval", "5m", e => e.Node.Advanced.MaintenanceIntervalMs, 300_000L),
        new("advanced.release_memory_after", "7s", e => e.Configuration.Options.Advanced.ReleaseMemoryAfter.Seconds, 7),

        new("upgrade.auto_activate", "true", e => e.Node.Upgrade.AutoActivate, true),

        new("storage.type", "memory", e => e.StoreType(), "MemoryLogStore"),
        new("storage.postgres_options.connection_string", "Host=db", e => e.Postgres.ConnectionString, "Host=db"),
        new("storage.postgres_options.schema", "own", e => e.Postgres.Schema, "own"),
        new("storage.postgres_options.command_timeout", "3s", e => e.Postgres.CommandTimeout, TimeSpan.FromSeconds(3)),
        new("storage.postgres_options.reconnect_timeout", "2m", e => e.Postgres.ReconnectTimeout, TimeSpan.FromMinutes(2)),
        new("storage.path", "/srv/node", e => e.Node.Storage.Path, "/srv/node"),
        new("storage.bolt_options.timeout", "2s", e => e.Configuration.Options.Storage.LockTimeout, TimeSpan.FromSeconds(2)),
        new("storage.max_batch_size", "20", e => e.Node.Storage.MaxBatchSize, 20),
        new("storage.max_batch_delay", "5ms", e => e.Node.Storage.MaxBatchDelayUs, 5000L),
        new("storage.compact_on_start", "true", e => e.Store.MergeOnOpen, true),
        new("storage.badger_options.mem_table_size", "16MiB", e => e.Store.SegmentBytes, 16L << 20),
        new("storage.badger_options.num_mem_tables", "2", e => e.Store.FrozenBytesMax, 16L << 20),
        new("storage.sync_writes", "false", e => e.Node.Storage.SyncWrites, false),
        new("storage.low_space", "1GiB", e => e.Node.Storage.LowSpaceBytes, 1L << 30),
        new("storage.low_space_percent", "9", e => e.Node.Storage.LowSpacePercent, 9),
        new("storage.reserve", "1MiB", e => e.Node.Storage.ReserveBytes, 1L << 20),

        new("transport.type", "TCP", e => e.Transport.Announced?.Name, "TCP"),
        new(
            "transport.max_message_size",
            "8MiB",
            e => (e.Node.Transport.MaxMessageSize, e.Transport.MaxMessageSize, e.Client.MaxMessageSize),
            (8 << 20, 8 << 20, 8 << 20)),
        new("transport.timeout", "3s", e => (e.Transport.Timeout, e.Client.AttemptTimeout), Both(3)),
        new("transport.keep_alive", "false", e => (e.Transport.KeepAlive, e.Client.KeepAlive), (false, false)),
        new("transport.keep_alive_interval", "7s", e => (e.Transport.KeepAliveInterval, e.Client.KeepAliveInterval), Both(7)),
        new("transport.keep_alive_timeout", "7s", e => (e.Transport.KeepAliveTimeout, e.Client.KeepAliveTimeout), Both(7)),
        new("transport.max_connections", "50", e => e.Configuration.Options.Transport.MaxConnections, 50),
        new("transport.connection_timeout", "7s", e => (e.Transport.ConnectionTimeout, e.Client.ConnectTimeout), Both(7)),
        new("transport.idle_timeout", "7s", e => e.Transport.IdleTimeout, TimeSpan.FromSeconds(7)),
        new("transport.snapshot_rate", "1MiB", e => e.Node.Transport.SnapshotBytesPerSecond, 1L << 20),
        new("transport.enable_multiplexing", "false", e => e.Transport.EnableMultiplexing, false),
        new("transport.enable_compression", "true", e => e.Transport.EnableCompression, true),
        new("transport.compression_level", "9", e => e.Transport.CompressionLevel, 9),

        // What these settings do to connections and callers is tested in the folder Security.
        KeyEffect.Refused("security.enable_tls", "true", "security.cert_file is missing"),
        KeyEffect.Refused("security.enable_mtls", "true", "security.ca_file is missing"),
        KeyEffect.Refused("security.cert_file", "/b.pem", "security.cert_file is set, and TLS isn't"),
        new("security.key_file", "/b.key", e => e.Security.KeyFile, "/b.key"),
        new("security.key_password", "secret", e => e.Security.KeyPassword, "secret"),
        new("security.ca_file", "/ca.pem", e => e.Security.CaFile, "/ca.pem") { With = Certificate },
        new("security.skip_verify", "true", e => e.Security.SkipVerify, true),
        new("security.connection_max_age", "1h", e => e.Security.ConnectionMaxAge, TimeSpan.FromHours(1)),
        new("security.cluster_token", "a secret of all nodes", e => e.ProofsForPeers(), 1),
        new("security.accepted_token", "the next secret of all", e => e.Security.AcceptedToken, "the next secret of all"),
        new("security.rollout", "true", e => e.Security.Rollout, true),
        KeyEffect.Refused("security.enable_encryption", "true", "security.encryption_key is missing"),
        KeyEffect.Refused("security.encryption_key", OtherKey, "set security.enable_encryption"),
        new("security.previous_encryption_key", OtherKey, e => $"{e.Node.Storage.PreviousEncryptionKey}", OtherKeyId) { With = Encrypted },
        KeyEffect.Refused("admin_api.enable_auth", "true", "set admin_api.api_key"),
        new("admin_api.api_key", "the administrator's", e => e.Callers.ApiKey, "the administrator's"),
        new("admin_api.jwt_authority", "https://issuer", e => e.Callers.JwtAuthority, "https://issuer") { With = Audience },
        new("admin_api.jwt_key_file", "/token.pem", e => e.Callers.JwtKeyFile, "/token.pem") { With = Audience },
        new("admin_api.jwt_audience", "bank", e => e.Callers.JwtAudience, "bank"),
        new("admin_api.jwt_role_claim", "roles", e => e.Callers.JwtRoleClaim, "roles"),

        new("resilience.enable_retry", "false", e => e.Client.Resilience.EnableRetry, false),
        new("resilience.max_retries", "3", e => e.Client.Resilience.MaxRetries, 3),
        new("resilience.retry_delay", "50ms", e => e.Client.Resilience.RetryDelay, TimeSpan.FromMilliseconds(50)),
        new("resilience.retry_backoff_factor", "1.5", e => e.Client.Resilience.RetryBackoffFactor, 1.5),
        new("resilience.max_retry_delay", "7s", e => e.Client.Resilience.MaxRetryDelay, TimeSpan.FromSeconds(7)),
        new("resilience.enable_circuit_breaker", "false", e => e.Client.Resilience.EnableCircuitBreaker, false),
        new("resilience.circuit_breaker_threshold", "9", e => e.Client.Resilience.CircuitBreakerThreshold, 9),
        new("resilience.circuit_breaker_timeout", "7s", e => e.Client.Resilience.CircuitBreakerTimeout, TimeSpan.FromSeconds(7)),

        // What these do on a running node is tested in the folder Observability.
        new("admin_api.enabled", "false", e => e.Callers.Enabled, false),
        new("admin_api.path_prefix", "raft/", e => e.Live.PrefixFor("/consensus"), "/raft"),
        KeyEffect.InHost("health.enabled", "false", e => e.Live.Current.Health.Enabled, false),
        KeyEffect.InHost("health.check_interval", "7s", e => e.Live.Current.Health.CheckInterval.Seconds, 7),
        KeyEffect.InHost("health.timeout", "7s", e => e.Live.Current.Health.Timeout.Seconds, 7),
        KeyEffect.InHost("health.unhealthy_threshold", "7", e => e.Live.Current.Health.UnhealthyThreshold, 7),
        KeyEffect.InHost("health.healthy_threshold", "7", e => e.Live.Current.Health.HealthyThreshold, 7),
        new("observability.metrics.enabled", "false", e => e.Node.Telemetry.Histograms, false),
        new("observability.metrics.enable_detailed_metrics", "false", e => e.Node.Telemetry.Histograms, false),
        KeyEffect.InHost("observability.metrics.namespace", "shop", e => e.Live.Current.Observability.Metrics.Namespace, "shop"),
        KeyEffect.InHost(
            "observability.metrics.collection_interval", "7s", e => e.Live.Current.Observability.Metrics.CollectionInterval.Seconds, 7),
        new("observability.tracing.enabled", "true", e => e.Client.TraceSampleRate(), 0.1),
        new("observability.tracing.service_name", "shop", e => e.Configuration.Options.Observability.Tracing.ServiceName, "shop"),
        new("observability.tracing.sample_rate", "1e-3", e => e.Node.Telemetry.TraceSampleRate, 0.001)
        {
            With = [("observability.tracing.enabled", "true")],
        },
        KeyEffect.InHost(
            "observability.logging.level",
            "DEBUG",
            e => (e.LogsDebug("ReplicatedState.Node"), e.LogsDebug("ReplicatedState.Consensus"), e.LogsDebug("Shop")),
            (true, false, false)),
        KeyEffect.InHost("observability.logging.enable_structured", "true", e => e.ConsoleFormat, "json"),
        KeyEffect.InHost("observability.logging.log_raft_details", "true", e => e.LogsDebug("ReplicatedState.Consensus"), true),
        KeyEffect.Refused("discovery.type", "etcd", "needs discovery.endpoints"),
        new("discovery.expected_nodes", "1", e => e.Node.ExpectedNodes, 1),
        new("discovery.endpoints", "a:1, b:1", e => e.Configuration.Options.Discovery.Endpoints.Count, 2),
        new("discovery.enable_watch", "no", e => e.Configuration.Options.Discovery.EnableWatch, false),
        new("discovery.refresh_interval", "7s", e => e.Configuration.Options.Discovery.RefreshInterval.Seconds, 7),
        new("discovery.timeout", "7s", e => e.Configuration.Options.Discovery.Timeout.Seconds, 7),
        new("discovery.ttl", "7s", e => e.Configuration.Options.Discovery.Ttl.Seconds, 7),
        new("discovery.service_name", "x", e => e.Configuration.Options.Discovery.ServiceName, "x"),
        new("discovery.namespace", "x", e => e.Configuration.Options.Discovery.Namespace, "x"),
        new("discovery.token", "x", e => e.Configuration.Options.Discovery.Token, "x"),
        new("discovery.token_file", "x", e => e.Configuration.Options.Discovery.TokenFile, "x"),
        new("discovery.username", "x", e => e.Configuration.Options.Discovery.Username, "x"),
        new("discovery.password", "x", e => e.Configuration.Options.Discovery.Password, "x"),
        new("discovery.ca_file", "x", e => e.Configuration.Options.Discovery.CaFile, "x"),
        new("discovery.cert_file", "x", e => e.Configuration.Options.Discovery.CertFile, "x"),
        new("discovery.key_file", "x", e => e.Configuration.Options.Discovery.KeyFile, "x"),
        KeyEffect.Refused("backup.interval", "10ms", "is less than 1s"),
        KeyEffect.Refused("backup.folder", "data/consensus/backups", "is within storage.path"),
        new("backup.retention", "2d", e => e.Configuration.Options.Backup.Retention.Days, 2),
        KeyEffect.InHost("events.enabled", "false", e => Enum.GetValues<ConsensusEventKind>().Any(e.Emits), false),
        KeyEffect.InHost("events.emit_leader_change", "false", e => e.Emits(ConsensusEventKind.LeaderElected), false),
        KeyEffect.InHost("events.emit_node_events", "false", e => e.Emits(ConsensusEventKind.NodeUnhealthy), false),
        KeyEffect.InHost("events.emit_cluster_events", "false", e => e.Emits(ConsensusEventKind.MemberAdded), false),
    ];

    private static (TimeSpan, TimeSpan) Both(int seconds) => (TimeSpan.FromSeconds(seconds), TimeSpan.FromSeconds(seconds));
}
