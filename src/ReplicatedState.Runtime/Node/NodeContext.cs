using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Node;

/// <summary>What every part of a node needs: its options, its identity, its clock and log, and the flag that stops all parts.</summary>
/// <param name="options">The options.</param>
/// <param name="identity">The identity, as the data directory has it.</param>
/// <param name="bootId">A number drawn at each start. It distinguishes this run's reads from an earlier run's.</param>
/// <param name="clock">The clocks.</param>
/// <param name="log">The log for operators.</param>
internal sealed class NodeContext(NodeOptions options, NodeIdentity identity, ulong bootId, IClock clock, NodeLog log)
{
    private NodeOptions _options = options;
    private NodeIdentity _identity = identity;
    private NodeFailure? _failure;
    private bool _isStopped;
    private int _statuses;

    /// <summary>Raised when the node stops, so that waiting actors notice.</summary>
    public event Action? Stopping;

    /// <summary>Raised on a group's shard when its role, its term or its leader has changed.</summary>
    public event Action<GroupStatus>? LeadershipChanged;

    /// <summary>Raised on a group's shard when it has first caught up.</summary>
    public event Action<GroupStatus>? CaughtUp;

    /// <summary>Raised on a group's shard when its status has other voters or learners.</summary>
    public event Action<GroupStatus>? ConfigurationChanged;

    /// <summary>Raised on a group's shard for its snapshots and quarantines.</summary>
    public event Action<ReplicaChange>? ReplicaChanged;

    /// <summary>
    /// The options. They are replaced as a whole when some of them change (<see cref="NodeOptions.Adjust"/>); any thread may read them.
    /// Code that needs a value twice reads it once.
    /// </summary>
    public NodeOptions Options
    {
        get => Volatile.Read(ref _options);
        set => Volatile.Write(ref _options, value);
    }

    public ulong BootId { get; } = bootId;

    public IClock Clock { get; } = clock;

    public NodeLog Log { get; } = log;

    /// <summary>Guards the copies of a state that the node can do without; null if the heap isn't watched.</summary>
    public HeapGuard? Heap { get; init; }

    /// <summary>The identity. It is replaced as a whole when the node joins a cluster; any thread may read it.</summary>
    public NodeIdentity Identity
    {
        get => Volatile.Read(ref _identity);
        set => Volatile.Write(ref _identity, value);
    }

    /// <summary>Why the node stopped itself; null if it didn't.</summary>
    public NodeFailure? Failure => Volatile.Read(ref _failure);

    /// <summary>True once the node has stopped: from then on nothing is sent, written or answered, except for refusals.</summary>
    public bool IsStopped => Volatile.Read(ref _isStopped);

    /// <summary>Whether an operator has drained the node, so that it leads only if no other voter can. Any thread.</summary>
    public bool IsDrained { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the node transfers its leadership in order to stop. Any thread.</summary>
    public bool IsLeaving { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the process's thread pool takes up no work, so that clients get no answers. Any thread.</summary>
    public bool IsStarved { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The backups that read the log.</summary>
    public LogHolds LogHolds { get; } = new();

    /// <summary>The message for waiting callers when the node stops.</summary>
    public string StopSentence =>
        Failure is null ? $"Node {Options.Name} is stopping." : $"Node {Options.Name} stopped itself: {Failure.Sentence}";

    /// <summary>A counter that changes whenever a group has published its status. Any thread.</summary>
    public int Statuses => Volatile.Read(ref _statuses);

    public void OnStatusPublished() => Interlocked.Increment(ref _statuses);

    /// <summary>Stops all parts. The shards end everything that waits.</summary>
    public void Stop()
    {
        Volatile.Write(ref _isStopped, true);
        Stopping?.Invoke();
    }

    /// <summary>A group's role, its term or its leader has changed.</summary>
    public void OnLeadershipChanged(GroupStatus group) => LeadershipChanged?.Invoke(group);

    /// <summary>Raises <see cref="CaughtUp"/>.</summary>
    public void OnCaughtUp(GroupStatus group) => CaughtUp?.Invoke(group);

    /// <summary>Raises <see cref="ConfigurationChanged"/>.</summary>
    public void OnConfigurationChanged(GroupStatus group) => ConfigurationChanged?.Invoke(group);

    /// <summary>Raises <see cref="ReplicaChanged"/>.</summary>
    public void OnReplicaChanged(ReplicaChange change) => ReplicaChanged?.Invoke(change);

    /// <summary>Stops all parts after a failure, because the node's state is uncertain.</summary>
    public void Fail(string sentence, Exception? cause)
    {
        // The caller names the work that failed, such as reading a file, which would send the operator to the disk.
        // .NET reports a refused thread with the same exception, and a new thread needs file descriptors.
        if (cause?.GetBaseException() is OutOfMemoryException)
            sentence = "The process has run out of memory, threads or open files. Raise that limit, and restart it."
                + (Heap is null ? "" : $" Its heap is limited to {Heap.LimitBytes >> 20} MiB.");
        var failure = new NodeFailure(sentence, cause);
        if (Interlocked.CompareExchange(ref _failure, failure, null) is not null)
            return;
        Log.Failed(cause, sentence);
        Stop();
    }
}
