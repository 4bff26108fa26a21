using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Snapshots;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Computes the hash of a machine's state, at the index at which it was lent.</summary>
internal sealed class StateHashing(GatedMachine machine) : MachineTask
{
    /// <summary>The hash; null if the state has none.</summary>
    public UInt128? Hash { get; private set; }

    /// <summary>Why there is no hash: for example, the state contains itself or something that can't be encoded.</summary>
    public string? Flaw { get; private set; }

    /// <inheritdoc/>
    public override void Run()
    {
        try
        {
            lock (machine.Gate)
                Hash = machine.Machine.ComputeStateHash();
        }
        catch (Exception error) when (HeapGuard.Explains(error))
        {
            Flaw = "The heap has no room. Raise the process's memory limit."; // hashing changes nothing, so the machine can go on
        }
        catch (Exception error) when (SnapshotReadBack.IsOfTheState(error))
        {
            Flaw = error.Message;
        }
    }

    /// <inheritdoc/>
    public override void Abandon(string why)
    {
        // The replica ends the calls that wait for the hash.
    }
}
