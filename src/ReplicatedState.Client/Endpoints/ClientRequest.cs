using ReplicatedState.Client.Sessions;

namespace ReplicatedState.Client;

/// <summary>One attempt of a call, as an <see cref="IClientEndpoint"/> sends it.</summary>
public readonly struct ClientRequest
{
    /// <summary>The kind of the call.</summary>
    public required ClientCallKind Kind { get; init; }

    /// <summary>The name of the machine instance; null if the cluster hosts only one.</summary>
    public string? Machine { get; init; }

    /// <summary>Command: the session, or 0 for none. CloseSession: the session to close.</summary>
    public ulong Session { get; init; }

    /// <summary>Commands in a session: the sequence number, from 1. A retry repeats it.</summary>
    public ulong Sequence { get; init; }

    /// <summary>
    /// Commands in a session: the client has the replies to all sequence numbers up to this one, or will never send them again.
    /// </summary>
    public ulong AcknowledgedUpTo { get; init; }

    /// <summary>
    /// Commands without a session: the idempotency key, up to 64 bytes; empty for none. The group keeps the reply under it.
    /// </summary>
    public ReadOnlyMemory<byte> IdempotencyKey { get; init; }

    /// <summary>Queries: the consistency. Calls with a <see cref="Session"/>: its token names the session's group.</summary>
    public ReadConsistency Consistency { get; init; }

    /// <summary>Queries: whether the result is a sequence to be returned in pages.</summary>
    public bool InPages { get; init; }

    /// <summary>Page: the result, identified by the <see cref="EndpointReply.Cursor"/> of the previous reply.</summary>
    public ulong Cursor { get; init; }

    /// <summary>Page: the number of the page, from 1, and at most one above the last page received; 0 releases the result.</summary>
    public uint Page { get; init; }

    /// <summary>Commands: the caller on whose behalf a node passes the command on; null for the client itself.</summary>
    public string? Caller { get; init; }

    /// <summary>Commands and queries: the caller's trace context, as in the W3C header <c>traceparent</c>; null for none.</summary>
    public string? TraceParent { get; init; }

    /// <summary>
    /// The encoded command or query. The endpoint reads it before <see cref="IClientEndpoint.SendAsync"/> returns, and not afterwards.
    /// </summary>
    public ReadOnlyMemory<byte> Payload { get; init; }

    /// <summary>
    /// The maximum duration of this attempt. After it, the endpoint ends the attempt as <see cref="Delivery.Lost"/>, or as
    /// <see cref="Delivery.NotSent"/> if it never sends it. Zero or negative for no limit.
    /// </summary>
    public TimeSpan Timeout { get; init; }

    /// <summary>How long the attempt may last behind earlier results or a slow reply; zero for only <see cref="Timeout"/>.</summary>
    internal TimeSpan TimeoutInQueue { get; init; }

    /// <summary>Commands: for how long after <see cref="Timeout"/> the leader still answers one that is in its log.</summary>
    internal int GraceMs { get; init; }

    /// <summary>Commands: takes a result that arrives after the attempt has timed out, within <see cref="TimeoutInQueue"/>.</summary>
    internal LateResult? Late { get; init; }

    /// <summary>Queries: whether an earlier attempt was lost after a silence, which the query itself may have caused.</summary>
    internal bool MayBeSlow { get; init; }

    /// <summary>The client's side of <see cref="Session"/>, which may be abandoned before the attempt has a stream.</summary>
    internal ClientSession? Owner { get; init; }

    /// <summary>Paged and forwarded calls: when this is cancelled, the node needn't run them. They still end with a reply.</summary>
    internal CancellationToken Withdrawal { get; init; }

    /// <summary>Forwarded calls: the largest result or page that the call's client accepts, in bytes; 0 for no further limit.</summary>
    internal uint ResultSizeMax { get; init; }
}
