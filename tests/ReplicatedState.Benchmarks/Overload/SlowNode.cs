using System.Diagnostics;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using ReplicatedState.AspNetCore;

namespace ReplicatedState.Benchmarks;

/// <summary>A node in a process of its own, so that the generator's garbage collections don't pause it.</summary>
internal sealed class SlowNode(Process process) : IAsyncDisposable
{
    /// <summary>The resident memory.</summary>
    public long MiB
    {
        get
        {
            process.Refresh();
            return process.WorkingSet64 >> 20;
        }
    }

    public static SlowNode Start(int index, string data, string[] options) => new(Process.Start(
        new ProcessStartInfo("dotnet", [typeof(SlowNode).Assembly.Location, $"--node={index}", $"--data={data}", .. options])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!);

    public static string[] Addresses(int port) => [.. Enumerable.Range(port, 3).Select(static each => $"127.0.0.1:{each}")];

    /// <summary>Runs the node until its input ends. It answers each line with its readiness.</summary>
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
        while (Console.ReadLine() is not null)
            Console.WriteLine((await health.CheckHealthAsync(static check => check.Tags.Contains("ready"))).Status);
        await node.StopAsync();
    }

    public async Task<bool> IsReadyAsync()
    {
        await process.StandardInput.WriteLineAsync();
        return await process.StandardOutput.ReadLineAsync() is nameof(HealthStatus.Healthy) or nameof(HealthStatus.Degraded);
    }

    public async ValueTask DisposeAsync()
    {
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        process.Dispose();
    }
}
