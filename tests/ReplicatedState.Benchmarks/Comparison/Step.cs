namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>One row of the table: clients that each make their next call when the last one is answered.</summary>
internal sealed record Step(Protocol Protocol, Operation Operation, int Clients)
{
    public static IEnumerable<Step> All =>
    [
        .. Of(Protocol.Streamed, Operation.Writes, 1, 16, 64, 256, 1000),
        .. Of(Protocol.Unary, Operation.Writes, 256, 1000),
        .. Of(Protocol.Own, Operation.Writes, 16, 256, 1000),
        .. Of(Protocol.Streamed, Operation.Linearizable, 16, 256),
        .. Of(Protocol.Unary, Operation.Linearizable, 16, 256),
        .. Of(Protocol.Own, Operation.Linearizable, 16, 256),
        .. Of(Protocol.Own, Operation.Leased, 16, 256),
        .. Of(Protocol.Unary, Operation.Local, 16, 256),
    ];

    public override string ToString() => $"{Operation}, {Protocol}, {Clients}".ToLowerInvariant();

    private static IEnumerable<Step> Of(Protocol protocol, Operation operation, params int[] clients) =>
        clients.Select(count => new Step(protocol, operation, count));
}

/// <summary>One gRPC call each, one message each on a gRPC stream, or the system's own client.</summary>
internal enum Protocol
{
    Unary,
    Streamed,
    Own,
}

/// <summary>Writes, or reads of a consistency.</summary>
internal enum Operation
{
    Writes = 0,
    Linearizable = 1,
    Leased = 2,
    Local = 3,
}
