namespace ReplicatedState.Runtime.Wire;

/// <summary>What a frame holds. The numbers are on the wire.</summary>
internal enum FrameKind : byte
{
    /// <summary>Messages of the consensus cores, of any number of groups.</summary>
    Messages = 1,

    /// <summary>The greeting that opens a stream.</summary>
    Hello = 2,

    /// <summary>The answer to a greeting.</summary>
    Welcome = 3,

    /// <summary>A cluster's first entries, for a node that belongs to none yet.</summary>
    Formation = 4,

    /// <summary>A message of a snapshot transfer, in either direction.</summary>
    Snapshot = 5,

    /// <summary>A member's report to its leader.</summary>
    Report = 6,

    /// <summary>An operator's request on its way to the leader, or its answer.</summary>
    Administration = 7,

    /// <summary>A leader's verdict on a member's state machine.</summary>
    Verdict = 8,

    /// <summary>One heartbeat for all idle groups. Only for a node whose greeting announces that it reads them.</summary>
    NodeHeartbeat = 9,
}
