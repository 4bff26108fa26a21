using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ReplicatedState.AspNetCore.Discovery;
using ReplicatedState.AspNetCore.Tests.Observability;

namespace ReplicatedState.AspNetCore.Tests.Discovery;

public sealed class CustomDiscoveryTests
{
    [Fact]
    public async Task A_cluster_forms_by_a_provider_of_one_method_that_first_throws_cancels_and_hangs()
    {
        await using var trio = new DiscoveredTrio("custom", "", ("timeout", "500ms"));
        foreach (ObservedNode node in trio.Nodes)
            node.Discovery = new Unreliable(node, [.. DiscoveredTrio.Hosts.Select(host => $"{host}:{trio.Port}\n"), "no address"]);
        await trio.StartAsync();
        await trio.AssertOneClusterAsync();
        await trio.LogsAsync("the look-up failed: the inventory is closed");
        await trio.LogsAsync("the look-up works again");
        await trio.LogsAsync("'no address', which is no host:port");
    }

    [Fact]
    public async Task A_failure_that_alternates_between_servers_is_logged_once_for_each()
    {
        await using var trio = new DiscoveredTrio("custom", "");
        trio.Nodes[0].Discovery = new Alternating(failures: 3);
        await trio.StartAsync(DiscoveredTrio.Hosts[..1]);

        await trio.LogsAsync("the look-up works again");

        Assert.Equal(2, trio.Nodes[0].Log.Messages.Count(static line => line.Contains("the look-up failed", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_provider_is_polled_if_its_watch_fails_or_is_turned_off(bool watches)
    {
        await using var trio = new DiscoveredTrio("custom", "", ("enable_watch", $"{watches}"));
        var provider = new Unwatchable();
        trio.Nodes[0].Discovery = provider;
        await trio.StartAsync(DiscoveredTrio.Hosts[..1]);
        await trio.HoldsAsync("a second look-up", () => provider.Lookups > 1);
        Assert.Equal(watches, provider.WasWatched);
    }

    [Fact]
    public async Task A_waiting_node_names_the_source_the_ignored_entries_and_its_failed_registration()
    {
        await using var trio = new DiscoveredTrio("custom", "");
        trio.Nodes[0].Discovery = new Mistyped();
        await trio.StartAsync(DiscoveredTrio.Hosts[..1]);

        await trio.LogsAsync(
            "discovery found no address in nodes.txt; it ignored what is no host:port: '10.0.0.1', 'http://a:1'; "
            + "this node's registration fails: read-only; waiting for 3 more");
        await trio.LogsAsync("lists [] in nodes.txt");
        await trio.LogsAsync("'http://a:1', which is no host:port");
    }

    [Fact]
    public async Task A_provider_that_the_configuration_does_not_choose_is_reported()
    {
        await using var trio = new DiscoveredTrio("static", "", ("expected_nodes", "0"));
        trio.Nodes[0].Discovery = new Mistyped();
        await trio.StartAsync(DiscoveredTrio.Hosts[..1]);

        await trio.LogsAsync("The discovery provider Mistyped isn't used, because discovery.type is 'static'");
    }

    [Fact]
    public async Task A_provider_that_is_a_record_is_named_without_its_members()
    {
        await using var trio = new DiscoveredTrio("custom", "");
        trio.Nodes[0].Discovery = new Registry("secret");
        await trio.StartAsync(DiscoveredTrio.Hosts[..1]);

        await trio.LogsAsync("lists [] in Registry.");
        await trio.LogsAsync("discovery found no address in Registry; waiting");
    }

    [Fact]
    public async Task A_provider_whose_text_throws_is_named_by_its_type()
    {
        await using var trio = new DiscoveredTrio("custom", "");
        trio.Nodes[0].Discovery = new Nameless();
        await trio.StartAsync(DiscoveredTrio.Hosts[..1]);

        await trio.LogsAsync("lists [] in Nameless.");
    }

    [Fact]
    public async Task Registration_and_look_up_go_on_after_the_report_of_a_failure_ran_out_of_memory()
    {
        await using var trio = new DiscoveredTrio("custom", "");
        trio.Nodes[0].Discovery = new Unreportable(trio.Nodes[0]);
        await trio.StartAsync(DiscoveredTrio.Hosts[..1]);

        await trio.LogsAsync("the registration works again");
        await trio.LogsAsync("the look-up works again");
    }

    [Fact]
    public async Task Discovery_runs_while_an_earlier_service_waits_for_a_command_at_its_start()
    {
        await using var trio = new DiscoveredTrio("custom", "", ("expected_nodes", "1"));
        trio.Nodes[0].Discovery = new Listed($"{DiscoveredTrio.Hosts[0]}:{trio.Port}");
        trio.Nodes[0].AddServices = static services => services.AddHostedService<Seeding>();

        await trio.StartAsync(DiscoveredTrio.Hosts[..1]);

        Assert.Equal(7, await trio.Nodes[0].Stock.LastAsync());
    }

    [Fact]
    public async Task A_node_whose_application_fails_to_start_deregisters()
    {
        await using var trio = new DiscoveredTrio("custom", "");
        var provider = new SlowToLeave();
        trio.Nodes[0].Discovery = provider;
        trio.Nodes[0].AddLaterServices = services => services.AddSingleton<IHostedService>(provider);
        await Assert.ThrowsAsync<IOException>(() => trio.StartAsync(DiscoveredTrio.Hosts[..1]));
        trio.Nodes[0].Get<DiscoveryService>().DeregisterTimeout = TimeSpan.FromMinutes(1);

        await trio.Nodes[0].StopAsync(onlyDisposes: true);

        Assert.True(provider.HasLeft);
    }

    /// <summary>Also the service that fails, once the node has registered.</summary>
    private sealed class SlowToLeave : INodeDiscovery, IHostedService
    {
        private readonly TaskCompletionSource _start = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool HasLeft { get; private set; }

        public Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<string>>([]);

        public Task RegisterAsync(string nodeId, string address, CancellationToken cancellationToken) =>
            Task.FromResult(_start.TrySetException(new IOException("The cache is unreachable.")));

        public async Task DeregisterAsync(string nodeId, CancellationToken cancellationToken)
        {
            await Task.Delay(2000, CancellationToken.None);
            HasLeft = true;
        }

        public Task StartAsync(CancellationToken cancellationToken) => _start.Task;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Seeding(IStockClient stock) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken) => await stock.PutAsync(7, cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Listed(string address) : INodeDiscovery
    {
        public Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyList<string>>([address]);
    }

    private sealed record Registry(string Token) : INodeDiscovery
    {
        public Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<string>>([]);
    }

    private sealed class Nameless : INodeDiscovery
    {
        public Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<string>>([]);

        public override string ToString() => throw new InvalidOperationException("not connected");
    }

    private sealed class Unreportable(ObservedNode node) : INodeDiscovery
    {
        public Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken) => FailUntilReported("look-up");

        public Task RegisterAsync(string nodeId, string address, CancellationToken cancellationToken) => FailUntilReported("registration");

        private Task<IReadOnlyList<string>> FailUntilReported(string call) =>
            node.Log.Messages.Any(line => line.Contains($"the {call} failed: the heap is full", StringComparison.Ordinal))
                ? Task.FromResult<IReadOnlyList<string>>([])
                : throw new UnreadableException();

        private sealed class UnreadableException : Exception
        {
            public override string Message => throw new InsufficientMemoryException("the heap is full");
        }
    }

    private sealed class Mistyped : INodeDiscovery
    {
        public Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyList<string>>(["# nodes", "", "10.0.0.1", "http://a:1"]);

        public Task RegisterAsync(string nodeId, string address, CancellationToken cancellationToken) => throw new IOException("read-only");

        public override string ToString() => "nodes.txt";
    }

    private sealed class Unreliable(ObservedNode node, IReadOnlyList<string> addresses) : INodeDiscovery
    {
        private int _calls;

        public Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken) => NextStep() switch
        {
            1 => throw new InvalidOperationException("the inventory is closed"),
            2 => throw new TaskCanceledException(),
            3 => new TaskCompletionSource<IReadOnlyList<string>>().Task,
            _ => Task.FromResult(addresses),
        };

        /// <summary>On a busy computer, the first call can time out before it throws.</summary>
        private int NextStep() =>
            node.Log.Messages.Any(static line => line.Contains("the inventory is closed", StringComparison.Ordinal)) ? 1 + ++_calls : 1;
    }

    private sealed class Alternating(int failures) : INodeDiscovery
    {
        private int _calls;

        public Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken) =>
            ++_calls <= failures ? throw new IOException($"server {_calls % 2} is down") : Task.FromResult<IReadOnlyList<string>>([]);
    }

    private sealed class Unwatchable : INodeDiscovery
    {
        public int Lookups { get; private set; }

        public bool WasWatched { get; private set; }

        public Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken)
        {
            Lookups++;
            return Task.FromResult<IReadOnlyList<string>>([]);
        }

        public Task<bool> WaitForChangeAsync(CancellationToken cancellationToken)
        {
            WasWatched = true;
            throw new IOException("forbidden");
        }
    }
}
