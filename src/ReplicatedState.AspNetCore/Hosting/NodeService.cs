using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Discovery;
using ReplicatedState.AspNetCore.Endpoints;
using ReplicatedState.AspNetCore.InProcess;
using ReplicatedState.AspNetCore.Service;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Rehearsal;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>Starts and stops the node together with the application.</summary>
/// <remarks>
/// The node starts before all services of the application and stops after them, so a service can send commands from its start until its
/// end.
/// </remarks>
internal sealed partial class NodeService(
    NodeConfiguration configuration,
    ReplicatedNode node,
    IScheduler scheduler,
    ServerEndpoints endpoints,
    PeerServer peers,
    InProcessClient client,
    ConfigurationReload reload,
    DiscoveryService discovery,
    LeaderWork leaderWork,
    IHostApplicationLifetime lifetime,
    ILogger<NodeService> logger) : IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    /// <summary>A write that has waited longer is the reason why the node doesn't stop.</summary>
    private const long DiskWaitMsMax = 1000;

    /// <summary>
    /// How long the application's last calls may wait for a leader during a shutdown. Then they fail; otherwise the application would wait
    /// for them until it is killed.
    /// </summary>
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a thread of the node may still take after the host's timeout. A command or query may hang in it.</summary>
    private static readonly TimeSpan ThreadTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Half of the time after which <c>docker stop</c> kills a process.</summary>
    private static readonly TimeSpan DrainDelay = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private Task? _stopping;
    private bool _hasStartedNode;

    private bool IsStarting => !lifetime.ApplicationStarted.IsCancellationRequested;

    /// <inheritdoc/>
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        lifetime.ApplicationStopping.Register(StartRefusal.OnStopping);
        ProcessOne.Watch(); // again, since the application has installed its own handlers meanwhile
        foreach (string warning in configuration.Warnings)
            LogWarning(warning);
        if (OpenFiles.Warning(configuration.Options.Transport.MaxConnections) is { } tooFew)
            LogWarning(tooFew);

        PoolThreads.EnsureTwo();

        // Run the rehearsal before the node takes part in the cluster: later, it would compete with the node's own work.
        LeaderRehearsal.Run();
        node.Failed += OnFailed;
        node.Failing += failure => ThreadPool.QueueUserWorkItem(OnFailed, failure, preferLocal: false);
        StorageSection storage = configuration.Options.Storage;
        await DataDirectoryWait.UntilFreeAsync(LocalDisk.ForThisSystem(), storage.Path, storage.LockTimeout, cancellationToken)
            .ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested(); // opening a large log takes long
        node.Start();
        _hasStartedNode = true;
        lifetime.ApplicationStopping.Register(OnStopping);
        reload.Start();
        await peers.StartAsync(cancellationToken).ConfigureAwait(false);
        LogStarted(
            configuration.NodeName,
            configuration.Options.ClusterId,
            configuration.Addresses.Peer.ToString(),
            configuration.Addresses.AdvertisedPeer);
        endpoints.Prepare();
        await discovery.StartWithNodeAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _ = StopWithoutLeaderAsync(cancellationToken);
        _ = DrainIfSlowAsync();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await StopNodeAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The host's shutdown timeout (HostOptions.ShutdownTimeout) has expired. A drained node may lead nothing by then.
            // Acknowledged writes are on disk in any case.
            NodeStatus status = node.LastStatus;
            if (status.DiskWaitMs > DiskWaitMsMax)
                LogDiskHangs(configuration.NodeName, status.DiskWaitMs);
            else if (status.Groups.Any(static group => group.Role == RaftRole.Leader || group.Leader.IsNone))
                LogShutdownTimeout(configuration.NodeName);
            (scheduler as ThreadedScheduler)?.Patience = ThreadTimeout;
        }

        client.Client.EndRetries();
        await peers.StopAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A host whose start fails or is cancelled stops no service. The node may lead by then, so it is stopped here.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!Interlocked.Exchange(ref _hasStartedNode, false) || !IsStarting)
            return;
        (scheduler as ThreadedScheduler)?.Patience = ThreadTimeout;
        await Task.WhenAll(StopAfterWorkAsync(), discovery.StopAsync(CancellationToken.None)).WaitAsync(DrainDelay, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task StopAfterWorkAsync()
        {
            await leaderWork.EndAsync().ConfigureAwait(false);
            await StopNodeAsync().ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>The host stops nothing while a service starts, and that one may wait for the machine, or ignore its token.</summary>
    private void OnStopping()
    {
        if (IsStarting)
            _ = StoppingAsync(CancellationToken.None);
    }

    private async Task StopWithoutLeaderAsync(CancellationToken cancellationToken)
    {
        for (TimeSpan waited = default; waited < LeaderTimeout; waited = HasLeaders() ? default : waited + CheckInterval)
        {
            await Task.Delay(CheckInterval, TimeProvider.System, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (Volatile.Read(ref _stopping) is not null || cancellationToken.IsCancellationRequested)
                return;
        }

        // This node may lead other groups. The wait is short, because the work may itself wait for the group without a leader.
        await leaderWork.EndAsync().WaitAsync(LeaderTimeout, TimeProvider.System, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await StopNodeAsync().ConfigureAwait(false);
        client.Client.EndRetries();
    }

    /// <summary>A long request, or a slow service, can use up the time in which the node would transfer its leadership.</summary>
    private async Task DrainIfSlowAsync()
    {
        await Task.Delay(DrainDelay, TimeProvider.System, lifetime.ApplicationStopped)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await leaderWork.EndAsync().ConfigureAwait(false); // or the successor would begin the same work beside it
        try
        {
            if (Volatile.Read(ref _stopping) is null)
                new ClusterAdmin(node).SetDrained(true);
        }
        catch (NodeStoppedException)
        {
            // The node has failed, and leads nothing.
        }
    }

    private bool HasLeaders() =>
        node.Status is { State: NodeState.Running } status
        && status.Groups.Count > 0
        && status.Groups.All(GroupSelection.HasLeader);

    private Task StopNodeAsync()
    {
        lock (_gate)
        {
            if (_stopping is not null)
                return _stopping;
            var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _stopping = stopped.Task;
            node.Stop(stopped.SetResult);
            return _stopping;
        }
    }

    /// <summary>
    /// Ends the process with exit code 1 after the node stopped because of a failure, so that the process's supervisor sees that it failed.
    /// </summary>
    private void OnFailed(NodeFailure failure)
    {
        Environment.ExitCode = 1;
        lifetime.StopApplication();
    }

    [LoggerMessage(
        1,
        LogLevel.Information,
        "Node {Name} of cluster {Cluster} listens to peers and clients on {Endpoint} and is known to them as {Advertised}.")]
    private partial void LogStarted(string name, string cluster, string endpoint, string advertised);

    [LoggerMessage(2, LogLevel.Warning, "Configuration: {Warning}")]
    private partial void LogWarning(string warning);

    [LoggerMessage(
        3,
        LogLevel.Warning,
        "The host's shutdown timeout expired before node {Name} had transferred its leadership, so the other nodes must elect a leader. "
        + "To avoid that, raise HostOptions.ShutdownTimeout.")]
    private partial void LogShutdownTimeout(string name);

    [LoggerMessage(
        4,
        LogLevel.Warning,
        "The host's shutdown timeout expired while a write of node {Name} had waited for the disk for {WaitMs} ms. "
        + "The node hasn't acknowledged that write, and ends as in a crash. Check the device.")]
    private partial void LogDiskHangs(string name, long waitMs);
}
