using System.Runtime.InteropServices;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>Drains the node on SIGUSR1. With a signal, a container's preStop hook needs neither an HTTP client nor credentials.</summary>
internal sealed partial class DrainSignal(ReplicatedNode node, NodeConfiguration configuration, ILogger<DrainSignal> logger)
    : IHostedLifecycleService, IDisposable
{
    private const PosixSignal SigUsr1 = (PosixSignal)10;
    private readonly Lock _gate = new();
    private PosixSignalRegistration? _registration;
    private bool _isAsked;

    /// <summary>Comes before the node's start. Without a handler, the signal ends the process.</summary>
    public Task StartingAsync(CancellationToken cancellationToken)
    {
        // The number is that of Linux.
        if (OperatingSystem.IsLinux() && configuration.Options.Advanced.DrainOnSignal)
            _registration = PosixSignalRegistration.Create(SigUsr1, OnSignal);
        return Task.CompletedTask;
    }

    /// <summary>Follows a signal that came before the node ran.</summary>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        Drain(isAsked: false);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public void Dispose() => _registration?.Dispose();

    private void OnSignal(PosixSignalContext signal)
    {
        signal.Cancel = true;
        Drain(isAsked: true);
    }

    private void Drain(bool isAsked)
    {
        lock (_gate)
        {
            if (!(_isAsked |= isAsked))
                return;
            try
            {
                new ClusterAdmin(node).SetDrained(true);
                _isAsked = false;
                LogDrained();
            }
            catch (NodeStoppedException)
            {
                // The node hasn't started yet, or has stopped: it leads no group and isn't ready.
            }
        }
    }

    [LoggerMessage(
        331, LogLevel.Information, "SIGUSR1 has drained the node: it gives up leadership, and isn't ready until undrained or restarted")]
    private partial void LogDrained();
}
