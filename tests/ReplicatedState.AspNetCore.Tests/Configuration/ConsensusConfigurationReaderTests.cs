using Microsoft.Extensions.Configuration;
using ReplicatedState.AspNetCore.Configuration;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

public sealed class ConsensusConfigurationReaderTests
{
    [Fact]
    public void A_short_name_overrides_the_long_one_in_any_order()
    {
        (string, string)[] both = [("CONSENSUS_STORAGE_PATH", "/short"), ("CONSENSUS_STORAGE__PATH", "/long")];

        Assert.Equal("/short", Configured.Environment(both).Options.Storage.Path);
        Assert.Equal("/short", Configured.Environment(both[1], both[0]).Options.Storage.Path);
    }

    [Fact]
    public void An_empty_configuration_is_valid()
    {
        Configured configured = Configured.Json("{}").Accepted();
        Assert.Empty(configured.Report.Warnings);
        Assert.Empty(configured.Options.Peers);
    }

    [Theory]
    [InlineData("node_id", "cluster_id", "raft", "heartbeat_interval")]
    [InlineData("NodeId", "ClusterId", "Raft", "HeartbeatInterval")]
    [InlineData("nodeID", "clusterID", "raft", "heartbeatInterval")]
    public void Keys_may_be_written_in_snake_case_or_pascal_case(string node, string cluster, string raft, string heartbeat)
    {
        string json = $$"""{ "consensus": { "{{node}}": "n1", "{{cluster}}": "prod", "{{raft}}": { "{{heartbeat}}": "50ms" } } }""";
        Configured configured = Configured.Json(json).Accepted();
        Assert.Equal("n1", configured.Options.NodeId);
        Assert.Equal("prod", configured.Options.ClusterId);
        Assert.Equal(TimeSpan.FromMilliseconds(50), configured.Options.Raft.HeartbeatInterval);
    }

    [Fact]
    public void The_section_can_be_nested_under_extensions() =>
        Assert.Equal(7100, Configured.Json("""{ "extensions": { "consensus": { "bind_port": 7100 } } }""").Accepted().Options.BindPort);

    [Fact]
    public void The_short_environment_names_set_their_keys()
    {
        ConsensusOptions options = Configured.Environment(
            ("CONSENSUS_NODE_ID", "n7"), ("CONSENSUS_CLUSTER_ID", "blue"), ("CONSENSUS_BIND_ADDR", "127.0.0.1"),
            ("CONSENSUS_BIND_PORT", "7007"),
            ("CONSENSUS_STORAGE_PATH", "/data/n7"), ("CONSENSUS_TRANSPORT_TYPE", "grpc"), ("CONSENSUS_DISCOVERY_TYPE", "static"),
            ("CONSENSUS_ENABLE_TLS", "false"), ("CONSENSUS_ENABLE_METRICS", "false")).Accepted().Options;
        Assert.Equal(
            ("n7", "blue", "127.0.0.1", 7007, "/data/n7", "grpc"),
            (options.NodeId, options.ClusterId, options.BindAddr, options.BindPort, options.Storage.Path, options.Transport.Type));
    }

    [Fact]
    public void Every_other_key_can_be_set_in_the_environment_with_double_underscores()
    {
        ConsensusOptions options = Configured.Environment(
            ("CONSENSUS_RAFT__HEARTBEAT_INTERVAL", "75ms"), ("CONSENSUS_HTTP_PORT", "9090"), ("CONSENSUS_PEERS__0__ID", "a"),
            ("CONSENSUS_PEERS__0__ADDRESS", "127.0.0.1"),
            ("CONSENSUS_PEERS__0__PORT", "7000"), ("CONSENSUS_NODE_ID", "a")).Accepted().Options;
        Assert.Equal(TimeSpan.FromMilliseconds(75), options.Raft.HeartbeatInterval);
        Assert.Equal(9090, options.HttpPort);
        Assert.Equal("a=127.0.0.1:7000", Assert.Single(options.Peers).ToString());
    }

    [Fact]
    public void The_environment_overrides_a_file_that_spells_the_key_differently() =>
        Assert.Equal(
            "from-environment",
            Configured.Json("""{ "Consensus": { "NodeId": "from-file" } }""", ("CONSENSUS_NODE_ID", "from-environment"))
                .Accepted().Options.NodeId);

    [Fact]
    public void Variables_that_kubernetes_sets_for_a_service_of_that_name_are_not_keys() =>
        Configured.Environment(
            ("CONSENSUS_SERVICE_HOST", "10.0.0.1"), ("CONSENSUS_PORT", "tcp://10.0.0.1:7000"), ("CONSENSUS_PORT_7000_TCP_ADDR", "10.0.0.1"))
            .Accepted();

    [Fact]
    public void An_unknown_key_is_refused_with_a_suggestion() =>
        Configured.Json("""{ "consensus": { "raft": { "hearbeat_intervall": "1s" } } }""")
            .RefusedWith("there is no key 'raft.hearbeat_intervall': did you mean 'raft.heartbeat_interval'?");

    [Theory]
    [InlineData("TRANSPORT__COMPRESSION", "transport.enable_compression")]
    [InlineData("TRANSPORT__COMPRESSION_ENABLED", "transport.enable_compression")]
    [InlineData("TRANSPORT__ENABLE_KEEP_ALIVE", "transport.keep_alive")]
    [InlineData("SECURITY__TLS", "security.enable_tls")]
    public void A_switch_under_a_similar_name_is_refused_with_the_right_one(string variable, string key) =>
        Configured.Environment(($"CONSENSUS_{variable}", "true")).RefusedWith($"did you mean '{key}'?");

    [Theory]
    [InlineData("STORAGE__TYPE", "jornal", "did you mean 'journal'?")]
    [InlineData("TRANSPORT__TYPE", "tpc", "use grpc or tcp")]
    [InlineData("ADVANCED__MAX_MEMORY_USAGE", "64MB", ": 64MB is less than 64MiB")]
    [InlineData("RAFT__HEARTBEAT_INTERVAL", "soon", "'soon'")]
    public void A_refused_value_is_named_with_its_origin(string variable, string value, string reason)
    {
        string problem = Assert.Single(Configured.Environment(($"CONSENSUS_{variable}", value)).Report.Problems);

        Assert.Contains(reason, problem, StringComparison.Ordinal);
        Assert.Equal("", Assert.Single(problem.Split($" (in {ConfigurationLayers.OwnVariables})").Skip(1)));
    }

    [Fact]
    public void A_refused_value_that_code_has_set_does_not_get_the_origin_of_the_replaced_one()
    {
        Configured configured = Configured.Environment(("CONSENSUS_TRANSPORT__TYPE", "tcp")).Accepted();
        configured.Options.Transport.Type = "tpc";

        ConsensusOptionsValidator.Validate(configured.Options, configured.Report);

        Assert.EndsWith("use grpc or tcp", Assert.Single(configured.Report.Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void A_key_in_the_wrong_section_is_refused_with_the_right_one() =>
        Configured.Json("""{ "consensus": { "snapshot_threshold": 5 } }""").RefusedWith("did you mean 'raft.snapshot_threshold'?");

    [Fact]
    public void An_unknown_key_without_a_similar_one_is_refused_with_a_link_to_the_documentation() =>
        Configured.Json("""{ "consensus": { "colour_of_the_bikeshed": "red" } }""").RefusedWith("see docs/configuration.md");

    [Fact]
    public void A_value_where_a_section_belongs_is_refused() =>
        Configured.Json("""{ "consensus": { "raft": "fast" } }""").RefusedWith("'raft' is a section");

    [Fact]
    public void A_key_that_is_set_twice_in_one_file_is_refused() =>
        Configured.Json("""{ "consensus": { "node_id": "a", "NodeId": "b" } }""").RefusedWith("is set twice");

    [Fact]
    public void A_duration_without_a_unit_is_refused_with_its_key_and_value() =>
        Configured.Json("""{ "consensus": { "raft": { "heartbeat_interval": 30 } } }""")
            .RefusedWith("raft.heartbeat_interval: '30' has no unit: write 30s or 30ms");

    [Fact]
    public void All_mistakes_are_reported_at_once()
    {
        Configured configured = Configured.Json(
            """{ "consensus": { "bind_port": 70000, "node_id": "a b", "raft": { "pre_vote": "maybe" } } }""");
        string message = Assert.Throws<InvalidConfigurationException>(configured.Report.ThrowIfRefused).Message;
        Assert.Contains("3 mistakes", message, StringComparison.Ordinal);
        Assert.Contains("bind_port: 70000 is no port", message, StringComparison.Ordinal);
        Assert.Contains("'a b' is no name", message, StringComparison.Ordinal);
        Assert.Contains("raft.pre_vote: 'maybe' is neither true nor false", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("security:enable_tls", "true", "security.cert_file is missing")]
    [InlineData("security:connection_max_age", "21d", "security.connection_max_age: 504h is not within")]
    [InlineData("security:enable_encryption", "true", "security.encryption_key is missing")]
    [InlineData("admin_api:enable_auth", "true", "set admin_api.api_key")]
    [InlineData("discovery:auto_join", "true", "never changes the members")]
    [InlineData("storage:type", "postgres", "needs storage.postgres_options.connection_string")]
    [InlineData("transport:type", "udp", "use grpc or tcp")]
    public void Keys_of_missing_security_or_infrastructure_features_are_refused(string key, string value, string sentence) =>
        Configured.From(Values(($"consensus:{key}", value))).RefusedWith(sentence);

    [Theory]
    [InlineData("discovery:endpoints", "consul:8500")]
    [InlineData("storage:bolt_options:no_grow_sync", "true")]
    [InlineData("storage:type", "badger")]
    public void Keys_without_an_effect_are_accepted_with_a_warning(string key, string value) =>
        Assert.Single(Configured.From(Values(($"consensus:{key}", value))).Accepted().Report.Warnings);

    [Theory]
    [InlineData("security:enable_tls", "false")]
    [InlineData("discovery:type", "static")]
    [InlineData("storage:bolt_options:no_sync", "false")]
    public void A_planned_key_that_matches_the_current_behaviour_is_accepted_without_a_warning(string key, string value) =>
        Assert.Empty(Configured.From(Values(($"consensus:{key}", value))).Accepted().Report.Warnings);

    [Fact]
    public void Keys_that_tune_other_stores_share_one_warning() =>
        Assert.Equal(
            "storage.badger_options.num_compactors, storage.bolt_options.initial_mmap_size: zonetree has no such settings, "
            + "so this has no effect",
            Assert.Single(Configured.Json(
                """{ "consensus": { "storage": { "badger_options": { "num_compactors": 4, "mem_table_size": "64MiB" }, "bolt_options": { "initial_mmap_size": 0 } } } }""").Accepted().Report.Warnings));

    [Fact]
    public void Disabling_sync_with_the_key_of_another_store_is_refused_with_the_right_key() =>
        Configured.From(Values(("consensus:storage:bolt_options:no_sync", "true"))).RefusedWith("storage.sync_writes");

    [Fact]
    public void Peers_can_be_written_in_one_line()
    {
        ConsensusOptions options = Configured.Json(
            """{ "consensus": { "node_id": "n2", "peers": [ { "id": "x", "address": "127.0.0.1", "port": 1 } ] } }""",
            ("CONSENSUS_PEERS", "n1=127.0.0.1:7001, n2=127.0.0.1:7002, n3=[::1]:7003")).Accepted().Options;
        Assert.Equal(["n1=127.0.0.1:7001", "n2=127.0.0.1:7002", "n3=::1:7003"], options.Peers.Select(peer => peer.ToString()));
    }

    [Fact]
    public void A_malformed_peer_is_refused() =>
        Configured.Environment(("CONSENSUS_NODE_ID", "n1"), ("CONSENSUS_PEERS", "n1:7001"))
            .RefusedWith("'n1:7001' is no peer: write name=host:port");

    [Fact]
    public void An_unknown_key_of_a_peer_is_refused_with_a_suggestion() =>
        Configured.Json("""{ "consensus": { "peers": [ { "id": "a", "adress": "h", "port": 1 } ] } }""")
            .RefusedWith("did you mean 'address'?");

    [Fact]
    public void The_displayed_value_of_every_key_can_be_parsed_again()
    {
        foreach (ConsensusKey key in ConsensusKeys.All)
        {
            var options = new ConsensusOptions();
            string shown = key.Show(options);
            key.Assign(options, shown);
            Assert.Equal(shown, key.Show(options));
        }
    }

    private static IConfigurationRoot Values(params (string Key, string Value)[] values) =>
        new ConfigurationBuilder()
            .AddInMemoryCollection(values.Select(value => KeyValuePair.Create(value.Key, (string?)value.Value)))
            .Build();
}
