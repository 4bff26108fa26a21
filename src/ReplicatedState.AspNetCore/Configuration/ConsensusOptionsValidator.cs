using System.Globalization;
using System.Net;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Checks the options, also against each other. Every message names the key, its value and a valid value.</summary>
internal static class ConsensusOptionsValidator
{
    private const string NoHost = "is no host name or IP address: look for a quote, or a variable that is empty or wasn't replaced";

    /// <summary>Reports contradictions as problems, and valid but probably unintended values as warnings.</summary>
    public static void Validate(ConsensusOptions options, ConfigurationReport report)
    {
        ValidateIdentity(options, report);
        ValidateEndpoints(options, report);
        ValidatePeers(options, report);
        DiscoveryRules.Validate(options, report);
        ValidateRaft(options.Raft, report);
        LeaseRules.Validate(options, report);
        PlacementRules.Validate(options, report);
        AdvancedRules.Validate(options, report);
        ResilienceRules.Validate(options.Resilience, report);
        ValidateStorage(options, report);
        ValidateTransport(options, report);
        SecurityRules.Validate(options, report);
        ObservabilityRules.Validate(options, report);
        EncryptionRules.Validate(options.Security, report);
        BackupRules.Validate(options.Backup, report);
    }

    /// <summary>Whether a text is a valid name of a node or a cluster.</summary>
    public static bool IsName(string text) =>
        text.Length is >= 1 and <= 64 && text.All(character => char.IsAsciiLetterOrDigit(character) || character is '.' or '_' or '-');

    /// <summary>Whether a text is a path of names, with or without slashes around it.</summary>
    public static bool IsPath(string text) => text.Split('/', StringSplitOptions.RemoveEmptyEntries).All(IsName) && !text.Contains("//");

    /// <summary>Warns of a path that was written for a shell. It isn't refused, because a directory of that name may hold data.</summary>
    public static void WarnOfShellSyntax(string key, string path, ConfigurationReport report)
    {
        if (path is ['~' or '$' or '%' or '"' or '\'', ..])
            report.Warn($"{key}: {path} is used as it is written, below the content root: nothing replaces variables or removes quotes");
    }

    private static void ValidateIdentity(ConsensusOptions options, ConfigurationReport report)
    {
        if (options.NodeId.Length == 0 && options.Peers.Count > 0)
            report.Refuse($"node_id is missing: set it to this node's own name in peers [{Names(options.Peers)}]");
        else if (options.NodeId.Length > 0 && !IsName(options.NodeId))
            report.Refuse($"node_id: '{options.NodeId}' is no name: use 1 to 64 of letters, digits, '.', '_' and '-'");
        if (options.Bootstrap is not ("auto" or "never"))
            report.Refuse($"bootstrap: '{options.Bootstrap}' is neither 'auto' nor 'never'");
        if (!IsName(options.ClusterId))
            report.Refuse($"cluster_id: '{options.ClusterId}' is no name: use 1 to 64 of letters, digits, '.', '_' and '-'");
    }

    private static void ValidateEndpoints(ConsensusOptions options, ConfigurationReport report)
    {
        if (!IsPath(options.AdminApi.PathPrefix))
            report.Refuse($"admin_api.path_prefix: '{options.AdminApi.PathPrefix}' is no path such as /consensus");
        RequirePort("bind_port", options.BindPort, 0, report);
        RequirePort("http_port", options.HttpPort, 0, report);
        RequirePort("advertise_port", options.AdvertisePort, 0, report);
        RequireAddress("bind_addr", options.BindAddr, report);
        RequireAddress("http_addr", options.HttpAddr, report);
        if (options.HttpPort == NodeAddresses.PeerPortOf(options))
            report.Refuse(
                $"http_port and bind_port are both {options.HttpPort}: peers and gRPC clients need a port of their own, "
                + "because HTTP/2 without TLS can't share one with HTTP/1.1");
        if (IPAddress.TryParse(options.AdvertiseAddr, out IPAddress? advertised) && IsWildcard(advertised))
            report.Refuse($"advertise_addr: '{options.AdvertiseAddr}' is no address that other nodes can reach");
        if (options.AdvertiseAddr.Count(':') == 1 || options.AdvertiseAddr.Contains("]:", StringComparison.Ordinal))
            report.Refuse($"advertise_addr: '{options.AdvertiseAddr}' must be a host alone; the port is advertise_port");
        else if (options.AdvertiseAddr.Length > 0 && !IsHost(options.AdvertiseAddr))
            report.Refuse($"advertise_addr: '{options.AdvertiseAddr}' {NoHost}");
        if (options.AdvertiseHttp.Length > 0 && !IsHostAndPort(NodeAddresses.AdvertisedHttpOf(options).HostAndPort))
            report.Refuse($"advertise_http: '{options.AdvertiseHttp}' is no host:port, with or without http:// or https://");
    }

    private static void ValidatePeers(ConsensusOptions options, ConfigurationReport report)
    {
        foreach (PeerEntry peer in options.Peers)
        {
            if (!IsName(peer.Id))
                report.Refuse($"peers: '{peer.Id}' is no name: use 1 to 64 of letters, digits, '.', '_' and '-'");
            if (peer.Address.AsSpan().ContainsAny("/; "))
                report.Refuse(
                    $"peers: the address '{peer.Address}' of '{peer.Id}' must be a host name or an IP address, without a scheme or a path");
            else if (peer.Address.Contains(':') && (peer.Address.Contains("]:") || !IPAddress.TryParse(peer.Address, out _)))
                report.Refuse($"peers: the address '{peer.Address}' of '{peer.Id}' must be a host alone, and its port stands beside it");
            else if (peer.Address.Length == 0 || (IPAddress.TryParse(peer.Address, out IPAddress? address) && IsWildcard(address)))
                report.Refuse($"peers: the address '{peer.Address}' of '{peer.Id}' is no address that other nodes can reach");
            else if (!IsHost(peer.Address) && (peer.Id != options.NodeId || options.AdvertiseAddr.Length == 0))
                report.Refuse($"peers: the address '{peer.Address}' of '{peer.Id}' {NoHost}");
            if (peer.Port == 0)
                report.Refuse($"peers: '{peer.Id}' has no port: add \"port\" beside its address");
            else
                RequirePort($"peers: the port of '{peer.Id}'", peer.Port, 1, report);
        }

        foreach (IGrouping<string, PeerEntry> twice in options.Peers.GroupBy(peer => peer.Id).Where(group => group.Count() > 1))
            report.Refuse($"peers: '{twice.Key}' is in the list {twice.Count()} times");
        foreach (IGrouping<string, PeerEntry> twice in options.Peers
            .GroupBy(peer => $"{peer.Address}:{peer.Port}", StringComparer.OrdinalIgnoreCase)
            .Where(group => group.Count() > 1))
            report.Refuse($"peers: {string.Join(" and ", twice.Select(peer => $"'{peer.Id}'"))} have the same address {twice.Key}");

        if (options.Peers.Count == 0)
            return;
        if (options.NodeId.Length > 0 && options.Peers.All(peer => peer.Id != options.NodeId))
            report.Refuse($"node '{options.NodeId}' is not in peers [{Names(options.Peers)}]");
        if (options.Peers.Count % 2 == 0)
            report.Warn(
                $"a cluster of {options.Peers.Count} tolerates the loss of {(options.Peers.Count - 1) / 2}, "
                + $"like one of {options.Peers.Count - 1}: use an odd number of nodes, not counting learners");
    }

    private static void ValidateRaft(RaftSection raft, ConfigurationReport report)
    {
        RequirePositive("raft.heartbeat_interval", raft.HeartbeatInterval, report);
        if (raft.HeartbeatInterval < TimeSpan.FromMilliseconds(2))
            report.Refuse($"raft.heartbeat_interval: {Duration.Format(raft.HeartbeatInterval)} is less than 2ms");
        if (raft.ElectionTimeoutMin.Ticks < raft.HeartbeatInterval.Ticks * 2.0)
            report.Refuse(
                $"raft.election_timeout_min: {Duration.Format(raft.ElectionTimeoutMin)} is less than twice the heartbeat_interval of "
                + $"{Duration.Format(raft.HeartbeatInterval)}");
        else if (raft.ElectionTimeoutMin.Ticks < raft.HeartbeatInterval.Ticks * 5.0)
            report.Warn(
                $"raft.election_timeout_min: {Duration.Format(raft.ElectionTimeoutMin)} is less than five times the heartbeat_interval of "
                + $"{Duration.Format(raft.HeartbeatInterval)}: one lost message may cost an election");
        if (raft.ElectionTimeoutMax < raft.ElectionTimeoutMin)
            report.Refuse(
                $"raft.election_timeout_max: {Duration.Format(raft.ElectionTimeoutMax)} is less than election_timeout_min, "
                + $"{Duration.Format(raft.ElectionTimeoutMin)}");
        else if (raft.ElectionTimeoutMax.Ticks < raft.ElectionTimeoutMin.Ticks * 1.5)
            report.Warn(
                $"raft.election_timeout_max: {Duration.Format(raft.ElectionTimeoutMax)} leaves little room above election_timeout_min: "
                + "nodes may campaign against each other");
        RequireAtLeast("raft.snapshot_threshold", raft.SnapshotThreshold, 0, report);
        RequireAtLeast("raft.trailing_logs", raft.TrailingLogs, 0, report);
        RequireAtLeast("raft.log_cache_size", raft.LogCacheSize, 1, report);
        RequireBetween("raft.max_append_entries", raft.MaxAppendEntries, 1, 65_536, null, report);
        RequireBetween("raft.replication_batch_size", raft.ReplicationBatchSize, 1, 65_536, null, report);
    }

    private static void ValidateStorage(ConsensusOptions options, ConfigurationReport report)
    {
        StorageSection storage = options.Storage;
        switch (storage.Type)
        {
            case "zonetree" or "journal" or "file":
                break;
            case "memory":
                report.Warn("storage.type: 'memory' forgets the log when the process ends; for tests only");
                if (options.OtherNodes > 0)
                    report.Refuse("storage.type: 'memory' with peers would let a restarted voter forget its vote; use zonetree");
                break;
            case "badger" or "boltdb" or "pebble":
                report.Warn($"storage.type: there is no '{storage.Type}' for .NET; using zonetree");
                break;
            case "postgres":
                if (string.IsNullOrWhiteSpace(storage.Postgres.ConnectionString))
                    report.Refuse("storage.type: 'postgres' needs storage.postgres_options.connection_string");
                break;
            default:
                string? nearest = NearestName.Of(storage.Type, ["zonetree", "journal", "postgres", "memory"]);
                report.Refuse(
                    $"storage.type: there is no store '{storage.Type}': "
                    + $"{(nearest is null ? "use zonetree, journal, postgres or memory" : $"did you mean '{nearest}'?")}");
                break;
        }

        if (storage.Type != "postgres" && storage.Postgres.ConnectionString.Length > 0)
            report.Warn($"storage.postgres_options has no effect, because storage.type is '{storage.Type}'");
        if (storage.Path.Length == 0)
            report.Refuse("storage.path is empty");
        if (storage.Path.StartsWith('~'))
            report.Refuse($"storage.path: '{storage.Path}' begins with '~', which only a shell replaces: write the home directory out");
        else
            WarnOfShellSyntax("storage.path", storage.Path, report);
        RequireAtLeast("storage.max_batch_size", storage.MaxBatchSize, 1, report);
        RequireBetween("storage.low_space_percent", storage.LowSpacePercent, 0, 25, null, report);
        RequirePositive("storage.max_batch_delay", storage.MaxBatchDelay, report);
        RequireAtLeast("storage.bolt_options.timeout", storage.LockTimeout, TimeSpan.Zero, report);
        RequireBetween("storage.badger_options.mem_table_size", storage.MemTableSize, 1L << 20, 1L << 34, ByteSize.Format, report);
        RequireBetween("storage.badger_options.num_mem_tables", storage.MemTables, 1, 1024, null, report);
        if (!storage.SyncWrites)
            report.Warn("storage.sync_writes: false lets a power cut lose commands that were acknowledged");
    }

    private static void ValidateTransport(ConsensusOptions options, ConfigurationReport report)
    {
        TransportSection transport = options.Transport;
        if (transport.Type is not ("grpc" or "tcp"))
            report.Refuse($"transport.type: there is no transport '{transport.Type}': use grpc or tcp");
        RequireBetween("transport.max_message_size", transport.MaxMessageSize, 64 << 10, 256 << 20, ByteSize.Format, report);
        RequireBetween("transport.compression_level", transport.CompressionLevel, 0, 9, null, report);
        if (transport is { EnableCompression: true, CompressionLevel: 0 })
            report.Warn("transport.compression_level: 0 doesn't compress: use 1 to 9, or leave transport.enable_compression off");
        if (transport.Timeout < options.Raft.HeartbeatInterval)
            report.Refuse(
                $"transport.timeout: {Duration.Format(transport.Timeout)} is less than raft.heartbeat_interval, "
                + $"{Duration.Format(options.Raft.HeartbeatInterval)}");
        RequireAtLeast("transport.keep_alive_interval", transport.KeepAliveInterval, TimeSpan.FromSeconds(1), report);
        RequireAtLeast("transport.keep_alive_timeout", transport.KeepAliveTimeout, TimeSpan.FromSeconds(1), report);
        RequirePositive("transport.connection_timeout", transport.ConnectionTimeout, report);
        RequireAtLeast("transport.max_connections", transport.MaxConnections, Math.Max(1, 3 * options.OtherNodes), report);
    }

    private static void RequirePort(string key, int port, int min, ConfigurationReport report)
    {
        if (port < min || port > 65535)
            report.Refuse($"{key}: {port} is no port: use {min} to 65535");
    }

    private static void RequireAddress(string key, string address, ConfigurationReport report)
    {
        if (address.Length > 0 && address is not "localhost" && !IPAddress.TryParse(address, out _))
            report.Refuse($"{key}: '{address}' is no IP address to listen on; set the name that other nodes use as advertise_addr");
        else if (address.Contains("]:", StringComparison.Ordinal))
            report.Warn($"{key}: the port in '{address}' is ignored: set {key.Replace("addr", "port", StringComparison.Ordinal)}");
    }

    private static void RequirePositive(string key, TimeSpan value, ConfigurationReport report)
    {
        if (value <= TimeSpan.Zero)
            report.Refuse($"{key} must be more than 0");
    }

    private static void RequireAtLeast(string key, int value, int min, ConfigurationReport report)
    {
        if (value < min)
            report.Refuse($"{key}: {value} is less than {min}");
    }

    private static void RequireAtLeast(string key, TimeSpan value, TimeSpan min, ConfigurationReport report)
    {
        if (value < min)
            report.Refuse($"{key}: {Duration.Format(value)} is less than {Duration.Format(min)}");
    }

    private static void RequireBetween(string key, long value, long min, long max, Func<long, string>? format, ConfigurationReport report)
    {
        format ??= static number => number.ToString(CultureInfo.InvariantCulture);
        if (value < min || value > max)
            report.Refuse($"{key}: {format(value)} is not within {format(min)} and {format(max)}");
    }

    private static bool IsHost(string host) => NodeAddresses.IsWellFormed(NodeAddresses.HostAndPort(host, NodeAddresses.DefaultPeerPort));

    private static bool IsHostAndPort(string text) =>
        Uri.TryCreate($"http://{text}", UriKind.Absolute, out Uri? uri)
        && uri.PathAndQuery == "/"
        && text.Contains(':', StringComparison.Ordinal);

    internal static bool IsWildcard(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    internal static bool IsLoopback(string host) =>
        host is "localhost" || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address));

    private static string Names(IEnumerable<PeerEntry> peers) => string.Join(", ", peers.Select(peer => peer.Id));
}
