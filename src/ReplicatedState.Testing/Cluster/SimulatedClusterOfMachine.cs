using System.Globalization;
using ReplicatedState.Testing.Cluster;
using ReplicatedState.Testing.NodeLevel;

namespace ReplicatedState.Testing;

/// <summary>A cluster to simulate. Configure it, add the invariants that must hold, then run seeds.</summary>
/// <remarks>
/// Every run checks the following without being asked to. No acknowledged command is lost or executed twice, and no refused one is
/// executed. Every answer is the one that a single machine gives when it executes the log once more. Calls take effect between their start
/// and their end. All replicas give the same answers and have the same state. The cluster works again after the faults. The class isn't
/// safe for concurrent use, but a run doesn't use it any more after it has started.
/// </remarks>
/// <typeparam name="TMachine">The class with <see cref="ReplicatedStateMachineAttribute"/>.</typeparam>
public sealed class SimulatedCluster<TMachine>
    where TMachine : class, IReplicatedStateMachine<TMachine>
{
    private const int LogLinesInMessage = 40;
    private const int StackBytes = 16 * 1024 * 1024; // with too little stack, asynchronous code continues in the thread pool
    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(5);
    private readonly List<ClientPlan> _clients = [];
    private readonly List<(string Name, Func<IStateMachine, bool> Holds)> _invariants = [];
    private readonly List<Type> _checkedTypes = [];
    private NextVersion? _next;
    private int _nodes = 3;
    private Faults _faults = ReplicatedState.Testing.Faults.None;
    private TimeSpan _duration = TimeSpan.FromSeconds(20);

    internal SimulatedCluster()
    {
    }

    /// <summary>Changes options that users can't set, for tests that break the simulated cluster on purpose.</summary>
    internal Func<NodeSimulationOptions, NodeSimulationOptions> Plant { get; set; } = static options => options;

    /// <summary>Sets the number of nodes.</summary>
    /// <param name="count">1 to 9.</param>
    public SimulatedCluster<TMachine> Nodes(int count)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, 9);
        _nodes = count;
        return this;
    }

    /// <summary>Sets the faults.</summary>
    public SimulatedCluster<TMachine> Faults(Faults faults)
    {
        ArgumentNullException.ThrowIfNull(faults);
        _faults = faults;
        return this;
    }

    /// <summary>
    /// Makes every run upgrade its nodes to the next version of the machine while clients make calls. The nodes get the new binary one
    /// after the other, and some get the old one again. The version takes effect after all of them have had the new one. Until then the new
    /// binary must give the same answers as the old one, which the checks of every run compare.
    /// </summary>
    /// <remarks>
    /// The seed draws the speed of the upgrade. Faults may delay it, so that a run can end before it is complete;
    /// <see cref="ClusterRun.Faults"/> shows how far it got. Such runs contain no other operations and no restored backups
    /// (<see cref="FaultKind.Operators"/>, <see cref="FaultKind.RestoredBackup"/>). Call this method before you add clients of the next
    /// version. Until the version is in effect, which may take to the end of the run, clients that use its additions must expect
    /// <see cref="UnknownCommandException"/>, and from old binaries <see cref="InvalidCommandException"/> for an additional argument.
    /// </remarks>
    /// <typeparam name="TNext">The same machine in a later version: with the same name and a higher version number.</typeparam>
    /// <exception cref="ArgumentException">It is another machine, or its version isn't higher.</exception>
    public SimulatedCluster<TMachine> UpgradeTo<TNext>()
        where TNext : class, IReplicatedStateMachine<TNext>
    {
        StateMachineManifest old = TMachine.Manifest, next = TNext.Manifest;
        if (next.Name != old.Name || next.Version <= old.Version)
            throw new ArgumentException(
                $"'{next.Name}' of version {next.Version} isn't a later version of '{old.Name}' of version {old.Version}.", nameof(TNext));
        _next = new NextVersion(typeof(TNext), StateMachineDefinition.Of<TNext>(), StateMachineDefinition.Of<WatchedMachine<TNext>>());
        return this;
    }

    /// <summary>
    /// Sets the simulated time during which clients make calls and faults occur. After that all faults end. The default is 20 s.
    /// A script with later steps extends the time to a second after its last one.
    /// </summary>
    /// <param name="time">At least one second.</param>
    public SimulatedCluster<TMachine> Duration(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.FromSeconds(1));
        _duration = time;
        return this;
    }

    /// <summary>
    /// Adds clients, each with the machine's typed client and a session of its own. They run the same code repeatedly, with pauses that the
    /// seed draws.
    /// </summary>
    /// <param name="count">The number of clients.</param>
    /// <param name="act">
    /// The code of a client: one call or several, one after another or at the same time. It may end with a refusal by the cluster. Any
    /// other exception ends the run, so assertions belong here. For time and random numbers it may use only <see cref="SimulatedCall"/>.
    /// </param>
    /// <typeparam name="TClient">The machine's generated client interface, or that of the version to which it is upgraded.</typeparam>
    /// <exception cref="ArgumentException">The machine has another client interface.</exception>
    public SimulatedCluster<TMachine> Clients<TClient>(int count, Func<TClient, SimulatedCall, Task> act)
        where TClient : class
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        ArgumentNullException.ThrowIfNull(act);
        Func<IStateMachineChannel, object> create =
            typeof(TClient).IsAssignableFrom(TMachine.ClientType) ? TMachine.CreateClient
            : _next is { Definition: { } next } && typeof(TClient).IsAssignableFrom(next.ClientType) ? next.CreateClient
            : throw new ArgumentException(
                $"The client of '{TMachine.Manifest.Name}' is "
                + $"{TMachine.ClientType}{(_next is null ? "" : $" or {_next.Definition.ClientType}")}, not {typeof(TClient)}.",
                nameof(act));
        for (int i = 0; i < count; i++)
            _clients.Add(new ClientPlan((channel, call) => act((TClient)create(channel), call)));
        return this;
    }

    /// <summary>Adds a condition that must hold for the state of every replica, after every command and every restored snapshot.</summary>
    /// <param name="name">Its name in the message of a failed run.</param>
    /// <param name="holds">Reads a machine and changes nothing. If it throws, the invariant is violated.</param>
    public SimulatedCluster<TMachine> Invariant(string name, Func<TMachine, bool> holds) => Invariant<TMachine>(name, holds);

    /// <summary>Adds a condition for the replicas that run one version of the machine, if it is upgraded.</summary>
    /// <param name="name">Its name in the message of a failed run.</param>
    /// <param name="holds">Reads a machine and changes nothing. If it throws, the invariant is violated.</param>
    /// <typeparam name="TVersion">The cluster's machine, or the one to which it is upgraded.</typeparam>
    public SimulatedCluster<TMachine> Invariant<TVersion>(string name, Func<TVersion, bool> holds)
        where TVersion : class, IReplicatedStateMachine<TVersion>
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(holds);
        _checkedTypes.Add(typeof(TVersion));
        _invariants.Add((name, machine => machine is not TVersion version || holds(version)));
        return this;
    }

    /// <summary>Runs one seed on a thread of its own.</summary>
    /// <exception cref="SimulationFailedException">A check failed.</exception>
    public Task<ClusterRun> RunAsync(ulong seed, RunOptions? options = null)
    {
        ClusterPlan plan = Plan();
        var end = new TaskCompletionSource<ClusterRun>(TaskCreationOptions.RunContinuationsAsynchronously);
        OnThread($"seed {seed}", () =>
        {
            try
            {
                end.SetResult(Run(plan, seed, options ?? new RunOptions()));
            }
            catch (Exception e)
            {
                end.SetException(e);
            }
        });
        return end.Task;
    }

    /// <summary>Runs several seeds. The first of them that fails, in their order, ends the method.</summary>
    /// <exception cref="SimulationFailedException">A check failed.</exception>
    public async Task<IReadOnlyList<ClusterRun>> RunAsync(IEnumerable<ulong> seeds, RunOptions? options = null)
    {
        options ??= new RunOptions();
        var runs = new List<ClusterRun>();
        var underWay = new Queue<Task<ClusterRun>>();
        long begun = TimeProvider.System.GetTimestamp();
        TimeSpan nextProgress = ProgressEvery;
        try
        {
            foreach (ulong seed in seeds)
            {
                if (underWay.Count >= Math.Max(1, options.Threads))
                    await TakeFirstAsync().ConfigureAwait(false);
                underWay.Enqueue(RunAsync(seed, options));
            }

            while (underWay.Count > 0)
                await TakeFirstAsync().ConfigureAwait(false);
            return runs;
        }
        finally
        {
            // After a failure the results of the later seeds aren't needed. The method still waits for their runs, so that none continues
            // after it has returned.
            await ((Task)Task.WhenAll(underWay)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task TakeFirstAsync()
        {
            runs.Add(await underWay.Dequeue().ConfigureAwait(false));
            if (options.Progress is not { } progress || TimeProvider.System.GetElapsedTime(begun) is var elapsed && elapsed < nextProgress)
                return;
            nextProgress = elapsed + ProgressEvery;
            await progress.WriteLineAsync(string.Create(
                CultureInfo.InvariantCulture,
                $"… {runs.Count} seeds, {runs.Count / elapsed.TotalSeconds:F1} a second, "
                + $"{runs.Sum(r => r.Answered)} calls answered")).ConfigureAwait(false);
        }
    }

    private static void OnThread(string name, Action work)
    {
        new Thread(Run, StackBytes) { Name = name, IsBackground = true }.Start();

        void Run()
        {
            // A client may begin before the first node has set the culture.
            CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
            work();
        }
    }

    private ClusterPlan Plan()
    {
        if (_clients.Count == 0)
            throw new InvalidOperationException("The cluster has no clients, so nothing would happen: add some with Clients.");
        if (_faults.Steps.FirstOrDefault(s => s.HighestNode > _nodes) is { } step)
            throw new InvalidOperationException($"The script names node {step.HighestNode}, and there are {_nodes}.");
        if (_checkedTypes.Find(type => type != typeof(TMachine) && type != _next?.Type) is { } other)
            throw new InvalidOperationException($"An invariant is for {other}, which no node runs, so it would never be checked.");
        return new ClusterPlan(
            _next?.Definition ?? StateMachineDefinition.Of<TMachine>(),
            StateMachineDefinition.Of<WatchedMachine<TMachine>>(),
            _next?.Watched,
            [.. _clients],
            [.. _invariants],
            _faults);
    }

    private ClusterRun Run(ClusterPlan plan, ulong seed, RunOptions options)
    {
        (SimulationResult result, ClusterWorkload workload) = Simulate(plan, seed, options, options.Log);
        if (result.Violation is null)
        {
            return new ClusterRun(
                seed,
                result.Trace,
                result.Events,
                workload.Ledger.Calls,
                workload.Ledger.Acknowledged,
                workload.Ledger.Refused,
                result.Faults!);
        }

        // The last log lines come from a second run of the same seed, because recording them is too expensive for runs that succeed.
        var last = new LastLines(LogLinesInMessage);
        (SimulationResult again, _) = Simulate(plan, seed, new RunOptions(), last);
        string lines = again.Trace == result.Trace
            ? last.ToString()
            : $"{last}{Environment.NewLine}(these lines are from a second run of the seed, which differed from the first: "
                + "the machine or the clients aren't deterministic)";
        throw new SimulationFailedException(seed, result.Violation, result.Trouble, result.Events, lines, workload.Cause);
    }

    private (SimulationResult Result, ClusterWorkload Workload) Simulate(ClusterPlan plan, ulong seed, RunOptions options, TextWriter? log)
    {
        var workload = new ClusterWorkload(plan);
        TimeSpan lastStep = plan.Faults.Steps.Select(step => step.At).DefaultIfEmpty().Max();
        TimeSpan duration = lastStep < _duration ? _duration : lastStep + TimeSpan.FromSeconds(1);
        NodeSimulationOptions Adjust(NodeSimulationOptions drawn) => Plant(drawn with
        {
            Nodes = _nodes,
            FaultyUs = (long)duration.TotalMicroseconds,
            Clients = plan.Clients.Count,
            Faults = plan.WatchedNext is null ? plan.Faults.Of(drawn.Faults, seed) : plan.Faults.WithUpgrade(drawn.Faults, seed),
            Network = plan.Faults.HasRandom ? drawn.Network : drawn.Network with { LatePerMille = 0 },
            BreakAtEvent = options.BreakAtEvent,
        });
        return (NodeSimulation.Run(seed, Adjust, log, workload), workload);
    }

    /// <summary>The version to which nodes are upgraded.</summary>
    private sealed record NextVersion(Type Type, StateMachineDefinition Definition, StateMachineDefinition Watched);
}
