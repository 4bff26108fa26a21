using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using ReplicatedState.AspNetCore;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Benchmarks;

/// <summary>A node in a process of its own, so that the generator's garbage collections don't pause it.</summary>
internal sealed class SlowNode(Process process) : IAsyncDisposable
{
    public static SlowNode Start(int index, string data, string[] options) => new(Process.Start(
        new ProcessStartInfo("dotnet", [typeof(SlowNode).Assembly.Location, $"--node={index}", $"--data={data}", .. options])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!);

    public static string[] Addresses(int port) => [.. Enumerable.Range(port, 3).Select(static each => $"127.0.0.1:{each}")];

    /// <summary>Runs the node until its input ends. It answers each line with its readiness and its lag.</summary>
    public static async Task RunAsync(int index, int port, string data, string[] instances, double? linkMb)
    {
        // The first node leads, so only the others get a slow link.
        int bindPort = port + index;
        if (index > 0 && linkMb is { } mb)
            _ = new SlowLink(port + index, bindPort += 3, mb * 1e6).RunAsync();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.AddConsole(static console => console.LogToStandardErrorThreshold = LogLevel.Trace)
            .SetMinimumLevel(LogLevel.Error)
            .AddFilter(typeof(HealthCheckService).Namespace, LogLevel.None);
        builder.Configuration["consensus:peers"] = string.Join(',', Addresses(port).Select(static (address, i) => $"n{i}={address}"));
        ReplicatedStateBuilder machines = builder.AddReplicatedState(consensus =>
        {
            (consensus.NodeId, consensus.BindAddr, consensus.HttpPort) = ($"n{index}", "127.0.0.1", 0);
            consensus.BindPort = bindPort;
            (consensus.Election.PriorityElection, consensus.Election.Priority) = (true, index == 0 ? 1 : 0);
            consensus.Storage.Path = Path.Combine(data, $"n{index}");
        });
        foreach (string instance in instances)
            machines.AddStateMachine<SlowWork>(instance);
        await using WebApplication node = builder.Build();
        node.MapReplicatedState();
        await node.StartAsync();
        HealthCheckService health = node.Services.GetRequiredService<HealthCheckService>();
        ReplicatedNode replicas = node.Services.GetRequiredService<ReplicatedNode>();
        while (Console.ReadLine() is not null)
        {
            HealthReport report = await health.CheckHealthAsync(static check => check.Tags.Contains("ready"));
            Console.WriteLine($"{report.Status} {replicas.Status.Groups.Select(static group => group.BehindMs).DefaultIfEmpty().Max()}");
        }

        await node.StopAsync();
    }

    /// <summary>Asks the node whether it is ready, and how long its oldest committed entry has waited to be applied.</summary>
    public async Task<NodeFigures> MeasureAsync()
    {
        await process.StandardInput.WriteLineAsync();
        if (await process.StandardOutput.ReadLineAsync() is not { } line || line.Split(' ') is not [var health, var behindMs])
            return default;
        process.Refresh();
        return new NodeFigures(
            health is nameof(HealthStatus.Healthy) or nameof(HealthStatus.Degraded),
            long.Parse(behindMs, CultureInfo.InvariantCulture),
            process.WorkingSet64 >> 20);
    }

    public async ValueTask DisposeAsync()
    {
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        process.Dispose();
    }
}
