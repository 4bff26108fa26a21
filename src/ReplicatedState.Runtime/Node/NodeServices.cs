using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Node;

/// <summary>Everything outside the node that it depends on, so that a simulator can replace all of it.</summary>
public sealed record NodeServices
{
    /// <summary>Opens the log store in the open data directory. The node disposes it.</summary>
    /// <remarks>A node that begins to encrypt opens and disposes its store several times.</remarks>
    public required Func<DataDirectory, ILogStore> OpenLogStore { get; init; }

    /// <summary>The file system of the data directory.</summary>
    public required IDisk Disk { get; init; }

    /// <summary>The network. The node starts and disposes it.</summary>
    public required ITransport Transport { get; init; }

    /// <summary>Runs the node's actors.</summary>
    public required IScheduler Scheduler { get; init; }

    /// <summary>The clocks.</summary>
    public required IClock Clock { get; init; }

    /// <summary>Randomness.</summary>
    public required IEntropy Entropy { get; init; }

    /// <summary>Creates the log for the node's messages to its operator.</summary>
    public required ILoggerFactory Loggers { get; init; }

    /// <summary>The meter for durations, batch sizes and errors; null for none. The node doesn't dispose it.</summary>
    public Meter? Meter { get; init; }

    /// <inheritdoc cref="ThreadPoolProbe.IsWaiting"/>
    internal Func<bool> IsThreadPoolWaiting { get; init; } = static () => false;

    /// <summary>The heap that copies of a state must not fill; null if it isn't watched.</summary>
    internal IHeap? Heap { get; init; }
}
