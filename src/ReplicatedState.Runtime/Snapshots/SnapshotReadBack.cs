using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Memory;

namespace ReplicatedState.Runtime.Snapshots;

/// <summary>
/// Reads a captured state into a second machine, as the next start would, and compares its hash with the first one's. This finds a
/// constructor that rejects or changes a value while the log is still there.
/// </summary>
internal static class SnapshotReadBack
{
    /// <summary>Why the captured state couldn't be restored; null if it could.</summary>
    /// <param name="machines">Makes machines of the group.</param>
    /// <param name="captured">What would be written to the file.</param>
    /// <param name="hash">The hash of the state at the moment when it was captured.</param>
    /// <param name="heap">Ends the attempt before it fills the heap.</param>
    public static SnapshotFlaw? FindFlaw(MachineSource machines, in ReadOnlySequence<byte> captured, UInt128 hash, HeapGuard? heap)
    {
        // The application's constructors run on this thread, and may depend on its culture.
        using InvariantCultureScope culture = InvariantCultureScope.Enter();
        try
        {
            GroupMachine copy = machines.New(heap);
            copy.ReadSnapshot(captured);
            return copy.ComputeStateHash() == hash ? null : new(DescribeDifference(machines.Manifest, copy, captured));
        }
        catch (Exception error) when (HeapGuard.Explains(error))
        {
            return SnapshotFlaw.LackOfMemory;
        }
        catch (Exception error) when (IsOfTheState(error))
        {
            return new(error.Message);
        }
    }

    /// <summary>
    /// True for exceptions of the application's types while they are written, read or hashed; false for failures of the process.
    /// </summary>
    public static bool IsOfTheState(Exception error) => error is not (OutOfMemoryException or InvariantViolationException);

    private static string DescribeDifference(StateMachineManifest manifest, GroupMachine copy, in ReadOnlySequence<byte> captured)
    {
        using var again = new SnapshotBuffer(copy.Heap);
        copy.WriteSnapshot(again);
        List<string> members = StateMembers.Differing(manifest, captured, again.AsSequence());
        string which = members.Count == 0
            ? "the state comes"
            : $"{string.Join(", ", members.Select(static member => $"'{member}'"))} {(members.Count == 1 ? "comes" : "come")}";
        return $"{which} back with another value than it was written with. "
            + "A constructor, a setter or a comparer makes something else of the values that it is given.";
    }
}
