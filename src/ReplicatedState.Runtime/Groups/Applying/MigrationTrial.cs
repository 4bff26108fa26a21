using ReplicatedState.Runtime.Memory;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Runs the migrations to a machine version on a copy of a machine's state. It costs as much as the activation: a snapshot, a restore and
/// the migrations themselves.
/// </summary>
internal sealed class MigrationTrial(GatedMachine machine, int version, HeapGuard? heap) : MachineTask
{
    /// <summary>Why the migrations failed; null if they didn't.</summary>
    public string? Failure { get; private set; }

    /// <inheritdoc/>
    public override void Run()
    {
        using IDisposable? copy = heap?.BeginCopy();
        lock (machine.Gate)
            Failure = machine.Machine.TryMigrations(version, heap);
    }

    /// <inheritdoc/>
    public override void Abandon(string why)
    {
        // The replica ends the calls that wait for the trial.
    }
}
