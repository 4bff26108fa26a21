using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Snapshots;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Serialization;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Writes a machine's state into memory. This pauses the machine, but not the shard.</summary>
/// <param name="machine">The machine, lent for it.</param>
/// <param name="header">The file's header.</param>
/// <param name="clock">Measures the pause.</param>
/// <param name="heap">Ends the capture before it fills the heap.</param>
/// <param name="manifest">The machine's members, to name one that can't be written.</param>
/// <param name="isReadBack">Whether the state will be read back and compared, so that its hash is taken too.</param>
internal sealed class StateCapture(
    GatedMachine machine, SnapshotHeader header, IClock clock, HeapGuard? heap, StateMachineManifest manifest, bool isReadBack)
    : MachineTask
{
    /// <summary>The file's header.</summary>
    public SnapshotHeader Header { get; } = header;

    /// <summary>The state. The snapshot worker takes ownership when it saves it.</summary>
    public SnapshotBuffer Buffer { get; } = new(heap);

    /// <summary>The hash of the state that was written; null if it isn't read back.</summary>
    public UInt128? Hash { get; private set; }

    /// <summary>Describes a value that was written as another one. Only reading back shows whether a restore depends on it.</summary>
    public string? InexactValue { get; private set; }

    /// <summary>Why the state can't be written; null if it was written.</summary>
    public SnapshotFlaw? Flaw { get; private set; }

    /// <summary>How long the machine was paused, in microseconds.</summary>
    public long PauseUs { get; private set; }

    /// <inheritdoc/>
    public override void Run()
    {
        long began = clock.MonotonicUs;
        try
        {
            lock (machine.Gate)
            {
                InexactValues.Take(); // results and events on this thread don't count
                machine.Machine.WriteSnapshot(Buffer);
                InexactValue = InexactValues.Take();
                if (isReadBack || InexactValue is not null)
                    Hash = machine.Machine.ComputeStateHash();
            }
        }
        catch (Exception error) when (HeapGuard.Explains(error))
        {
            Flaw = SnapshotFlaw.LackOfMemory;
            Buffer.Dispose();
            heap?.OnDropped(Buffer.Length);
        }
        catch (Exception error) when (SnapshotReadBack.IsOfTheState(error))
        {
            string? member = StateMembers.LastBegun(manifest, Buffer.AsUnfinishedSequence());
            Flaw = new(member is null ? error.Message : $"The state '{member}' can't be written: {error.Message}");
        }

        PauseUs = clock.MonotonicUs - began;
    }

    /// <inheritdoc/>
    public override void Abandon(string why) => Buffer.Dispose();
}
