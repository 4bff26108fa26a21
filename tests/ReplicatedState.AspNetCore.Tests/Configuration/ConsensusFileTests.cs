using System.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Primitives;
using ReplicatedState.AspNetCore.Configuration;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

/// <summary>Which files a node reads, in which order, and when again.</summary>
public sealed class ConsensusFileTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("files-").FullName;

    [Theory]
    [InlineData("consensus.yaml", "consensus: { cluster_id: found }")]
    [InlineData("consensus.yml", "consensus: { cluster_id: found }")]
    [InlineData("consensus.json", "{ \"consensus\": { \"cluster_id\": \"found\" } }")]
    public void The_file_in_the_content_root_is_read_without_being_named(string name, string content)
    {
        Write(name, content);
        Assert.Equal("found", ClusterOf(Builder()));
    }

    [Fact]
    public void Two_files_in_the_content_root_are_refused()
    {
        Write("consensus.yaml", "consensus: { cluster_id: a }");
        Write("consensus.json", "{}");
        Assert.Contains("keep one of them", Refusal(() => Builder()), StringComparison.Ordinal);
    }

    [Fact]
    public void Later_sources_take_precedence()
    {
        Write(
            "appsettings.json",
            """{ "consensus": { "cluster_id": "settings", "http_port": 1, "bind_port": 1, "advertise_port": 1, "node_id": "a" } }""");
        Write("consensus.yaml", "consensus: { cluster_id: root, http_port: 2, bind_port: 2, advertise_port: 2 }");
        Write("added.yaml", "consensus: { cluster_id: added, http_port: 3, bind_port: 3 }");
        Write("named.yaml", "consensus: { cluster_id: named, http_port: 4 }");
        HostApplicationBuilder builder = Builder(
            added: "added.yaml", "--config", Path.Combine(_root, "named.yaml"), "--consensus:cluster_id=argument");

        ConsensusOptions options = Options(builder);

        Assert.Equal(
            ("a", 2, 3, 4, "argument"),
            (options.NodeId, options.AdvertisePort, options.BindPort, options.HttpPort, options.ClusterId));
    }

    [Fact]
    public void The_environment_takes_precedence_over_a_file_that_is_added_after_it()
    {
        Write("late.yaml", "consensus: { cluster_id: file, http_port: 5 }");
        var variables = new Dictionary<string, string> { ["CONSENSUS_CLUSTER_ID"] = "environment", ["CONSENSUS_CONFIG"] = "late.yaml" };
        using var configuration = (ConfigurationRoot)new ConfigurationBuilder()
            .Add(new ConsensusEnvironment(variables))
            .AddConsensusFile(Path.Combine(_root, "late.yaml"))
            .Build();
        ConsensusOptions options = Configured.From(configuration).Accepted().Options;
        Assert.Equal(("environment", 5), (options.ClusterId, options.HttpPort));
    }

    [Fact]
    public void A_named_file_that_is_missing_is_refused_with_its_full_path()
    {
        string missing = Path.Combine(_root, "missing.yaml");
        string sentence = $"The configuration file '{missing}' doesn't exist: {missing}";
        Assert.Equal(sentence, Refusal(() => Builder(added: null, "--config", missing)));
        Assert.Equal(sentence, Refusal(() => ConsensusFiles.AddFound(new ConfigurationManager(), _root, named: missing)));
    }

    [Fact]
    public void A_named_file_of_another_kind_is_refused()
    {
        string refusal = Refusal(() => ConsensusFiles.AddFound(new ConfigurationManager(), _root, named: "node.toml"));
        Assert.Contains("must end in .yaml, .yml or .json", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void An_optional_file_may_be_missing_and_appear_later()
    {
        (ConsensusFileProvider provider, IConfigurationRoot configuration) = Provided("later.yaml", optional: true);
        Assert.Null(configuration["consensus:cluster_id"]);
        Write("later.yaml", "consensus: { cluster_id: later }");
        provider.Look();
        provider.Look();
        Assert.Equal("later", configuration["consensus:cluster_id"]);
    }

    [Theory]
    [InlineData("consensus: [", false)]
    [InlineData("consensus: { cluster_id: later }", true)]
    public void An_optional_file_that_is_deleted_blocks_reloads_only_if_it_gave_values(string content, bool blocks)
    {
        (ConsensusFileProvider provider, _) = Provided("later.yaml", optional: true);
        Write("later.yaml", content);
        provider.Look();
        provider.Look();
        Assert.Equal(blocks, provider.Trouble is null);

        File.Delete(Path.Combine(_root, "later.yaml"));
        provider.Look();
        provider.Look();

        Assert.Equal(blocks, provider.Trouble is not null);
    }

    [Theory]
    [InlineData("security:\n    cluster_token: #Xk3abcdefghijklmn\n", "security.cluster_token isn't set", "node.yaml, line 3")]
    [InlineData("admin_api.api_key:  #Xk3abcdefghijklmn\r\n  node_id: n1\r\n", "admin_api.api_key isn't set", "node.yaml, line 2")]
    public void A_secret_that_YAML_reads_as_a_comment_gets_a_warning(string keys, string sentence, string place)
    {
        Write("node.yaml", "consensus:\n  " + keys);

        string warning = Assert.Single(Configured.From(Provided("node.yaml", optional: false).Configuration).Report.Warnings);

        Assert.StartsWith(sentence, warning, StringComparison.Ordinal);
        Assert.Contains(place, warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("security.cluster_token: # set by the environment")]
    [InlineData("security.cluster_token: #later")]
    [InlineData("cluster_id: #################")]
    [InlineData("security.cluster_token: #Xk3abcdefghijklmn\n  security: { cluster_token: Yk3abcdefghijklmn }")]
    public void An_ordinary_comment_gets_no_warning(string keys)
    {
        Write("node.yaml", "consensus:\n  " + keys);

        Assert.Empty(Configured.From(Provided("node.yaml", optional: false).Configuration).Accepted().Report.Warnings);
    }

    [Theory]
    [InlineData("")]
    [InlineData("# rendered\nconsensus:\n")]
    public void An_emptied_file_changes_nothing(string content)
    {
        Write("node.yaml", "consensus: { cluster_id: one }");
        (ConsensusFileProvider provider, IConfigurationRoot configuration) = Provided("node.yaml", optional: false);

        Write("node.yaml", content);
        provider.Look();
        provider.Look();

        Assert.Equal("one", configuration["consensus:cluster_id"]);
        Assert.StartsWith("node.yaml is empty", provider.Trouble, StringComparison.Ordinal);
    }

    [Fact]
    public void A_changed_file_is_used_once_it_stays_the_same_and_an_invalid_one_changes_nothing()
    {
        Write("node.yaml", "consensus: { cluster_id: one }");
        (ConsensusFileProvider provider, IConfigurationRoot configuration) = Provided("node.yaml", optional: false);
        int reloads = 0;
        using IDisposable registration = ChangeToken.OnChange(configuration.GetReloadToken, () => reloads++);

        Write("node.yaml", "consensus: { cluster_id: tw");
        provider.Look();
        Write("node.yaml", "consensus: { cluster_id: two }");
        provider.Look();
        Assert.Equal(("one", 0), (configuration["consensus:cluster_id"], reloads));
        provider.Look();
        Assert.Equal(("two", 1, null), (configuration["consensus:cluster_id"], reloads, provider.Trouble));

        Write("node.yaml", "consensus: { cluster_id: [");
        for (int i = 0; i < 4; i++)
            provider.Look();
        Assert.Equal(("two", 2), (configuration["consensus:cluster_id"], reloads));
        Assert.StartsWith("node.yaml, line 1: ", provider.Trouble, StringComparison.Ordinal);

        File.Delete(Path.Combine(_root, "node.yaml"));
        for (int i = 0; i < 4; i++)
            provider.Look();
        Assert.Equal(("two", 3), (configuration["consensus:cluster_id"], reloads));
        Assert.StartsWith("node.yaml is missing", provider.Trouble, StringComparison.Ordinal);

        Write("node.yaml", "consensus: { cluster_id: two }");
        provider.Look();
        provider.Look();
        Assert.Equal((4, null), (reloads, provider.Trouble));
    }

    [Fact]
    public async Task A_file_that_hangs_blocks_only_one_look()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "A named pipe stands in for the hanging mount.");
        Write("node.yaml", "consensus: { cluster_id: one }");
        (ConsensusFileProvider provider, _) = Provided("node.yaml", optional: false);
        string path = Path.Combine(_root, "node.yaml");
        File.Delete(path);
        using (var mkfifo = Process.Start("mkfifo", [path]))
            await mkfifo.WaitForExitAsync();
        Task first = Task.Factory.StartNew(provider.Look, TaskCreationOptions.LongRunning);

        // Opening a pipe waits for its other end, so the first look is under way afterwards.
        using (new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete))
        {
            await Task.Run(provider.Look).WaitAsync(TimeSpan.FromSeconds(30));
            Assert.False(first.IsCompleted);
            File.Delete(path);
        }

        await first;
    }

    [Fact]
    public async Task A_file_that_becomes_a_pipe_is_reported()
    {
        Assert.SkipWhen(!OperatingSystem.IsLinux(), "Only Linux opens both ends of a named pipe at once.");
        Write("node.yaml", "consensus: { cluster_id: one }");
        (ConsensusFileProvider provider, _) = Provided("node.yaml", optional: false);
        string path = Path.Combine(_root, "node.yaml");
        File.Delete(path);
        using (var mkfifo = Process.Start("mkfifo", [path]))
            await mkfifo.WaitForExitAsync();
        using var pipe = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);
        pipe.Write("another text"u8);

        provider.Look();

        Assert.Contains("node.yaml must be a regular file", provider.Trouble, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("node.yaml")]
    [InlineData("missing.yaml")]
    public void A_look_at_an_unchanged_file_allocates_no_copy_and_no_exception(string name)
    {
        Write("node.yaml", $"consensus: {{ cluster_id: one }} # {new string('x', 20_000)}");
        (ConsensusFileProvider provider, _) = Provided(name, optional: true);
        provider.Look();

        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < 100; i++)
            provider.Look();

        Assert.InRange((GC.GetAllocatedBytesForCurrentThread() - before) / 100, 0, 256);
    }

    [Theory]
    [InlineData("1", "2")]
    [InlineData("1", "12")]
    [InlineData("12", "1")]
    public void A_change_of_the_last_byte_of_a_long_file_is_used(string before, string after)
    {
        string start = $"# {new string('x', 20_000)}\nconsensus:\n  cluster_id: c";
        Write("node.yaml", start + before);
        (ConsensusFileProvider provider, IConfigurationRoot configuration) = Provided("node.yaml", optional: false);

        Write("node.yaml", start + after);
        provider.Look();
        provider.Look();

        Assert.Equal("c" + after, Configured.From(configuration).Accepted().Options.ClusterId);
    }

    [Fact]
    public void The_file_of_an_application_is_not_read_where_a_test_runs_the_application()
    {
        Write("consensus.yaml", "consensus:\n  cluster_id: green\n");
        Assert.Equal("green", ClusterOf(Builder()));
        HostApplicationBuilder tested = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings
        {
            ContentRootPath = _root,
            ApplicationName = typeof(ConsensusOptions).Assembly.GetName().Name,
        });
        tested.AddReplicatedState();
        Assert.Equal("default", ClusterOf(tested));
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    private void Write(string name, string content) => File.WriteAllText(Path.Combine(_root, name), content);

    private HostApplicationBuilder Builder(string? added = null, params string[] arguments)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder(
            new HostApplicationBuilderSettings { ContentRootPath = _root, Args = arguments });
        if (added is not null)
            builder.Configuration.AddConsensusFile(added);
        builder.AddReplicatedState();
        return builder;
    }

    private static string ClusterOf(HostApplicationBuilder builder) => Options(builder).ClusterId;

    private static ConsensusOptions Options(HostApplicationBuilder builder) => Configured.From(builder.Configuration).Accepted().Options;

    private static string Refusal(Action action) => Assert.Throws<InvalidConfigurationException>(action).Message;

    private (ConsensusFileProvider Provider, IConfigurationRoot Configuration) Provided(string name, bool optional)
    {
        IConfigurationRoot configuration = new ConfigurationBuilder().Add(ConsensusFileSource.Of(name, _root, optional)).Build();
        var provider = (ConsensusFileProvider)configuration.Providers.Single();
        provider.Dispose(); // the test looks at the file itself
        return (provider, configuration);
    }
}
