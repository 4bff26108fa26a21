using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Calls;
using ReplicatedState.Client.Grpc;

namespace ReplicatedState.Client;

/// <summary>
/// A client for the machines of one cluster. It finds the leader, retries calls where that is safe, and makes commands exactly-once. Safe
/// for concurrent use; create one per cluster.
/// </summary>
/// <remarks>
/// Every call ends with a result, with a typed refusal (the call was definitely not executed), or with
/// <see cref="CommandOutcomeUnknownException"/>. A command that the caller cancels ends with an <see cref="OperationCanceledException"/>
/// and may have been executed.
/// </remarks>
public sealed class ReplicatedStateClient : IAsyncDisposable, IDisposable
{
    private static readonly TimeSpan CloseSessionsTimeout = TimeSpan.FromSeconds(1);
    private readonly ReplicatedStateClientOptions _options;
    private readonly CallEnvironment _environment;
    private readonly ConcurrentDictionary<string, (MachineRoute Route, MachineChannel Channel)> _machines = new(StringComparer.Ordinal);
    private int _disposed;

    /// <summary>Creates a client that connects to the nodes over gRPC.</summary>
    /// <exception cref="InvalidConfigurationException">An option is invalid.</exception>
    public ReplicatedStateClient(ReplicatedStateClientOptions options, ILoggerFactory? loggers = null)
        : this(options, new GrpcEndpointFactory(options, loggers))
    {
    }

    /// <summary>Creates a client that connects to the nodes through custom endpoints, such as within the process.</summary>
    /// <exception cref="InvalidConfigurationException">An option is invalid.</exception>
    public ReplicatedStateClient(ReplicatedStateClientOptions options, IClientEndpointFactory endpoints)
    {
        options.Validate();
        _options = options;
        _environment = new CallEnvironment(
            options, new EndpointDirectory(options.Endpoints, endpoints, OnSilence), new RetryLoop(options.TimeProvider));
        _environment.Directory.Moving += AbandonSessions;
    }

    /// <summary>Returns the channel to a machine, for its generated client.</summary>
    /// <remarks>The client keeps each channel until it is disposed, so check names that come from outside first.</remarks>
    /// <param name="name">The name of the machine instance; null for <see cref="ReplicatedStateClientOptions.Machine"/>.</param>
    public IStateMachineChannel Machine(string? name = null)
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _disposed) != 0, this);
        return EntryOf(name ?? _options.Machine).Channel;
    }

    /// <summary>
    /// Closes the sessions and connections, and ends the pending calls. A command that may have been executed ends with
    /// <see cref="CommandOutcomeUnknownException"/>.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
            return;
        _environment.Retries.Dispose();
        using (var timeout = new CancellationTokenSource(CloseSessionsTimeout, _options.TimeProvider))
        {
            try
            {
                await Task.WhenAll(_machines.Values.Select(entry => entry.Route.CloseSessionsAsync(timeout.Token))).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (timeout.IsCancellationRequested)
            {
                // Closing sessions is optional: open ones expire.
            }
        }

        await _environment.Directory.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Does the same as <see cref="DisposeAsync"/> and blocks until it is done. For containers that dispose synchronously. Closing the
    /// sessions takes at most 1 s.
    /// </summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <inheritdoc cref="EndpointDirectory.Find"/>
    internal IClientEndpoint? EndpointAt(string address) => _environment.Directory.Find(address);

    /// <summary>The same for a machine's leader. Its calls end as soon as it is silent and another node leads.</summary>
    internal IClientEndpoint? LeaderAt(string address, string? machine)
    {
        PreferredEndpoint leader = EntryOf(machine).Route.Leader;
        leader.TryFollow(address, leader.Current);
        return EndpointAt(address);
    }

    /// <inheritdoc cref="RetryLoop.End"/>
    internal void EndRetries() => _environment.Retries.End();

    private (MachineRoute Route, MachineChannel Channel) EntryOf(string? machine) => _machines.GetOrAdd(machine ?? "", static (_, state) =>
    {
        var route = new MachineRoute(state.machine, state._environment);
        return (route, new MachineChannel(state._environment, route, route.Seen));
    }, (machine, _environment));

    /// <summary>A session's id is a log index, so another cluster may have given the same id to another client.</summary>
    private void AbandonSessions()
    {
        foreach ((MachineRoute route, _) in _machines.Values)
            route.Sessions.Abandon();
    }

    /// <summary>
    /// Starts a leader search when a node is silent. The replies of the other nodes show whether it is merely busy, or stalled or
    /// unreachable.
    /// </summary>
    private void OnSilence(IRemoteEndpoint endpoint, Silence silence)
    {
        // Only for machines that wait: each question wakes a group, and becomes an entry at its leader.
        foreach ((MachineRoute route, _) in _machines.Values)
        {
            // A command may still wait at a node that other calls of its machine have left.
            if (silence.Stuck.Contains(route.Machine) || (silence.Waiting.Contains(route.Machine) && route.Prefers(endpoint)))
                _ = SearchAsync(route, endpoint, silence.Stuck.Contains(route.Machine));
        }
    }

    private async Task SearchAsync(MachineRoute waiting, IRemoteEndpoint silent, bool isStuck)
    {
        // A slow query at a follower is no reason for other machines to leave it.
        bool seemsLost = isStuck || waiting.Leader.Current == silent;
        if (await waiting.LeaderSearch.RunAsync(silent).ConfigureAwait(false) is not { } leader || !seemsLost)
            return;
        foreach ((_, (MachineRoute route, _)) in _machines)
            route.Avoid(silent, leader);
    }
}
