using System.Net;
using System.Text;
using Microsoft.Extensions.Configuration;
using ReplicatedState.AspNetCore.Configuration;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

/// <summary>Configuration from several sources, and variables that the environment adds.</summary>
public sealed class ConfigurationSourceTests
{
    private const string Five =
        """{ "consensus": { "node_id": "a", "peers": [ { "id": "a", "address": "h1", "port": 1 }, { "id": "b", "address": "h2", "port": 2 }, { "id": "c", "address": "h3", "port": 3 }, { "id": "d", "address": "h4", "port": 4 }, "e=h5:5" ] } }""";

    [Fact]
    public void A_list_of_peers_in_a_later_file_replaces_the_earlier_one()
    {
        Configured configured = Files(Five, """{ "consensus": { "peers": [ { "id": "a", "address": "s1", "port": 7 }, { "id": "x", "address": "s2", "port": 8 }, { "id": "y", "address": "s3", "port": 9 } ] } }""");
        Assert.Equal(["a=s1:7", "x=s2:8", "y=s3:9"], configured.Accepted().Options.Peers.Select(static peer => peer.ToString()));
    }

    [Fact]
    public void A_later_source_can_override_single_values_of_a_peer()
    {
        Configured configured = Configured.Json(Five, ("CONSENSUS_PEERS__1__PORT", "22"));
        Assert.Equal(
            ["a=h1:1", "b=h2:22", "c=h3:3", "d=h4:4", "e=h5:5"],
            configured.Accepted().Options.Peers.Select(static peer => peer.ToString()));
    }

    [Theory]
    [InlineData(5, "a b c d e x")]
    [InlineData(1, "a x c d e")]
    [InlineData(0, "x b c d e")]
    public void A_later_source_can_append_or_replace_one_peer(int position, string names)
    {
        string entry = $"CONSENSUS_PEERS__{position}__";
        Configured configured = Configured.Json(
            Five, (entry + "ID", "x"), (entry + "ADDRESS", "h6"), (entry + "PORT", "6"), ("CONSENSUS_NODE_ID", "c"));
        Assert.Equal(names.Split(' '), configured.Accepted().Options.Peers.Select(static peer => peer.Id));
    }

    [Fact]
    public void A_change_of_a_position_that_does_not_exist_is_refused_with_that_position() =>
        Configured.Json(Five, ("CONSENSUS_PEERS__5__PORT", "6")).RefusedWith("position 5 has no id");

    [Fact]
    public void Positions_with_a_gap_are_no_whole_list() => Assert.Equal(
        ["x", "b", "y", "d", "e"],
        Configured.Json(Five, ("CONSENSUS_PEERS__0", "x=h:1"), ("CONSENSUS_PEERS__2", "y=h:2"))
            .Options.Peers.Select(static peer => peer.Id));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_variable_sets_the_key_of_a_caller_whose_name_has_a_hyphen(bool replacesRole)
    {
        const string Caller = "CONSENSUS_ADMIN_API__USERS__BILLING_SERVICE__";
        Configured configured = Configured.Json(
            """{ "consensus": { "admin_api": { "users": { "billing-service": { "role": "viewer" } } } } }""",
            (Caller + "API_KEY", "the-key-of-the-billing-service"),
            (Caller + "ROLE", replacesRole ? "operator" : ""));

        UserEntry user = Assert.Single(configured.Options.AdminApi.Users);
        Assert.Equal(
            ("billing-service", replacesRole ? "operator" : "viewer", "the-key-of-the-billing-service"),
            (user.Name, user.Role, user.ApiKey));
    }

    [Fact]
    public void A_variable_with_one_underscore_is_refused_with_its_right_name() =>
        Configured.Environment(("CONSENSUS_STORAGE_TYPE", "journal")).RefusedWith("Its variable is CONSENSUS_STORAGE__TYPE");

    [Fact]
    public void A_relative_certificate_is_found_in_the_content_root()
    {
        string root = Directory.CreateTempSubdirectory("configured-").FullName;
        File.WriteAllText(Path.Combine(root, "n1.pfx"), "");

        NodeConfiguration read = NodeConfiguration.Read(
            new ConfigurationBuilder().Build(),
            [static options => (options.Security.EnableTls, options.Security.CertFile) = (true, "n1.pfx")],
            root);

        Assert.Equal(Path.Combine(root, "n1.pfx"), read.Options.Security.CertFile);
        Directory.Delete(root, recursive: true);
    }

    [Fact]
    public void A_later_list_that_is_numbered_from_1_replaces_the_earlier_one() => Assert.Equal(
        ["a", "x", "y"],
        Configured.Json(Five, ("CONSENSUS_PEERS__1", "a=h:1"), ("CONSENSUS_PEERS__2", "x=h:2"), ("CONSENSUS_PEERS__3", "y=h:3"))
            .Accepted().Options.Peers.Select(static peer => peer.Id));

    [Theory]
    [InlineData("a=10.0.0.2:7000:7000")]
    [InlineData("a=fd00::2")]
    [InlineData("a=[fd00::2]:7000:7000")]
    public void A_port_in_the_address_of_a_peer_is_refused(string peers) =>
        Configured.Environment(("CONSENSUS_NODE_ID", "a"), ("CONSENSUS_PEERS", peers)).RefusedWith("must be a host alone");

    [Theory]
    [InlineData("BIND_ADDR", "[::]:7001", "the port in '[::]:7001' is ignored: set bind_port")]
    [InlineData("STORAGE_PATH", "$HOME/data", "storage.path: $HOME/data is used as it is written")]
    [InlineData("STORAGE_PATH", "\"/data\"", "storage.path: \"/data\" is used as it is written")]
    [InlineData("BACKUP__FOLDER", "~/backups", "backup.folder: ~/backups is used as it is written")]
    [InlineData("SECURITY__CLUSTER_TOKEN", "file:/run/secrets/token", "security.cluster_token looks like a reference")]
    [InlineData("SECURITY__CLUSTER_TOKEN", "env:CLUSTER_TOKEN", "security.cluster_token looks like a reference")]
    [InlineData("SECURITY__ACCEPTED_TOKEN", "${CLUSTER_TOKEN}", "security.accepted_token looks like a reference")]
    [InlineData("ADMIN_API__API_KEY", "$(ADMIN_API_KEY)", "admin_api.api_key looks like a reference")]
    public void A_value_that_is_not_used_as_its_author_expects_gets_a_warning(string key, string value, string sentence) =>
        Assert.Contains(
            Configured.Environment(("CONSENSUS_" + key, value)).Report.Warnings,
            warning => warning.Contains(sentence, StringComparison.Ordinal));

    [Fact]
    public void Callers_with_the_same_key_get_a_warning() => Assert.Contains(
        "admin_api.api_key and admin_api.users.board.api_key are equal, so their callers all get the name and the role of the last one",
        Configured.Environment(
            ("CONSENSUS_ADMIN_API__API_KEY", "one-key-for-two-callers"),
            ("CONSENSUS_ADMIN_API__USERS__board__ROLE", "viewer"),
            ("CONSENSUS_ADMIN_API__USERS__board__API_KEY", "one-key-for-two-callers")).Report.Warnings,
        StringComparer.OrdinalIgnoreCase);

    [Theory]
    [InlineData("/image", 1)]
    [InlineData("/volume", 0)]
    public void Two_variables_that_disagree_get_a_warning(string own, int warnings)
    {
        // The prefix hides the variable from other tests.
        string prefix = $"T{Guid.NewGuid():N}_";
        Environment.SetEnvironmentVariable(prefix + "Consensus__Storage__Path", "/volume");
        Configured configured = Configured.From(new ConfigurationBuilder()
            .AddEnvironmentVariables(prefix)
            .Add(new ConsensusEnvironment(new Dictionary<string, string> { ["CONSENSUS_STORAGE__PATH"] = own }))
            .Build());

        Assert.Equal(own, configured.Options.Storage.Path);
        Assert.Equal(warnings, configured.Report.Warnings.Count(static warning => warning.Contains("says '/volume', and is ignored")));
    }

    [Theory]
    [InlineData(false, "/data", 1)]
    [InlineData(true, "/restore", 0)]
    public void A_variable_gets_a_warning_only_if_it_hides_the_command_line(bool isCommandLineLast, string path, int warnings)
    {
        string[] arguments = ["--consensus:storage:path=/restore"];
        Configured configured = Configured.From(new ConfigurationBuilder()
            .AddCommandLine(arguments)
            .Add(new ConsensusEnvironment(new Dictionary<string, string> { ["CONSENSUS_STORAGE_PATH"] = "/data" }))
            .AddCommandLine(isCommandLineLast ? arguments : [])
            .Build());

        Assert.Equal(path, configured.Options.Storage.Path);
        Assert.Equal(warnings, configured.Report.Warnings.Count(static warning => warning.Contains("the command line says '/restore'")));
    }

    [Theory]
    [InlineData("n1=h1:7001;n2=h2:7002;n3=h3:7003")]
    [InlineData("n1=h1:7001 n2=h2:7002 n3=h3:7003")]
    public void Peers_not_separated_by_commas_are_refused(string peers) =>
        Configured.Environment(("CONSENSUS_NODE_ID", "n1"), ("CONSENSUS_PEERS", peers)).RefusedWith("commas between peers");

    [Fact]
    public void Environment_variables_in_the_hosts_configuration_are_not_reported_as_misspelt_sections() =>
        Assert.DoesNotContain(
            Configured.Json("""{ "CONSENSUS_RAFT": { "HEARTBEAT_INTERVAL": "50ms" } }""").Accepted().Report.Warnings,
            static warning => warning.Contains("isn't read", StringComparison.Ordinal));

    [Fact]
    public void A_path_that_begins_with_a_tilde_is_refused() =>
        Configured.Environment(("CONSENSUS_STORAGE_PATH", "~/data")).RefusedWith("which only a shell replaces");

    [Fact]
    public void A_URL_instead_of_an_address_is_refused() =>
        Configured.Json("""{ "consensus": { "node_id": "a", "peers": [ { "id": "a", "address": "http://h1", "port": 1 } ] } }""")
            .RefusedWith("without a scheme");

    [Fact]
    public void Variables_that_kubernetes_sets_for_a_service_with_a_longer_name_are_not_keys()
    {
        ConsensusOptions options = Configured.Environment(
            ("CONSENSUS_API_SERVICE_HOST", "10.0.0.1"), ("CONSENSUS_API_SERVICE_PORT", "80"), ("CONSENSUS_API_SERVICE_PORT_HTTP", "80"),
            ("CONSENSUS_API_PORT", "tcp://10.0.0.1:80"),
            ("CONSENSUS_API_PORT_80_TCP", "tcp://10.0.0.1:80"), ("CONSENSUS_API_PORT_80_TCP_ADDR", "10.0.0.1"),
            ("CONSENSUS_BIND_SERVICE_HOST", "10.0.0.2"), ("CONSENSUS_BIND_PORT", "7007")).Accepted().Options;
        Assert.Equal(7007, options.BindPort);
    }

    [Theory]
    [InlineData("""{ "consenus": { "node_id": "a" } }""", "'consenus'")]
    [InlineData("""{ "ReplicatedState": { "node_id": "a" } }""", "'ReplicatedState'")]
    [InlineData("""{ "consensus.node_id": "a" }""", "'consensus.node_id'")]
    public void An_unused_similar_section_is_reported(string json, string name) =>
        Assert.Contains(Configured.Json(json).Accepted().Report.Warnings, warning => warning.StartsWith(name, StringComparison.Ordinal));

    [Fact]
    public void Unrelated_sections_and_variables_are_ignored() =>
        Assert.Empty(
            Configured.Json(
                """{ "Console": { "a": 1 }, "Logging": { "b": 2 }, "ConnectionStrings": { "c": 3 } }""", ("CONSENSUS_NODE_ID", "n1"))
                .Accepted().Report.Warnings);

    [Theory]
    [InlineData("a=127.0.0.1:1,b=127.0.0.1:2", "127.0.0.1")]
    [InlineData("a=localhost:1,b=localhost:2", "127.0.0.1")]
    [InlineData("a=[::1]:1,b=[::1]:2", "::1")]
    [InlineData("a=127.0.0.1:1,b=10.0.0.2:2", "0.0.0.0")]
    [InlineData("a=[fd00::1]:1,b=[fd00::2]:2", "::")]
    public void The_default_bind_address_depends_on_the_addresses_of_the_peers(string peers, string expected)
    {
        ConsensusOptions options = Configured.Environment(("CONSENSUS_NODE_ID", "a"), ("CONSENSUS_PEERS", peers)).Accepted().Options;
        Assert.Equal(IPAddress.Parse(expected), NodeAddresses.Of(options).Peer.Address);
    }

    [Fact]
    public void A_node_without_configuration_logs_it_once_and_refuses_to_start_with_bootstrap_never()
    {
        string root = Directory.CreateTempSubdirectory("configured-").FullName;
        IConfiguration nothing = new ConfigurationBuilder().Build();
        Assert.Contains(
            $"a cluster of one in {Path.Combine(root, "data", "consensus")}",
            Assert.Single(NodeConfiguration.Read(nothing, [], root, isSetInCode: false).Warnings),
            StringComparison.Ordinal);
        Assert.Empty(NodeConfiguration.Read(nothing, [], root, isSetInCode: true).Warnings);

        IConfiguration never = new ConfigurationBuilder().AddInMemoryCollection([new("consensus:bootstrap", "Never")]).Build();
        Assert.Contains(
            "bootstrap is 'never'",
            Assert.Throws<InvalidConfigurationException>(() => NodeConfiguration.Read(never, [], root)).Message,
            StringComparison.Ordinal);

        Directory.CreateDirectory(Path.Combine(root, "data", "consensus"));
        File.WriteAllText(Path.Combine(root, "data", "consensus", "node.json"), "{}");
        Assert.Empty(NodeConfiguration.Read(never, [], root).Warnings);
        Directory.Delete(root, recursive: true);
    }

    private static Configured Files(params string[] files)
    {
        var builder = new ConfigurationBuilder();
        foreach (string json in files)
            builder.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json)));
        return Configured.From(builder.Build());
    }
}
