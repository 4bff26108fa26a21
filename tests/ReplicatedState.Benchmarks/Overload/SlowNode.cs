using System.Diagnostics;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using ReplicatedState.AspNetCore;

namespace ReplicatedState.Benchmarks;

/// <summary>A node in a process of its own, so that the generator's garbage collections don't pause it.</summary>
internal sealed class SlowNode(Process process) : IAsyncDisposable
{
    public static SlowNode Start(int index, int port, string data) => new(Process.Start(
        new ProcessStartInfo(
            "dotnet", [typeof(SlowNode).Assembly.Location, $"--node={index}", $"--port={port}", $"--data={data}"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!);

    public static string[] Addresses(int port) => [.. Enumerable.Range(port, 3).Select(static each => $"127.0.0.1:{each}")];

    /// <summary>Runs the node until its input ends. It answers each line with its readiness.</summary>
    public static async Task RunAsync(int index, int port, string data)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.AddConsole(static console => console.LogToStandardErrorThreshold = LogLevel.Trace)
            .SetMinimumLevel(LogLevel.Error)
            .AddFilter(typeof(HealthCheckService).Namespace, LogLevel.None);
        builder.Configuration["consensus:peers"] = string.Join(',', Addresses(port).Select(static (address, i) => $"n{i}={address}"));
        builder.AddReplicatedState(consensus =>
        {
            (consensus.NodeId, consensus.BindAddr, consensus.HttpPort) = ($"n{index}", "127.0.0.1", 0);
            consensus.Storage.Path = Path.Combine(data, $"n{index}");
        }).AddStateMachine<SlowWork>();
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
