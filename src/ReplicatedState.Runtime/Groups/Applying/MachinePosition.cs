using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Groups;

/// <summary>What a machine has applied, with its log time, hash and version at that index.</summary>
internal readonly record struct MachinePosition(
    ulong Applied, long LogTimeMs, UInt128 ApplyHash, EffectiveVersion InEffect, string? HaltReason, HashCheckpoint Spaced)
{
    /// <summary>How many sessions, idempotency keys and timers the machine keeps.</summary>
    public (int Sessions, int Keys, int Timers) Counts { get; private init; }

    /// <summary>The log times at which the next timer is due, and the next session or key expires.</summary>
    public (long TimerMs, long ExpiryMs) Next { get; private init; }

    /// <summary>Reads a machine's position. Only the machine's current owner may call this.</summary>
    public static MachinePosition Of(GroupMachine machine) =>
        new(machine.AppliedIndex, machine.LogTimeMs, machine.ApplyHash, machine.InEffect, machine.HaltReason, machine.Checkpoints.Spaced)
        {
            Counts = (machine.SessionCount, machine.IdempotencyKeyCount, machine.TimerCount),
            Next = (machine.NextTimerMs, machine.NextExpiryMs),
        };
}
