using ReplicatedState.Consensus;

namespace ReplicatedState.Testing.CoreLevel;

/// <summary>
/// Checks that any quorum of the running nodes could elect a leader if all others died now. A run ends with all nodes running, so its
/// bound on liveness can't see a group that needs one particular node.
/// </summary>
internal sealed class ElectionInvariants(CommitLedger ledger, CoreNode[] nodes)
{
    /// <summary>Larger clusters have too many sets.</summary>
    private const int NodesMax = 10;

    private readonly (ulong Term, LogPosition Configuration)[] _seen = new (ulong, LogPosition)[nodes.Length];

    /// <summary>Called after every step of a node. Trying all sets of nodes is slow, so it waits for a new term or configuration.</summary>
    public void AfterStep(CoreNode node)
    {
        (ulong, LogPosition) now = (node.Log.Last.Term, node.Configurations.CurrentPosition);
        if (_seen[node.Number] == now)
            return;
        _seen[node.Number] = now;

        // A disk that has lost entries breaks the premises of Raft.
        if (nodes.Length > NodesMax || Array.Exists(nodes, static any => any.OldDisk is not null))
            return;
        CoreNode[] running = Array.FindAll(nodes, static any => any.IsUp);
        if (Array.TrueForAll(running, other => other.Configurations.CurrentPosition == node.Configurations.CurrentPosition))
            return;
        for (int set = 1; set < 1 << running.Length; set++)
        {
            CoreNode[] left = [.. running.Where((_, place) => (set >> place & 1) != 0)];
            if (IsQuorum(left) && !Array.Exists(left, candidate => CanWin(candidate, left)))
                throw new SimulationViolationException(
                    "electable", $"these nodes are a quorum, but none can win an election: {string.Join("; ", left.Select(Describe))}");
        }
    }

    private static bool CanWin(CoreNode candidate, CoreNode[] left) =>
        MembershipInvariants.MayCampaign(candidate, candidate.Core!.Status)
        && Majorities.Have(
            candidate.Configurations.Current,
            voter => Array.Exists(left, node => node.Id == voter && node.Log.Last.IsNotAheadOf(candidate.Log.Last)));

    private static string Describe(CoreNode node) => $"{node} ends at {node.Log.Last} with {node.Configurations.Current}";

    /// <summary>Whether the nodes are a quorum of each configuration that may count: those in logs with all that is committed.</summary>
    private bool IsQuorum(CoreNode[] left)
    {
        CoreNode[] informed = Array.FindAll(left, node => node.Log.LastIndex >= ledger.LastCommitted
            && node.Log.Last.Term >= ledger.TermAt(ledger.LastCommitted));
        return informed.Length > 0
            && Array.TrueForAll(informed, node => node.Configurations.Previous is not { } previous
                || node.Configurations.CurrentPosition.Index <= ledger.LastCommitted || Has(previous))
            && Array.TrueForAll(informed, node => Has(node.Configurations.Current));

        bool Has(Configuration members) => Majorities.Have(members, voter => Array.Exists(left, node => node.Id == voter));
    }
}
