using ReplicatedState.Consensus;
using static ReplicatedState.Testing.CoreLevel.Violations;

namespace ReplicatedState.Testing.CoreLevel;

/// <summary>The invariants of elections and of what a leader knows of its followers, for <see cref="CoreInvariants"/>.</summary>
internal sealed class LeaderInvariants(CommitLedger ledger, CoreNode[] nodes)
{
    /// <summary>The match index that each leader last had for each member, with its term.</summary>
    private readonly (ulong Term, ulong Match)[,] _matches = new (ulong, ulong)[nodes.Length, nodes.Length];

    /// <summary>I1, I3, and the part of I9 that concerns elections.</summary>
    public void Elected(CoreNode node, in CoreStatus status)
    {
        ulong term = status.HardState.Term;
        Holds(ledger.Lead(term, node.Id), "I1", node, $"leads term {term}, which another node leads or led");
        Holds(
            MembershipInvariants.MayCampaign(node, status),
            "I9", node, $"leads term {term}, though it is no voter of {status.Configuration}");
        Holds(
            Majorities.Have(status.Configuration, voter => HasVoted(voter, node.Id, term)),
            "I9", node, $"leads term {term} without the stored votes of a quorum of {status.Configuration}");

        // The leader needs only what was committed in earlier terms. A late winner of an old term may lack what newer terms committed.
        ulong index = ledger.LastCommitted;
        while (index > 0 && ledger.CommitTermAt(index) >= term)
            index--;
        if (index > node.Log.Base.Index)
            Holds(
                index <= node.Log.LastIndex && node.Log.TermAt(index) == ledger.TermAt(index),
                "I3", node, $"leads term {term} without the committed entry {ledger.TermAt(index)}/{index}");
    }

    /// <summary>I14 and I19.</summary>
    public void Leads(CoreNode node, in CoreStatus status)
    {
        foreach (CoreNode other in nodes)
        {
            ref (ulong Term, ulong Match) believed = ref _matches[node.Number, other.Number];
            if (node.Core!.ProgressOf(other.Id) is not { } progress)
            {
                believed = default;
                continue;
            }

            if (believed.Term == status.HardState.Term)
                Holds(
                    progress.Match >= believed.Match,
                    "I14",
                    node,
                    $"lowers the match index of {other.Id} to {progress.Match}, after it was {believed.Match}");
            believed = (status.HardState.Term, progress.Match);
            Holds(
                progress.InflightMessages <= node.Config.InflightMessagesMax,
                "I14",
                node,
                $"has {progress.InflightMessages} unacknowledged Appends to {other.Id}");
            if (other.DurableHardState.Term > status.HardState.Term || progress.Match < node.Log.Base.Index || progress.HasLostEntries)
                continue;
            var match = new LogPosition(progress.Match, node.Log.TermAt(progress.Match));
            Holds(
                other.Durable.Covers(match),
                "I14",
                node,
                $"counts {match} as stored at {other.Id}, whose disk ends at {other.Durable.Last}");
        }

        if (status.HardState.Commit == status.Last.Index)
            Holds(
                status.UncommittedBytes == 0,
                "I19",
                node,
                $"counts {status.UncommittedBytes} uncommitted bytes when everything is committed");
    }

    private bool HasVoted(RaftId voter, RaftId candidate, ulong term)
    {
        HardState stored = nodes[(int)voter.Value - 1].DurableHardState;
        return stored.Term > term || (stored.Term == term && stored.Vote == candidate);
    }
}
