using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Hosting;
using ReplicatedState.AspNetCore.Tests.Endpoints;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

public sealed class ConfigurationReloadTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("reload-").FullName;
    private readonly int _port = Ports.Take();
    private readonly Messages _messages = new();

    [Fact]
    public async Task A_running_node_takes_over_a_changed_file_and_names_the_keys_that_need_a_restart()
    {
        Write("raft: { snapshot_threshold: 0 }");
        using IHost host = BuildHost();
        await host.StartAsync();
        ICounterClient counter = host.Services.GetRequiredService<ICounterClient>();
        ReplicatedNode node = host.Services.GetRequiredService<ReplicatedNode>();
        for (int i = 0; i < 20; i++)
            await counter.NextAsync();
        Assert.All(node.Status.Groups, static group => Assert.Equal(0UL, group.SnapshotIndex));

        Write("raft: { snapshot_threshold: 5, heartbeat_interval: 150ms }");
        await LoggedAsync("the node has taken over raft.snapshot_threshold.");
        await LoggedAsync("take effect after a restart of the node: raft.heartbeat_interval.");
        await counter.NextAsync();
        await Eventually.HoldsAsync(
            "a snapshot",
            () => Task.FromResult(node.Status.Groups.Any(static group => group.SnapshotIndex > 0)),
            () => $"{_messages}");

        Write("raft: { snapshot_threshold: many }");
        await LoggedAsync("so the node keeps its settings. Correct it: raft.snapshot_threshold: 'many' is no whole number");
        Write("raft: { snapshot_threshold: [");
        await LoggedAsync("so the node keeps its settings. Correct it: consensus.yaml, line ");

        Assert.Equal(22, await counter.NextAsync());
        Assert.Equal(2, _messages.All.Count(static message => message.Contains("is invalid", StringComparison.Ordinal)));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_callback_that_throws_during_a_reload_is_reported()
    {
        Write("");
        using IHost host = BuildHost(static consensus => _ = consensus.Raft.TrailingLogs == 7 ? throw new FormatException("not 7") : 0);
        await host.StartAsync();

        Write("raft: { trailing_logs: 7 }");

        await LoggedAsync("so the node keeps its settings. Correct it: FormatException: not 7");
        await host.StopAsync();
    }

    [Fact]
    public async Task A_listener_that_throws_does_not_silence_the_report_of_a_reload()
    {
        Write("");
        using IHost host = BuildHost();
        await host.StartAsync();
        host.Services.GetRequiredService<LiveOptions>().NextChange()
            .RegisterChangeCallback(static _ => throw new InvalidOperationException("'warn' is not supported"), null);

        Write("raft: { trailing_logs: 7 }");

        await LoggedAsync("such as 'Logging': 'warn' is not supported");
        await LoggedAsync("the node has taken over raft.trailing_logs.");
        await host.StopAsync();
    }

    [Theory]
    [InlineData("""{ "Consensus": { "Raft": { "TrailingLogs": 7 } } }""")]
    [InlineData("""{ "Extensions": { "Consensus": { "Raft": { "TrailingLogs": 7 } } } }""")]
    public async Task A_missing_appsettings_file_does_not_reset_the_keys_that_it_had(string content)
    {
        string file = Path.Combine(_root, "appsettings.json");
        await File.WriteAllTextAsync(file, content);
        Write("");
        using IHost host = BuildHost();
        await host.StartAsync();

        File.Delete(file);
        await LoggedAsync("so the node keeps its settings. Correct it: appsettings.json is missing, empty or invalid");
        Assert.Equal(7, host.Services.GetRequiredService<LiveOptions>().Current.Raft.TrailingLogs);

        await File.WriteAllTextAsync(file, """{ "AllowedHosts": "*" }""");
        await LoggedAsync("the node has taken over raft.trailing_logs.");
        await host.StopAsync();
    }

    [Fact]
    public async Task An_appsettings_file_that_is_deleted_while_the_node_starts_does_not_reset_its_keys()
    {
        string file = Path.Combine(_root, "appsettings.json");
        await File.WriteAllTextAsync(file, """{ "Consensus": { "Raft": { "TrailingLogs": 7 } } }""");
        Write("");
        using IHost host = BuildHost();
        host.Services.GetRequiredService<ConfigurationReload>();
        IConfiguration configuration = host.Services.GetRequiredService<IConfiguration>();
        File.Delete(file);
        await Eventually.HoldsAsync("the loss", () => Task.FromResult(configuration["Consensus:Raft:TrailingLogs"] is null), () => "");

        await host.StartAsync();

        await LoggedAsync("appsettings.json is missing, empty or invalid");
        Assert.Equal(7, host.Services.GetRequiredService<LiveOptions>().Current.Raft.TrailingLogs);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_file_that_changes_while_the_node_starts_is_taken_over()
    {
        Write("raft: { snapshot_threshold: 0 }");
        using IHost host = BuildHost();
        host.Services.GetRequiredService<NodeConfiguration>();
        IChangeToken change = host.Services.GetRequiredService<IConfiguration>().GetReloadToken();
        Write("raft: { snapshot_threshold: 5 }");
        await Eventually.HoldsAsync("the change", () => Task.FromResult(change.HasChanged), () => $"{_messages}");

        await host.StartAsync();

        await LoggedAsync("the node has taken over raft.snapshot_threshold.");
        await host.StopAsync();
    }

    [Fact]
    public async Task An_encrypted_node_keeps_its_key_if_the_key_is_removed_or_its_file_is_overwritten()
    {
        WriteKey("first.key", 1);
        WriteSecurity("encryption_key: 'file:first.key'");
        using IHost host = BuildHost();
        await host.StartAsync();

        Write("");
        await LoggedAsync("security.enable_encryption can't be turned off");
        WriteKey("first.key", 2);
        WriteSecurity("encryption_key: 'file:first.key'");
        await LoggedAsync("put that back, or set it as security.previous_encryption_key");

        Assert.Single(_messages.All, static message => message.Contains("are encrypted with the key", StringComparison.Ordinal));
        await host.StopAsync();
    }

    [Theory]
    [InlineData("first.key")]
    [InlineData("second.key")]
    public async Task A_key_changes_once_its_files_have_arrived_after_the_configuration(string file)
    {
        WriteKey("first.key", 1);
        WriteSecurity("encryption_key: 'file:first.key'");
        using IHost host = BuildHost();
        await host.StartAsync();
        WriteSecurity($"encryption_key: 'file:{file}', previous_encryption_key: 'file:old.key'");
        await LoggedAsync("so the node keeps its settings");

        EncryptionKey next = WriteKey(file, 2);
        WriteKey("old.key", 1);

        await LoggedAsync($"are encrypted with the key {next}");
        await host.StopAsync();
    }

    [Fact]
    public async Task A_key_that_could_not_be_stored_changes_once_it_can()
    {
        WriteKey("first.key", 1);
        EncryptionKey next = WriteKey("second.key", 2);
        WriteSecurity("encryption_key: 'file:first.key'");
        using IHost host = BuildHost();
        await host.StartAsync();
        string keys = Directory.GetFiles(_root, "keys", SearchOption.AllDirectories).Single();
        DirectoryInfo obstacle = Directory.CreateDirectory(keys + ".new");
        WriteSecurity("encryption_key: 'file:second.key', previous_encryption_key: 'file:first.key'");
        await LoggedAsync("security.encryption_key can't be changed");

        obstacle.Delete();

        await LoggedAsync($"are encrypted with the key {next}");
        await host.StopAsync();
    }

    [Fact]
    public async Task A_plain_node_takes_a_key_only_with_a_restart()
    {
        Write("");
        using IHost host = BuildHost();
        await host.StartAsync();

        WriteKey("first.key", 1);
        WriteSecurity("encryption_key: 'file:first.key'");

        await LoggedAsync("after a restart of the node: security.enable_encryption, security.encryption_key.");
        Assert.DoesNotContain("taken over", $"{_messages}", StringComparison.Ordinal);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_starting_node_waits_for_the_previous_process_to_leave_the_data_directory()
    {
        IDisk disk = LocalDisk.ForThisSystem();
        DataDirectory held = DataDirectory.Open(disk, _root);
        Task waiting = DataDirectoryWait.UntilFreeAsync(disk, _root, TimeSpan.FromDays(1), CancellationToken.None);
        Assert.False(waiting.IsCompleted);
        held.Dispose();
        await waiting;
        DataDirectory.Open(disk, _root).Dispose();
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    private IHost BuildHost(Action<ConsensusOptions>? configure = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { ContentRootPath = _root });
        builder.Logging.AddProvider(_messages);
        builder.Configuration.AddJsonFile("appsettings.json", optional: true, reloadOnChange: true);
        builder.AddReplicatedState(configure).AddStateMachine<Counter>();
        return builder.Build();
    }

    private void Write(string keys) => File.WriteAllText(
        Path.Combine(_root, "consensus.yaml"),
        $"consensus:\n  bind_port: {_port}\n  http_port: 0\n  storage: {{ low_space: 0 }}\n  {keys}\n");

    private void WriteSecurity(string keys) => Write($"security: {{ enable_encryption: true, {keys} }}");

    private EncryptionKey WriteKey(string file, byte filling)
    {
        byte[] key = [.. Enumerable.Repeat(filling, 32)];
        File.WriteAllText(Path.Combine(_root, file), Convert.ToBase64String(key));
        return new EncryptionKey(key);
    }

    private Task LoggedAsync(string text) => Eventually.HoldsAsync(
        $"the message '{text}'",
        () => Task.FromResult(_messages.All.Any(message => message.Contains(text, StringComparison.Ordinal))),
        () => $"{_messages}");

    private sealed class Messages : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> All { get; } = new();

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            All.Enqueue(formatter(state, exception));

        public override string ToString() => string.Join(Environment.NewLine, All);

        public void Dispose()
        {
        }
    }
}
