using System.Runtime.InteropServices;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>Drains the node on SIGUSR1. With a signal, a container's preStop hook needs neither an HTTP client nor credentials.</summary>
internal sealed partial class DrainSignal(ReplicatedNode node, NodeConfiguration configuration, ILogger<DrainSignal> logger)
    : IHostedService, IDisposable
{
    private const PosixSignal SigUsr1 = (PosixSignal)10;
    private PosixSignalRegistration? _registration;

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        // The number is that of Linux.
        if (OperatingSystem.IsLinux() && configuration.Options.Advanced.DrainOnSignal)
            _registration = PosixSignalRegistration.Create(SigUsr1, Drain);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public void Dispose() => _registration?.Dispose();

    private void Drain(PosixSignalContext signal)
    {
        signal.Cancel = true;
        try
        {
            new ClusterAdmin(node).SetDrained(true);
            LogDrained();
        }
        catch (NodeStoppedException)
        {
            // A stopped node leads no group and isn't ready.
        }
    }

    [LoggerMessage(
        331, LogLevel.Information, "SIGUSR1 has drained the node: it gives up leadership, and isn't ready until undrained or restarted")]
    private partial void LogDrained();
}
