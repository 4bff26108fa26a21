using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Health;

/// <summary>
/// Answers all probes. To what <see cref="NodeHealth"/> says of this moment it adds the keys <c>health.*</c>: a limit for threads that
/// hang, and thresholds that keep a node unhealthy until it is stable.
/// </summary>
internal sealed partial class HealthMonitor(ReplicatedNode node, NodeHealth health, LiveOptions live, ILogger<HealthMonitor> logger)
    : BackgroundService
{
    private volatile HealthHistory _history = new();
    private volatile bool _hasStarted;
    private Task _logged = Task.CompletedTask;

    /// <summary>Raised with the reason when the node becomes unhealthy, and with null when it is healthy again.</summary>
    public event Action<string?>? Changed;

    /// <summary>Raised at each background check.</summary>
    public event Action? Checking;

    private HealthSection Options => live.Current.Health;

    /// <summary>Why the process should be restarted; null if it shouldn't. This never depends on other nodes.</summary>
    public string? LivenessFailure() => LivenessFailure(node.Status);

    /// <summary>Why calls should go to other nodes at this moment; null if this node can take them.</summary>
    public string? ReadinessFailure() => ReadinessFailure(node.Status);

    /// <inheritdoc cref="ReadinessFailure()"/>
    public string? ReadinessFailure(NodeStatus status)
    {
        string? failure = LoopStall(status) ?? DiskStall(status) ?? health.ReadinessFailure(status);
        if (failure is null)
            _hasStarted = true;
        return failure;
    }

    /// <summary>Both answers from one status, which is costly with many groups.</summary>
    public (bool IsLive, bool IsReady) Probe()
    {
        NodeStatus status = node.Status;
        return (LivenessFailure(status) is null, ReadinessFailure(status) is null);
    }

    /// <summary>Why the node isn't ready, or hasn't been so for long enough; null if it is healthy.</summary>
    public string? Failure() => Failure(node.Status);

    /// <inheritdoc cref="Failure()"/>
    public string? Failure(NodeStatus status) => ReadinessFailure(status) ?? Recovery();

    /// <summary>Why the background checks call the node unhealthy; null if they don't.</summary>
    private string? Recovery() => Options.Enabled && _history is { Unhealthy: { } reason } history
        ? $"The node has passed {history.Streak} of {Options.HealthyThreshold} checks (health.healthy_threshold) since this: {reason}"
        : null;

    /// <inheritdoc cref="NodeHealth.Warning"/>
    public string? Warning() => health.Warning();

    public string? LoopStall(NodeStatus status) => status.State == NodeState.Running && status.StalledMs > Options.Timeout.TotalMilliseconds
        ? $"The Raft loop has stood still for {status.StalledMs} ms (health.timeout). A command, a logger or a listener may hang."
        : null;

    public string? DiskStall(NodeStatus status) =>
        status.State == NodeState.Running && status.DiskWaitMs > Options.Timeout.TotalMilliseconds
            ? $"A write to the log has waited for the disk for {status.DiskWaitMs} ms (health.timeout)."
            : null;

    /// <summary>Makes one background check.</summary>
    public void Check()
    {
        Checking?.Invoke();
        NodeStatus status = node.Status;
        string? failure = ReadinessFailure(status);

        // A start may take long, so failures count only after it. The node may have failed before anybody has seen it ready.
        if (!_hasStarted && !health.HasStarted(status))
            return;
        _hasStarted = true;
        HealthHistory before = _history;
        _history = Options.Enabled ? before.After(failure, LoopStall(status) is not null, Options) : new HealthHistory();
        if (!Options.Enabled || (before.Unhealthy is null) == (_history.Unhealthy is null))
            return;
        Changed?.Invoke(failure);

        // A blocked logger may be what holds up the node, and must not end the checks that get it restarted.
        _logged = _logged.ContinueWith(_ => LogChange(failure), TaskScheduler.Default);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Options.CheckInterval, TimeProvider.System);
        using IDisposable changes = ChangeToken.OnChange(live.NextChange, () => timer.Period = Options.CheckInterval);
        try
        {
            while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false))
                Check();
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // A host that is disposed without being stopped would log this as a failure.
        }
    }

    private string? LivenessFailure(NodeStatus status) => NodeHealth.LivenessFailure(status)
        ?? (Options.Enabled && _history.Stalls >= Options.UnhealthyThreshold ? LoopStall(status) : null);

    private void LogChange(string? failure)
    {
        if (failure is null)
            LogHealthy();
        else
            LogUnhealthy(failure);
    }

    [LoggerMessage(130, LogLevel.Warning, "The node is unhealthy: {Reason}")]
    private partial void LogUnhealthy(string reason);

    [LoggerMessage(131, LogLevel.Information, "The node is healthy again.")]
    private partial void LogHealthy();
}
