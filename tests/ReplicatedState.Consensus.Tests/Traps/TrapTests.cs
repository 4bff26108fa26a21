using ReplicatedState.Consensus.Tests.Harness;

namespace ReplicatedState.Consensus.Tests.Traps;

/// <summary>
/// Each test plays one schedule in two projects. The core passes it here, and the core with the planted bug of the test's <see
/// cref="TrapAttribute"/> must fail it in ReplicatedState.PlantedBugs. A schedule that both cores pass would detect nothing.
/// </summary>
public abstract partial class TrapTests(ITestOutputHelper output)
{
    /// <summary>Nodes without pre-vote and check-quorum, so that only the messages of the schedule decide.</summary>
    private protected static TestCluster Plain(int nodes = 3) =>
        new(nodes, config => config with { PreVote = false, CheckQuorum = false });

    /// <summary>Nodes as they are by default.</summary>
    private protected static TestCluster Default(int nodes = 3) => new(nodes);

    private protected static RaftId Id(int node) => new((ulong)node);

    private protected static Message VoteRequest(int from, int to, ulong term, LogPosition? log = null) => new()
    {
        Kind = MessageKind.Vote,
        From = Id(from),
        To = Id(to),
        Term = term,
        Log = log ?? new LogPosition(1, 1),
    };

    /// <summary>An Append of entries without content.</summary>
    private protected static Message Append(int from, int to, ulong term, LogPosition after, ulong commit, params LogPosition[] entries) =>
        new()
        {
            Kind = MessageKind.Append,
            From = Id(from),
            To = Id(to),
            Term = term,
            Log = after,
            Commit = commit,
            Entries = entries.Select(e => new Entry(e.Index, e.Term, EntryKind.NoOp, (long)e.Index, Payload.Empty)).ToArray(),
        };

    private protected static bool IsGrant(Message m) => m is { Kind: MessageKind.VoteResponse, Reject: false };

    private protected static bool IsAcknowledgement(Message m) => m is { Kind: MessageKind.AppendResponse, Reject: false };
}
