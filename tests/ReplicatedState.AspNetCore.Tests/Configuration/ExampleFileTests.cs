using Microsoft.Extensions.Configuration;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

/// <summary>Complete files as operators have them. They load without a change.</summary>
public sealed class ExampleFileTests
{
    [Fact]
    public void A_file_with_every_section_is_accepted()
    {
        ConsensusOptions options = Load("configuration").Accepted().Options;
        Assert.Equal(("node-1", "my-cluster", "0.0.0.0", 7000), (options.NodeId, options.ClusterId, options.BindAddr, options.BindPort));
        Assert.Equal(
            ["node-1=localhost:7000", "node-2=localhost:7001", "node-3=localhost:7002"],
            options.Peers.Select(static peer => peer.ToString()));
        RaftSection raft = options.Raft;
        Assert.Equal(
            (TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(30), 10_000),
            (raft.HeartbeatInterval, raft.ElectionTimeoutMin, raft.ElectionTimeoutMax, raft.SnapshotInterval, raft.SnapshotThreshold));
        TransportSection transport = options.Transport;
        Assert.Equal(
            (true, 4 * 1024 * 1024, TimeSpan.FromSeconds(30)),
            (transport.EnableCompression, transport.MaxMessageSize, transport.KeepAliveInterval));
        StorageSection storage = options.Storage;
        Assert.Equal(
            (64L * 1024 * 1024, 5, TimeSpan.FromMilliseconds(10)), (storage.MemTableSize, storage.MemTables, storage.MaxBatchDelay));
        Assert.Equal((1L << 30, TimeSpan.FromMinutes(5)), (options.Advanced.MaxMemoryUsage, options.Advanced.GcInterval));
        Assert.True(options.Advanced.EnableLeasedReads);
    }

    [Fact]
    public void A_file_with_peers_and_discovery_is_accepted()
    {
        Configured configured = Load("distributed").Accepted();
        SecuritySection security = configured.Options.Security;
        Assert.Equal(
            (true, "/etc/certs/node.crt", "/etc/certs/node.key", "/etc/certs/ca.crt"),
            (security.EnableMtls, security.CertFile, security.KeyFile, security.CaFile));
        Assert.Equal(["10.0.1.10", "10.0.1.11", "10.0.1.12"], configured.Options.Peers.Select(static peer => peer.Address));
        Assert.Equal("consul", configured.Options.Discovery.Type);
        Assert.Equal(["consul.service.consul:8500"], configured.Options.Discovery.Endpoints);
    }

    [Fact]
    public void A_file_that_only_tunes_is_accepted()
    {
        ConsensusOptions options = Load("performance").Accepted().Options;
        Assert.Equal((2048, 128, 200), (options.Raft.LogCacheSize, options.Raft.MaxAppendEntries, options.Raft.ReplicationBatchSize));
        Assert.Equal(
            (8 * 1024 * 1024, 200, 2000),
            (options.Transport.MaxMessageSize, options.Transport.MaxConnections, options.Storage.MaxBatchSize));
    }

    private static Configured Load(string name)
    {
        string file = Path.Combine(AppContext.BaseDirectory, "Configuration", "Examples", $"{name}.yaml");
        using var configuration = (ConfigurationRoot)new ConfigurationBuilder().AddConsensusFile(file).Build();
        return Configured.From(configuration);
    }
}
