using System.Diagnostics;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.AspNetCore.Tests.Calls;
using ReplicatedState.Client;
using ReplicatedState.Integration;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>What a whole process allocates for a call: typed client, TCP, node and journal.</summary>
[Collection(nameof(OwnQueryTests))]
public sealed class ClientAllocationTests
{
    /// <summary>Few enough that the journal's index and the log's cache, which grow in steps, don't grow in every window.</summary>
    private const int CallsPerWindow = 32;

    [Theory]
    [InlineData(null, true)]
    [InlineData("127.0.0.1", true)]
    [InlineData("127.0.0.1", false)]
    [InlineData("localhost", false)] // not the address for peers, so the gateway takes the calls
    public async Task A_call_of_the_typed_client_leaves_no_garbage_in_client_or_node(string? dialled, bool isCommand)
    {
        Assert.SkipWhen(
            typeof(ReplicatedStateClient).Assembly.GetCustomAttribute<DebuggableAttribute>() is { IsJITOptimizerDisabled: true },
            "In a debug build, the compiler allocates the state of every asynchronous method.");
        await using ShopNode node = await ShopNode.StartAsync(
            static builder => builder.AddStateMachine<Gauge>(),
            static _ => { },
            static builder => builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
            {
                ["consensus:advertise_client"] = "localhost:1",
                ["consensus:storage:type"] = "journal",
                ["consensus:storage:sync_writes"] = "false",
                ["consensus:transport:type"] = "tcp",
            }));
        await using var remote = new ReplicatedStateClient(new() { Endpoints = { $"{dialled ?? "127.0.0.1"}:{node.PeerPort}" } });
        IGaugeClient gauge = dialled is null ? node.Services.GetRequiredService<IGaugeClient>() : new GaugeClient(remote.Machine());

        // The count covers the whole process, and code that isn't optimized yet boxes values. A call's cost would show in every window.
        long least = long.MaxValue;
        using var patience = new CancellationTokenSource(Eventually.Patience);
        await Task.Run(async () =>
        {
            while (least > 0 && !patience.IsCancellationRequested)
            {
                long before = GC.GetTotalAllocatedBytes(precise: true);
                for (int i = 0; i < CallsPerWindow; i++)
                {
                    if (isCommand)
                        await gauge.SetAsync(i);
                    else
                        await gauge.LevelAsync(Gauge.Plain);
                }

                least = Math.Min(least, GC.GetTotalAllocatedBytes(precise: true) - before);
            }
        });

        Assert.Equal(0, least);
    }
}
