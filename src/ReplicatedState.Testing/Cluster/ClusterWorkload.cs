using System.Buffers;
using System.Globalization;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Testing.NodeLevel;
using ReplicatedState.Testing.Replay;

namespace ReplicatedState.Testing.Cluster;

/// <summary>The workload of a simulation of whole nodes that consists of a user's machine and a user's clients.</summary>
internal sealed class ClusterWorkload(ClusterPlan plan) : NodeWorkload
{
    private readonly CallLedger _ledger = new(plan.Definition);
    private ClusterClient[] _clients = [];
    private SimulationContext? _context;
    private SimulationViolationException? _broken;
    private bool _clientsStopped;

    public override IReadOnlyList<MachineRegistration> Machines { get; } = [new(plan.Definition.Manifest.Name, plan.Watched)];

    public override IReadOnlyList<MachineRegistration>? UpgradedMachines { get; } = plan.WatchedNext is null
        ? null
        : [new(plan.Definition.Manifest.Name, plan.WatchedNext)];

    public override ulong Acknowledged => (ulong)_ledger.Acknowledged;

    public override int OperationsChecked => _ledger.Checked;

    public override bool IsHistoryUndecided => false;

    /// <summary>The calls and executions of the run.</summary>
    public CallLedger Ledger => _ledger;

    /// <summary>The exception of the user's code that ended the run; null if there is none.</summary>
    public Exception? Cause { get; private set; }

    public long NowUs => Simulation.Clock.NowUs;

    /// <summary>False in tests that check that commands are executed twice without sessions.</summary>
    public bool UsesSessions => Simulation.Options.UseSessions;

    public override void Attach(NodeSimulation simulation)
    {
        base.Attach(simulation);
        _clients = [.. plan.Clients
            .Select((client, i) => new ClusterClient(this, i + 1, simulation.Options.Nodes, simulation.Random.Fork(), client))];
    }

    public override IDisposable EnterThread()
    {
        _context = new SimulationContext(this);
        return CurrentRun.Enter(this);
    }

    public override void Begin()
    {
        foreach (ClusterClient client in _clients)
            PlanCallback(client.Random.Between(0, 1_000_000), () => Act(client));
        foreach (ScriptedStep step in plan.Faults.Steps)
            PlanCallback((long)step.At.TotalMicroseconds, () => step.Do(Simulation));
    }

    public override void Happen(in NodeEvent e) => e.Callback!();

    /// <summary>
    /// Checks that the user's code waits only for what the simulation controls. Anything else would end at another time in every run.
    /// </summary>
    public override void AfterEvent()
    {
        _context!.Drain();
        foreach (ClusterClient client in _clients)
        {
            if (client.IsBusy && client.Calls == 0 && client.Time.Active == 0)
                OnLeft($"{client.Name} awaits something that is neither a call nor a delay of its SimulatedCall");
        }

        if (_broken is not null)
            throw _broken;
    }

    public override void OnFaultsOver()
    {
        foreach (ClusterClient client in _clients)
            client.IsDoneAfterFaults = false;
    }

    public override bool AreClientsDone()
    {
        _clientsStopped = _clientsStopped || _clients.All(c => c.IsDoneAfterFaults);
        return _clientsStopped && !_clients.Any(c => c.IsBusy);
    }

    public override void CheckReplica(SimulatedStation station)
    {
        // Every replica's state was checked after every command, and the simulation itself compares the hashes of the final states.
    }

    public override void CheckHistory() => _ledger.Check();

    public override string Describe() => string.Join(", ", _clients.Select(c => string.Create(
        CultureInfo.InvariantCulture,
        $"{c.Name} {(c.IsBusy ? $"is busy since {c.BegunUs / 1_000_000.0:F3} s with {c.Calls} calls" : "is idle")}")));

    public void PlanCallback(long afterUs, Action callback) =>
        Simulation.Plan(Simulation.Clock.NowUs + afterUs, new NodeEvent(NodeEventKind.Callback) { Callback = callback });

    public void Send(SimulatedRequest request, int node, long afterUs) => Simulation.Send(request, node, afterUs);

    public void OnAnswered(SimulatedRequest request) => Simulation.OnAnswered(request);

    /// <summary>
    /// A replica has executed a command. The call comes from within a node's turn, so a violation is reported after that turn.
    /// </summary>
    public void OnExecuted(
        in CommandStamp stamp, CallName caller, in ReadOnlySequence<byte> command, RecordedReply reply, IStateMachine machine)
    {
        if (_ledger.OnExecuted(stamp, caller, command, reply) is { } contradiction)
            Break("determinism", contradiction);
        CheckInvariants(machine, stamp.Index);
    }

    /// <summary>A replica migrates its state to a version.</summary>
    public void OnMigrated(in CommandStamp stamp, int version)
    {
        if (_ledger.OnMigrated(stamp, version) is { } contradiction)
            Break("determinism", contradiction);
    }

    /// <summary>A replica has restored a snapshot.</summary>
    public void OnRestored(IStateMachine machine) => CheckInvariants(machine, index: null);

    public UserCall OnCalled(
        ClusterClient client, byte[] payload, bool isQuery, bool inPages, ReadConsistency consistency, object session, string? key)
    {
        TraceBytes(payload);
        var call = new UserCall(
            new CallName(client.Name, client.Number, ++client.Serial), payload, isQuery, inPages, consistency, session, key, NowUs);
        _ledger.Add(call);
        Simulation.Log?.Note(
            null,
            $"{call.Name} calls "
            + $"{CallText.OfCall(plan.Definition, payload)}{(consistency == ReadConsistency.Linearizable ? "" : $" at {consistency}")}");
        return call;
    }

    public void OnReturned(UserCall call, Exception? error)
    {
        call.End(error, NowUs);
        Simulation.Trace(call.Index);
        if (call.Reply is { } reply)
            TraceBytes(reply.Body.Span);
        Simulation.Log?.Note(
            null,
            $"{call.Name} gets "
            + $"{(call.Reply is { } shown ? CallText.OfReply(plan.Definition, call.Payload, shown) : null) ?? $"{error!.GetType().Name}: {error.Message}"}");
    }

    /// <summary>Whether the caller is on the thread of the run.</summary>
    public bool IsOnThread => _context!.IsOnThread;

    /// <summary>A cancellation token of the user's code was cancelled.</summary>
    public void OnCancelled(Action cancel)
    {
        if (_context!.IsOnThread)
            PlanCallback(0, cancel);
        else
            OnLeft("a token was cancelled by another thread");
    }

    /// <summary>Checks that a call comes from code that runs on the thread and in the context of the run.</summary>
    /// <exception cref="InvalidOperationException">The code has left the run.</exception>
    public void CheckInside(ClusterClient client)
    {
        if (_context!.IsOnThread && ReferenceEquals(SynchronizationContext.Current, _context))
            return;
        string how = _context.IsOnThread
            ? "it calls without the run's context, as after ConfigureAwait(false)"
            : "it calls from another thread, as after Task.Run";
        OnLeft($"{client.Name}: {how}");
        throw new InvalidOperationException($"The code of {client.Name} has left the simulation: {how}.");
    }

    /// <exception cref="InvalidOperationException">The caller is on another thread.</exception>
    public void CheckThread()
    {
        if (_context!.IsOnThread)
            return;
        OnLeft("it waits for simulated time on another thread");
        throw new InvalidOperationException("Simulated time can be awaited only on the thread of the run.");
    }

    /// <summary>The run no longer controls the user's code. Can be called from any thread.</summary>
    public void OnLeft(string how) => Break(
        "simulation",
        $"a client's code has left the simulation, so its runs wouldn't be reproducible: {how}. "
        + "In a simulated client, await only calls of the typed client and SimulatedCall.DelayAsync; "
        + "no ConfigureAwait(false), no Task.Run, no .Result, no Task.Delay without SimulatedCall.Time");

    private void Break(string what, string sentence, Exception? cause = null)
    {
        if (Interlocked.CompareExchange(ref _broken, new SimulationViolationException(what, sentence), null) is null)
            Cause = cause;
    }

    private void Act(ClusterClient client)
    {
        if (_clientsStopped || client.IsBusy)
            return;
        client.IsBusy = true;
        client.BegunUs = NowUs;
        _context!.Run(() => _ = RunAsync(client));
    }

    /// <summary>
    /// Runs the user's code once, and never throws. An exception of that code ends the run, except for refusals of the cluster, which
    /// every client may get during faults.
    /// </summary>
    private async Task RunAsync(ClusterClient client)
    {
        bool good = false;
        try
        {
            await client.Plan.Act(client.Channel, new SimulatedCall(client.Number, client.Done + 1, client.Random, client.Time));
            good = true;
        }
        catch (CommandRejectedException)
        {
            good = true; // the machine's own answer, and so a replicated one
        }
        catch (ConsensusException e) when (e is not CommandFailedException and not InvalidReplyException)
        {
            Simulation.Log?.Note(null, $"{client.Name} gives up: {e.Message}");
        }
        catch (Exception e)
        {
            Break("client", $"the code of {client.Name} threw {e.GetType()}: {e.Message}", e);
        }

        client.IsBusy = false;
        client.Done++;
        client.IsDoneAfterFaults |= good && !Simulation.IsFaulty && client.BegunUs >= Simulation.Options.FaultyUs;
        PlanCallback(client.Random.Between(1, 2 * Simulation.Options.ThinkUs), () => Act(client));
    }

    private void CheckInvariants(IStateMachine machine, ulong? index)
    {
        foreach ((string name, Func<IStateMachine, bool> holds) in plan.Invariants)
        {
            string? wrong = null;
            try
            {
                wrong = holds(machine) ? null : "doesn't hold";
            }
            catch (Exception e)
            {
                wrong = $"threw {e.GetType()}: {e.Message}";
            }

            if (wrong is not null)
                Break(
                    "invariant",
                    $"'{name}' {wrong} on {SimulatedStation.NameOf(Simulation.Acting)} "
                    + $"{(index is { } at ? $"after {_ledger.Describe(at)}" : "when it was restored from a snapshot")}");
        }
    }

    private void TraceBytes(ReadOnlySpan<byte> bytes)
    {
        ulong hash = (ulong)bytes.Length;
        foreach (byte b in bytes)
            hash = (hash * 0x100000001B3) ^ b;
        Simulation.Trace(hash);
    }
}

/// <summary>What a user has configured for a simulation.</summary>
/// <param name="Definition">The machine, in the version to which it is upgraded if there is one.</param>
/// <param name="Watched">The machine with which nodes start, in the wrapper that reports to the run.</param>
/// <param name="WatchedNext">The machine to which nodes are upgraded, in the same wrapper; null if there is no upgrade.</param>
/// <param name="Clients">The clients.</param>
/// <param name="Invariants">Conditions that must hold for every state of every replica.</param>
/// <param name="Faults">The faults.</param>
internal sealed record ClusterPlan(
    StateMachineDefinition Definition,
    StateMachineDefinition Watched,
    StateMachineDefinition? WatchedNext,
    IReadOnlyList<ClientPlan> Clients,
    IReadOnlyList<(string Name, Func<IStateMachine, bool> Holds)> Invariants,
    Faults Faults);
