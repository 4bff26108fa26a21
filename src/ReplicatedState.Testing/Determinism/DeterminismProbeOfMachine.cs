using ReplicatedState.Testing.Determinism;

namespace ReplicatedState.Testing;

/// <summary>
/// Executes commands on a machine, and then again under other conditions: on a second machine; on one that is restored from its own
/// snapshot every few commands; under another culture; in another process, which has another seed for the hash codes of strings; and in a
/// process with another time zone and the other globalization mode. Answers are compared byte by byte, and states by their hash after every
/// command.
/// </summary>
/// <remarks>
/// The probe covers only the code that the commands execute. So use many of them, including some that remove data. One computer can't show
/// differences between processors or versions of the runtime, such as in the result of <c>Math.Sin</c>.
/// </remarks>
/// <typeparam name="TMachine">The class with <see cref="ReplicatedStateMachineAttribute"/>.</typeparam>
public sealed class DeterminismProbe<TMachine>
    where TMachine : class, IReplicatedStateMachine<TMachine>
{
    private readonly StateMachineDefinition _definition = StateMachineDefinition.Of<TMachine>();
    private int _snapshotEvery = 3;
    private bool _usesProcesses = true;

    internal DeterminismProbe()
    {
    }

    /// <summary>Sets the number of commands after which the restored machine is restored again. The default is 3.</summary>
    /// <param name="commands">At least 1.</param>
    public DeterminismProbe<TMachine> SnapshotEvery(int commands)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(commands);
        _snapshotEvery = commands;
        return this;
    }

    /// <summary>
    /// Starts no other processes, for hosts that can't. Hash codes, time zones and globalization modes aren't probed then.
    /// </summary>
    public DeterminismProbe<TMachine> WithoutProcesses()
    {
        _usesProcesses = false;
        return this;
    }

    /// <summary>Probes the machine with the commands and queries that this code sends.</summary>
    /// <param name="calls">Makes the calls. They are executed at once, on a machine in this process, and answered.</param>
    /// <typeparam name="TClient">The machine's generated client interface.</typeparam>
    /// <exception cref="NondeterminismException">
    /// There was a difference. The message describes it, its place and the usual reasons.
    /// </exception>
    /// <exception cref="ArgumentException">The machine has another client interface.</exception>
    /// <exception cref="InvalidOperationException">
    /// No call was made, or no process could be started; the message says why, and what to do.
    /// </exception>
    public async Task<DeterminismReport> RunAsync<TClient>(Func<TClient, Task> calls)
        where TClient : class
    {
        ArgumentNullException.ThrowIfNull(calls);
        if (!typeof(TClient).IsAssignableFrom(TMachine.ClientType))
            throw new ArgumentException(
                $"The client of '{TMachine.Manifest.Name}' is {TMachine.ClientType}, not {typeof(TClient)}.", nameof(calls));
        var recording = new ProbeRecording(_definition);
        await calls((TClient)TMachine.CreateClient(new ProbeChannel(recording))).ConfigureAwait(false);
        recording.FireTimers();
        ProbeCall[] recorded = recording.Finish();
        if (recorded.Length == 0)
            throw new InvalidOperationException("The probe was given no calls, so it can't find anything.");

        List<ProbeVariant> variants = [.. ProbeVariant.InProcess(_snapshotEvery), .. _usesProcesses ? ProbeVariant.InProcesses : []];
        var differences = new List<string>();
        foreach (ProbeVariant variant in variants)
        {
            string? restoreFailure = null;
            ProbeOutcome[] outcomes = variant.Process is { } process
                ? await ProbeProcess.RunAsync(typeof(TMachine), recorded, process).ConfigureAwait(false)
                : ProbeReplay.Run(_definition, recorded, variant.SnapshotEvery, variant.IsForeign, out restoreFailure);
            if (variant.FirstDifference(_definition, recorded, outcomes, restoreFailure) is { } difference)
                differences.Add(difference);
        }

        return differences.Count == 0
            ? new DeterminismReport(recorded.Count(c => !c.IsQuery), recorded.Count(c => c.IsQuery), [.. variants.Select(v => v.Name)])
            : throw new NondeterminismException(TMachine.Manifest.Name, differences);
    }
}
