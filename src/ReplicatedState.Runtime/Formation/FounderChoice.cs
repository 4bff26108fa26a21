using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Formation;

/// <summary>Chooses the founders of a cluster from discovery, for a node without configured peers. Owned by the supervisor.</summary>
/// <remarks>
/// The choice takes the place of the configured peers, so <see cref="ClusterFormation"/> still needs the same one from every founder. A
/// node chooses once in a run, as it votes once in a term: if c agreed first to {a, b, c} and then to {c, d, e}, each set would have a
/// majority without c.
/// </remarks>
internal sealed class FounderChoice(NodeContext node, AddressBook book, PeerSearch search, PeerRegistry peers, Handshake handshake)
{
    /// <summary>Longer than the pause between two dials, so that a cluster that misses this node reaches it first.</summary>
    private const int SettleMs = 3000;

    private string[] _candidates = [];
    private long _sinceMs;

    /// <summary>Chooses the founders when it is safe. Returns why the node can't form a cluster with them; null if it can.</summary>
    public string? Look(long nowMs)
    {
        if (!node.Options.UsesDiscovery || node.Options.Peers.Count > 0)
            return null;
        string[] names = [];
        if ((WhyJoin() ?? WhyIncomplete(out names)) is { } reason)
        {
            _candidates = [];
            return reason;
        }

        if (handshake.PeerNames.Count > 0)
            return handshake.PeerNames.SequenceEqual(names)
                ? null
                : $"this node agreed to form a cluster of {string.Join(", ", handshake.PeerNames)}, and discovery has changed to "
                    + $"{string.Join(", ", names)}. If the first cluster never formed, restart this node.";
        if (!_candidates.SequenceEqual(names))
            (_candidates, _sinceMs) = (names, nowMs);
        if (nowMs - _sinceMs < SettleMs)
            return $"discovery found {string.Join(", ", names)}; waiting until that has held for {SettleMs / 1000} s.";
        handshake.PeerNames = names;
        return null;
    }

    /// <summary>A greeting names the members of a cluster that its node has met. The founders themselves have just answered.</summary>
    public string? WhoHasMetMember(IEnumerable<Greeting> founders, IReadOnlyList<string> names)
    {
        // An open stream keeps its first greeting, while probes get the current one.
        IEnumerable<Greeting> current = search.Probes.Select(static probe => probe.Answer).OfType<Greeting>()
            .Where(answer => answer.ClusterLabel == node.Options.ClusterLabel && names.Contains(answer.Name));
        foreach (Greeting founder in founders.Concat(current))
        {
            if (founder.Others.FirstOrDefault(place => !names.Contains(place.Name)) is { Name: { } member })
                return $"'{founder.Name}' has met '{member}', which belongs to a cluster with this cluster_id. Recover that cluster; "
                    + $"or, if it is gone for good, restart '{founder.Name}'.";
        }

        return null;
    }

    private string? WhyJoin()
    {
        if (book.MetMember is not { } member)
            return null;
        return peers.Find(member.Node)?.Refusal
            ?? $"'{member.Name}' belongs to the cluster {member.Cluster}; waiting to be taken in. "
            + $"A founder only has to wait. If '{node.Options.Name}' is a further node, add it: POST /consensus/cluster/nodes. "
            + "If that cluster is gone for good, restart this node.";
    }

    private string? WhyIncomplete(out string[] names)
    {
        var nodes = new List<Greeting>();
        var listed = new List<string>();
        bool isAnySilent = false;
        foreach (AddressProbe probe in search.Probes)
        {
            Greeting? answer = probe.Answer;
            bool counts = answer?.ClusterLabel == node.Options.ClusterLabel;
            isAnySilent |= answer is null;
            listed.Add(answer is null ? $"{probe.Address} ({probe.Trouble})"
                : counts ? $"'{answer.Name}' at {probe.Address}"
                : $"{probe.Address} (ignored: its cluster_id is '{answer.ClusterLabel}')");
            if (counts)
                nodes.Add(answer!);
        }

        // A node may be listed at several addresses.
        names = [.. nodes.DistinctBy(static other => other.Node).Select(static other => other.Name).Order(StringComparer.Ordinal)];
        if (book.Trouble is { } trouble)
            return $"{trouble}.";
        string found = $"discovery found {(listed.Count == 0 ? "no address" : string.Join(", ", listed))}{book.Remark}";
        int expected = node.Options.ExpectedNodes;
        if (expected == 0)
            return $"{found}; waiting for a cluster to join. To form a new one, set discovery.expected_nodes. "
                + "If it is set, 'bootstrap: never' overrides it: use 'auto' until the cluster exists.";
        if (names.Distinct().Count() < names.Length)
            return $"{found}; two nodes have the same node_id.";
        if (names.Length > expected)
            return $"{found}; that is more than {expected} nodes (discovery.expected_nodes). Stop the others until the cluster has formed.";
        if (names.Length < expected)
            return $"{found}; waiting for {expected - names.Length} more of {expected} nodes (discovery.expected_nodes).";
        if (isAnySilent)
            return $"{found}; waiting until every address answers or leaves the list, because a silent node may hold a cluster.";
        return nodes.Exists(other => other.Node == node.Identity.RaftId) ? null : $"{found}; waiting until it lists this node.";
    }
}
