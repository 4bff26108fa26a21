namespace ReplicatedState.Runtime.Groups;

/// <summary>What a leader waits for. Calls that can't end before it are taken together afterwards.</summary>
[Flags]
internal enum Awaited
{
    Nothing = 0,

    /// <summary>The sync of its last entries.</summary>
    Disk = 1,

    /// <summary>The answers to a round of heartbeats.</summary>
    ReadRound = 2,
}
