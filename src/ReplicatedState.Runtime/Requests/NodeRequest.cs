using System.Diagnostics;
using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Requests;

/// <summary>A client's call on its way through the node. Adapters derive from it, and may reuse it after <see cref="Complete"/>.</summary>
public abstract class NodeRequest
{
    /// <summary>The kind of call.</summary>
    public RequestKind Kind { get; set; }

    /// <summary>The machine instance; null if the node hosts only one.</summary>
    public string? Machine { get; set; }

    /// <summary>Commands: the client session, or 0 for none. CloseSession: the session to close.</summary>
    public ulong Session { get; set; }

    /// <summary>Commands in a session: the command's number, counted from 1.</summary>
    public ulong Sequence { get; set; }

    /// <summary>Commands in a session: every sequence up to this one has been answered, and its reply may be forgotten.</summary>
    public ulong AcknowledgedUpTo { get; set; }

    /// <summary>Commands without a session: a key of up to 64 bytes under which the reply is kept; empty for none.</summary>
    public ReadOnlyMemory<byte> IdempotencyKey { get; set; }

    /// <summary>The caller's name, for <see cref="CommandContext.Caller"/>.</summary>
    public string Caller { get; set; } = "anonymous";

    /// <summary>The caller's trace context, as in the W3C header <c>traceparent</c>; null for none. It never enters the log.</summary>
    public string? TraceParent { get; set; }

    /// <summary>Queries: how recent the state has to be. Calls with a <see cref="Session"/>: its token may name their group.</summary>
    public ReadConsistency Consistency { get; set; }

    /// <summary>Queries: whether the result is a sequence that is returned in pages.</summary>
    public bool InPages { get; set; }

    /// <summary>Page: the result, as identified by <see cref="NodeReply.Cursor"/>.</summary>
    public ulong Cursor { get; set; }

    /// <summary>Page: the number of the page, from 1 on; 0 to discard the result. A retry repeats the number.</summary>
    public uint Page { get; set; }

    /// <summary>
    /// The encoded command or query, a flat array <c>[id, argument…]</c>. The request holds a reference, which the node releases
    /// before the call completes.
    /// </summary>
    public Payload Payload { get; set; }

    /// <summary>Commands: the machine version that has to be in effect, as the node found it when it admitted the call.</summary>
    internal int Since { get; set; }

    /// <summary>The id of a command that the node has checked.</summary>
    internal uint CommandId { get; set; }

    /// <summary>The limit that counts the payload's bytes, until it is released; null if none does.</summary>
    internal AdmissionLimit? ChargedTo { get; set; }

    /// <summary>A waiting watch has no event before this offset, although the machine may have dropped the events up to it since.</summary>
    internal Events.EventOffset WatchedTo { get; set; }

    /// <summary>The largest result that the caller's connection carries, in bytes. Pages are cut to it.</summary>
    internal int ReplySizeMax { get; set; } = int.MaxValue;

    /// <summary>When the node admitted the call, by <see cref="Scheduling.IClock.MonotonicUs"/>.</summary>
    internal long ArrivedUs { get; set; }

    /// <summary>The call's span on this node, until the call ends; null if it isn't traced.</summary>
    internal Activity? Span { get; set; }

    /// <summary>Traced commands: when the entry was committed; null before.</summary>
    internal long? CommittedUs { get; set; }

    /// <summary>
    /// When the caller stops waiting, by <see cref="Scheduling.IClock.MonotonicMs"/>; <see cref="long.MaxValue"/> for never.
    /// </summary>
    public long DeadlineMs { get; set; } = long.MaxValue;

    /// <summary>Commands: for how long after <see cref="DeadlineMs"/> the caller takes the result of one that is in the log.</summary>
    internal int GraceMs { get; set; }

    /// <summary>
    /// Receives the answer. Called exactly once, on a thread of the node; must not block. The reply's memory is valid only during the call.
    /// </summary>
    public abstract void Complete(in NodeReply reply);

    /// <summary>Whether the caller has cancelled the call or has left, so that it needn't run. Any thread.</summary>
    internal virtual bool IsAbandoned => false;

    /// <summary>Whether a command may enter the log although it will probably have a large result. Any thread.</summary>
    internal virtual bool HasRoomForLargeResult => true;

    /// <summary>Whether the read is about this node's own replica, so that the leader can't answer it instead.</summary>
    internal virtual bool IsBoundToReplica => false;

    /// <summary>Whether the call came through <c>advertise_client</c>, so that its client may be unable to choose another node.</summary>
    internal virtual bool IsThroughGateway => false;

    /// <summary>Releases the payload, unless that was done before.</summary>
    internal void ReleasePayload()
    {
        ChargedTo?.Refund(this);
        ChargedTo = null;
        Payload.Release();
        Payload = default;
    }
}
