namespace ReplicatedState.Client;

/// <summary>The outcome of one attempt. The receiver must dispose <see cref="Body"/>.</summary>
public readonly struct EndpointReply
{
    // Every await copies this struct several times. With the texts elsewhere, and index and term in the body, it fits a cache line.
    private readonly ReplyBuffer _body;
    private readonly Texts? _texts;

    /// <summary>Whether the node replied. If it didn't, only <see cref="Message"/> is valid besides this.</summary>
    public Delivery Delivery { get; init; }

    /// <summary>The status of the node's reply.</summary>
    public ReplyStatus Status { get; init; }

    /// <summary>Ok: the encoded result in pooled memory.</summary>
    public ReplyBuffer Body { get => _body; init => _body = value with { Index = Index, Term = Term }; }

    /// <summary>
    /// Commands: the index of the log entry. Queries: the applied index of the state. OpenSession: the id of the session.
    /// </summary>
    public ulong Index { get => _body.Index; init => _body = _body with { Index = value }; }

    /// <summary>Commands: the term of the log entry.</summary>
    public ulong Term { get => _body.Term; init => _body = _body with { Term = value }; }

    /// <summary>Rejected: the machine's code. Failed: the exception's type name.</summary>
    public string? Code
    {
        get => _texts?.Code;
        init => _texts = value == Code ? _texts : AllTexts with { Code = value };
    }

    /// <summary>All statuses except Ok: the error message.</summary>
    public string? Message
    {
        get => _texts?.Message;
        init => _texts = value == Message ? _texts : AllTexts with { Message = value };
    }

    /// <summary>NotLeader: the leader's name, if known.</summary>
    public string? LeaderName
    {
        get => _texts?.LeaderName;
        init => _texts = value == LeaderName ? _texts : AllTexts with { LeaderName = value };
    }

    /// <summary>NotLeader: the leader's address, <c>host:port</c>, if known.</summary>
    public string? LeaderAddress
    {
        get => _texts?.LeaderAddress;
        init => _texts = value == LeaderAddress ? _texts : AllTexts with { LeaderAddress = value };
    }

    /// <summary>The number of the machine's group.</summary>
    public uint Group { get; init; }

    /// <summary>How many forced recoveries the cluster had been through.</summary>
    public uint Epoch { get; init; }

    /// <summary>
    /// Paged queries and pages: identifies the result when requesting the next page from the same node; 0 for the last page.
    /// </summary>
    public ulong Cursor { get; init; }

    private Texts AllTexts => _texts ?? Texts.None;

    /// <summary>Creates the outcome of an attempt that was not sent.</summary>
    public static EndpointReply NotSent(string reason) => new() { Delivery = Delivery.NotSent, Message = reason };

    /// <summary>Creates the outcome of an attempt that was sent but will not be answered.</summary>
    public static EndpointReply Lost(string reason) => new() { Delivery = Delivery.Lost, Message = reason };

    private sealed record Texts(string? Code, string? Message, string? LeaderName, string? LeaderAddress)
    {
        public static Texts None { get; } = new(null, null, null, null);
    }
}
