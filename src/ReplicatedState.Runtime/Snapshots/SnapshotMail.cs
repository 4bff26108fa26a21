using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Snapshots;

/// <summary>The kinds of requests to the snapshot worker.</summary>
internal enum SnapshotMailKind : byte
{
    /// <summary>Write a captured state to a file.</summary>
    Save,

    /// <summary>Send the newest snapshot to a follower.</summary>
    Send,

    /// <summary>Delete the files of older snapshots.</summary>
    DeleteOlder,

    /// <summary>A message of a transfer has arrived.</summary>
    Message,

    /// <summary>Write the record of a quarantine.</summary>
    Keep,

    /// <summary>Delete the record of a quarantine.</summary>
    Release,

    /// <summary>End the transfers of a retired group.</summary>
    EndGroup,
}

/// <summary>One request to the snapshot worker.</summary>
internal readonly struct SnapshotMail
{
    public SnapshotMailKind Kind { get; init; }

    /// <summary>Save, Send, Keep, Release: the group's replica.</summary>
    public ISnapshotClient? Client { get; init; }

    /// <summary>Save: the file's header.</summary>
    public SnapshotHeader? Header { get; init; }

    /// <summary>Save: the state.</summary>
    public SnapshotBuffer? Buffer { get; init; }

    /// <summary>Save: the hash that the state must have when it is read back; null if it isn't read back.</summary>
    public UInt128? Hash { get; init; }

    /// <summary>Keep, Release: the record.</summary>
    public QuarantineRecord? Quarantine { get; init; }

    /// <summary>DeleteOlder, EndGroup: the group.</summary>
    public GroupId Group { get; init; }

    /// <summary>DeleteOlder, Send: which snapshot.</summary>
    public LogPosition Position { get; init; }

    /// <summary>Send: the lowest index of a snapshot that would do, if it is being sent already.</summary>
    public ulong AtLeast { get; init; }

    /// <summary>Send: the receiver. Message: the sender.</summary>
    public RaftId Node { get; init; }

    /// <summary>Message: the message itself.</summary>
    public SnapshotMessage Message { get; init; }
}
