using System.Text;
using Microsoft.Extensions.Configuration;
using ReplicatedState.AspNetCore.Configuration;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

/// <summary>
/// YAML as people and their editors write it: it gives the same values as a clean file, or a message with file, line and cause.
/// </summary>
public sealed class YamlFileTests
{
    private const string Plain = "consensus:\n  node_id: n1\n  raft:\n    heartbeat_interval: 50ms\n";

    [Theory]
    [InlineData("consensus:\n  security:\n    cluster_token: ${EMPTY}\n", "line 3: ${EMPTY} is empty")]
    [InlineData("consensus:\n  node_id: n1\nraft:\n  pre_vote: no\n", "line 3: 'raft' doesn't stand inside")]
    [InlineData("consensus:\n  node_id: n1\n  cluster_id: c\n  raft:\n\tpre_vote: no\n", "line 5: the line is indented with a tab")]
    [InlineData("consensus:\n  node_id: n1\n  http_port: 1\n  cluster_id: c\n\tbind_port: 2\n", "line 5: the line is indented with a tab")]
    [InlineData("consensus:\n  security: { cluster_token:0123456789 }\n", "line 2: the key 'cluster_token' needs a colon and a space")]
    [InlineData("consensus:\n  security:\n    cluster_token: !Xk3abcdefghijklmn\n", "line 3: YAML reads '!' and '&'")]
    [InlineData("consensus:\n  security:\n    cluster_token: &Xk3abcdefghijklmn\n", "line 3: YAML reads '!' and '&'")]
    [InlineData("consensus:\n  security:\n    cluster_token: !file '/run/token'\n", "line 3: YAML reads '!' and '&'")]
    [InlineData("consensus:\n  security:\n    cluster_token: !!Xk3abcdefghijklmn\n", "line 3: YAML reads '!' and '&'")]
    [InlineData(
        "consensus:\n  admin_api:\n    users:\n      bob:\n        api_key: !Xk3abcdefghijklmn\n", "line 5: YAML reads '!' and '&'")]
    [InlineData("consensus:\n  peers:\n    - &n1\n", "line 3: YAML reads '!' and '&'")]
    [InlineData("consensus:\n  node_id: n1\npeers:\n  - { id: n1, address: a, port: 1 }\n", "line 3: 'peers' doesn't stand inside")]
    [InlineData("consensus:\n  node_id: n1\npeers:\n  - n1=a:1\n", "line 3: 'peers' doesn't stand inside")]
    [InlineData("consensus:\n  node_id: n1\nPeers: n1=a:1,n2=b:1\n", "line 3: 'Peers' doesn't stand inside")]
    [InlineData("consensus:\n\u00A0\u00A0node_id: n1\n", "line 2: the line is indented with the character U+00A0")]
    [InlineData("consensus:\n  node_id: n1\n\u3000bootstrap: never\n", "line 3: the line is indented with the character U+3000")]
    [InlineData("consensus:\n  security:\n    cluster_token: !!Xk3]abcdefghijklmn\n", "line 3: a tag ('!') or an escape")]
    [InlineData("consensus:\n  node_id: \"\\UFFFFFFFF\"\n", "line 2: a tag ('!') or an escape")]
    [InlineData("consensus:\n  security:\n    cluster_token: {3F2504E0-4F89-11D3-9A0C}\n", "line 3: a word inside { } has no colon")]
    [InlineData("consensus:\n  security: { enable_mtls true }\n", "line 2: a word inside { } has no colon")]
    [InlineData("consensus: { node_id: n1, peers: n1=a:7000,n2=b:7000 }\n", "line 1: a word inside { } has no colon")]
    [InlineData("extensions:\n  consensus:\n    election: { preferred_zones: a,b }\n", "line 3: a word inside { } has no colon")]
    public void A_slip_that_would_lose_a_setting_is_refused_with_its_line(string yaml, string message) =>
        Assert.Contains(message, Refusal(() => Values(yaml)), StringComparison.Ordinal);

    [Theory]
    [InlineData("consensus: { node_id: n1, cluster_id: , http_port : null, 'bind_port':~, raft: { pre_vote:, check_quorum } }\n")]
    [InlineData("\uFEFF# \u00E9\U0001F600\r\n\r\nconsensus: {\r\n  node_id: n1, # \U0001F600\r\n  cluster_id:\r\n  }\r\n")]
    [InlineData("colours: { red, green }\nextensions: { shop: { open } }\nconsensus: { node_id: n1, }\n")]
    [InlineData("consensus: { node_id: n1, raft, peers, admin_api: { users } }\n")]
    public void Keys_without_values_and_the_words_of_the_application_may_stand_inside_braces(string yaml) =>
        Assert.Equal("n1", Values(yaml).Values["consensus:node_id"]);

    [Fact]
    public void A_Windows_path_with_the_escape_for_zero_is_refused_with_its_key() =>
        Read("consensus:\n  backup:\n    folder: \"D:\\01\"\n").RefusedWith("put a Windows path in single quotes");

    [Fact]
    public void A_secret_may_contain_any_character() => Assert.Equal(
        "0123456789\0abcdef",
        Read("consensus:\n  security:\n    cluster_token: \"0123456789\\0abcdef\"\n").Accepted().Options.Security.ClusterToken);

    [Theory]
    [InlineData("  \u00A0cluster_id: c\n")]
    [InlineData("peers: ['eu=https://eu.example:443']\n")]
    [InlineData("peers: [shop.example, bank.example]\n")]
    [InlineData("  peers: n1=a:1\npeers: other=b:2\n")]
    public void What_only_resembles_a_slip_is_accepted(string rest) =>
        Assert.Equal("n1", Values($"consensus:\n  node_id: n1\n{rest}").Values["consensus:node_id"]);

    [Theory]
    [InlineData("test.json", "{ \"consensus\": { \"node_id\": n1,\n \"cluster_token\": \"Xk3abcdefghijklmn\" } }")]
    [InlineData("test.json", "{ \"consensus\": { \"pre_vote\": flase,\n \"cluster_token\": \"Xk3abcdefghijklmn\" } }")]
    [InlineData("test.yaml", "consensus:\n  security:\n    cluster_token: *Xk3abcdefghijklmn\n")]
    public void A_syntax_error_repeats_no_secret(string name, string text)
    {
        var refusal = Assert.Throws<InvalidConfigurationException>(
            () => ConsensusFileSource.Of(name, "/", optional: false).Read(Encoding.UTF8.GetBytes(text)));

        Assert.DoesNotContain("Xk3", refusal.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("system:serviceaccount:shop:billing", "admin_api: { users: { 'NAME': { role: operator } } }")]
    [InlineData("spiffe://example.org/billing", "admin_api: { users: { 'NAME': { role: operator } } }")]
    [InlineData("ada@example.com", "admin_api.users.NAME.role: operator")]
    [InlineData("ada@example.com", "admin_api.users.NAME: { role: operator }")]
    public void A_callers_name_may_contain_colons_and_dots(string name, string yaml)
    {
        UserEntry user = Assert.Single(
            Read($"consensus:\n  {yaml.Replace("NAME", name, StringComparison.Ordinal)}\n").Options.AdminApi.Users);
        Assert.Equal((name, "operator"), (user.Name, user.Role));
    }

    [Fact]
    public void An_unindented_key_that_could_be_the_applications_gets_a_warning() => Assert.Contains(
        "storage.path stands outside of the section 'consensus', so the node ignores it (in test.yaml, line 6)",
        Read(Plain + "storage:\n  path: /data\n").Report.Warnings);

    [Theory]
    [InlineData("consensus:\n  node_id: n1\n  raft.heartbeat_interval: 50ms\n")]
    [InlineData("x-defaults: &defaults\nconsensus:\n  node_id: ! n1\n  raft.heartbeat_interval: !!str 50ms\n")]
    [InlineData("consensus:\r\n  node_id: n1\r\n  raft:\r\n    heartbeat_interval: 50ms\r\n")]
    [InlineData("# a comment\n---\nconsensus: # another\n  node_id: 'n1'\n\n  raft: {heartbeat_interval: \"50ms\"}\n...\n")]
    [InlineData("consensus:\n  node_id:\tn1\t# after a tab\n  raft:\n    heartbeat_interval: 50ms   ")]
    [InlineData("x-base: &base\n  heartbeat_interval: 50ms\nconsensus:\n  node_id: n1\n  raft: *base\n")]
    [InlineData("x-base: &base\n  heartbeat_interval: 50ms\nconsensus:\n  node_id: n1\n  raft:\n    <<: *base\n")]
    [InlineData("consensus:\n  node_id: >-\n    n1\n  raft:\n    heartbeat_interval: |\n      50ms\n")]
    [InlineData(
        "consensus:\n  node_id: n1\n  cluster_id:\n  advertise_addr: ~\n  peers: []\n  raft:\n    heartbeat_interval: 50ms\n    pre_vote:")]
    public void Every_notation_gives_the_same_values(string yaml)
    {
        ConsensusOptions options = Read(yaml).Accepted().Options;
        Assert.Equal(("n1", "default", TimeSpan.FromMilliseconds(50)), (options.NodeId, options.ClusterId, options.Raft.HeartbeatInterval));
    }

    [Theory]
    [InlineData("utf-8", true)]
    [InlineData("utf-16", true)]
    [InlineData("utf-16", false)]
    [InlineData("utf-16BE", true)]
    [InlineData("utf-16BE", false)]
    [InlineData("utf-32", true)]
    public void The_encodings_of_common_editors_are_read(string name, bool isMarked)
    {
        var encoding = Encoding.GetEncoding(name);
        byte[] bytes = [.. isMarked ? encoding.GetPreamble() : [], .. encoding.GetBytes(Plain)];
        Assert.Equal("n1", Read(bytes).Accepted().Options.NodeId);
    }

    [Theory]
    [InlineData("consensus:\n  node_id: n1\nsecurity:\n  enable_mtls: true\n", "line 3", "'security' doesn't stand inside the section")]
    [InlineData("consensus:\n  node_id: n1\nadmin_api: { enable_auth: yes }\n", "line 3", "'admin_api' doesn't stand inside the section")]
    [InlineData("consensu:\n  bootstrap: never\n", "line 1", "there is no section 'consensu': did you mean 'consensus'?")]
    public void Settings_that_nothing_would_read_are_refused(string yaml, string line, string cause)
    {
        string message = Assert.Throws<InvalidConfigurationException>(() => Read(yaml)).Message;
        Assert.Contains(line, message, StringComparison.Ordinal);
        Assert.Contains(cause, message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("yes", true)]
    [InlineData("On", true)]
    [InlineData("no", false)]
    [InlineData("off", false)]
    public void The_words_for_true_and_false_are_read(string word, bool isOn) =>
        Assert.Equal(
            isOn,
            Read($"consensus:\n  raft:\n    disable_pipeline: {word}\n  events:\n    enabled: no\n")
                .Accepted().Options.Raft.DisablePipeline);

    [Fact]
    public void A_list_of_peers_is_read() =>
        Assert.Equal(
            ["a=127.0.0.1:7001", "b=127.0.0.1:7002", "c=127.0.0.1:7003"],
            Read("""
                consensus:
                  node_id: a
                  peers:
                    - id: a
                      address: 127.0.0.1
                      port: 7001
                    - { id: b, address: 127.0.0.1, port: 7002 }
                    - c=127.0.0.1:7003
                """).Accepted().Options.Peers.Select(static peer => peer.ToString()));

    [Theory]
    [InlineData("${NAME}", "n7")]
    [InlineData("a-${NAME}-${OTHER:-b}", "a-n7-b")]
    [InlineData("\"${OTHER:-${NAME}}\"", "n7")]
    [InlineData("${EMPTY:-n1}", "n1")]
    [InlineData("'$$NAME'", "$NAME")]
    [InlineData("a$b$", "a$b$")]
    public void Variables_are_replaced(string value, string expected) =>
        Assert.Equal(expected, Values($"consensus:\n  node_id: {value}\n").Values["consensus:node_id"]);

    [Theory]
    [InlineData("consensus:\n  raft:\n    pre_vote: ${MISSING}\n", "line 3: the environment variable MISSING isn't set")]
    [InlineData("consensus:\n  node_id: ${NAME\n", "line 2: the value has a '${' without a '}'")]
    [InlineData("consensus:\n  node_id: ${NA ME}\n", "line 2: a '${' begins no variable")]
    [InlineData("consensus:\n  election:\n    preferred_zones: [a, b\n  raft:\n    pre_vote: true\n", "isn't closed")]
    [InlineData("consensus:\n  node_id: a\n  raft:\n  NodeId: b\n", "line 4: the key 'NodeId' is there twice, first in line 2")]
    [InlineData("Logging:\n  A: 1\n  a: 2\n", "line 3: the key 'a' is there twice, first in line 2")]
    [InlineData("consensus:\n\tnode_id: a\n", "line 2: the line is indented with a tab")]
    [InlineData("consensus:\n  node_id: a\n   raft: b\n", "line 3: ")]
    [InlineData("consensus:\n  node_id: 'a\n", "line ")]
    [InlineData("consensus:\n  raft: *base\n", "line 2: '*' refers to an anchor, and none of that name")]
    [InlineData("consensus:\n  node_id: a\n---\nconsensus:\n  node_id: b\n", "a second document begins")]
    [InlineData("consensus:\nnode_id: a\nraft:\n  pre_vote: true\n", "line 2: 'node_id' doesn't stand inside the section 'consensus'")]
    [InlineData("- a\n- b\n", "line 1: the file must begin with 'consensus:'")]
    [InlineData("consensus:\n  ? [a, b]\n  : c\n", "line 2: a key must be a single word")]
    public void A_mistake_is_refused_with_its_file_line_and_cause(string yaml, string sentence)
    {
        string message = Refusal(() => Values(yaml));
        Assert.StartsWith("test.yaml, line ", message, StringComparison.Ordinal);
        Assert.Contains(sentence, message, StringComparison.Ordinal);
    }

    [Fact]
    public void Text_in_another_encoding_is_refused_with_its_line()
    {
        byte[] latin1 = Encoding.Latin1.GetBytes("consensus:\n  # Zürich\n  node_id: a\n");
        Assert.StartsWith("test.yaml, line 2: is not UTF-8", Refusal(() => Read(latin1)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_mistake_in_a_value_is_reported_with_the_line_of_the_value() =>
        Read("consensus:\n  raft:\n    heartbeat_interval: 30\n    hearbeat: 1s\n").RefusedWith("write 30s or 30ms (in test.yaml, line 3)");

    [Fact]
    public void Aliases_that_multiply_are_refused_quickly()
    {
        var yaml = new StringBuilder("a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n");
        for (int i = 1; i < 30; i++)
            yaml.Append($"a{i}: &a{i} [{string.Join(", ", Enumerable.Repeat($"*a{i - 1}", 10))}]\n");
        Assert.Contains("more than 20000 values", Refusal(() => Values($"{yaml}")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{ \"consensus\": { // why\n \"node_id\": \"n1\", \"raft\": { \"pre_vote\": false, }, } }", null)]
    [InlineData("{ \"consensus\": {\n \"node_id\": \"n1\",\n \"NodeId\": \"n2\" } }", "test.json, line 3: the key 'NodeId' is there twice")]
    [InlineData("{ \"consensus\": {\n \"node_id\": n1 } }", "test.json, line 2: write true, false or null, or put the text in quotes")]
    [InlineData("{ \"consensus\": { } } }", "test.json, line 1: ")]
    public void JSON_files_have_the_same_keys_and_messages(string json, string? sentence)
    {
        ConsensusFileSource file = ConsensusFileSource.Of("test.json", "/", optional: false);
        byte[] content = Encoding.UTF8.GetBytes(json);
        if (sentence is not null)
        {
            Assert.StartsWith(sentence, Refusal(() => file.Read(content)), StringComparison.Ordinal);
            return;
        }

        Dictionary<string, string?> values = file.Read(content).Values;
        Assert.Equal(("n1", "false"), (values["consensus:node_id"], values["consensus:raft:pre_vote"]));
    }

    private static string Refusal(Action read) => Assert.Throws<InvalidConfigurationException>(read).Message;

    private static SettingValues Values(string yaml) => Source().Read(Encoding.UTF8.GetBytes(yaml));

    private static ConsensusFileSource Source(string directory = "/") =>
        ConsensusFileSource.Of("test.yaml", directory, optional: false) with
        {
            Variables = static name => name switch
            {
                "NAME" => "n7",
                "EMPTY" => "",
                _ => null,
            },
        };

    private static Configured Read(string yaml) => Read(Encoding.UTF8.GetBytes(yaml));

    private static Configured Read(byte[] content)
    {
        string directory = Directory.CreateTempSubdirectory("yaml-").FullName;
        try
        {
            File.WriteAllBytes(Path.Combine(directory, "test.yaml"), content);
            using var configuration = (ConfigurationRoot)new ConfigurationBuilder().Add(Source(directory)).Build();
            return Configured.From(configuration);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }
}
