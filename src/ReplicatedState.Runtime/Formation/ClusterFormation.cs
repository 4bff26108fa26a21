using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Persistence;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Formation;

/// <summary>Forms a cluster from nodes with empty data directories, once. Owned by the supervisor.</summary>
/// <remarks>
/// A node without a cluster asks every configured peer. It continues only when all of them answer that they have none either and are
/// configured with the same members. Then the node with the lowest name draws the cluster's GUID, writes the first entries and offers them.
/// If any peer belongs to a cluster, the others wait to be added to it, whatever their configuration says: two halves of a set of peers
/// must never form two clusters. The entries are durable before the identity names the cluster, so a node that knows its cluster also has
/// its log. A crash between the two leaves an empty node, which is offered the cluster again.
/// </remarks>
internal sealed class ClusterFormation(
    NodeContext node,
    ClusterView view,
    DataDirectory directory,
    ILogStore store,
    StoredGroups stored,
    StorageWorker storage,
    PeerRegistry peers,
    PeerSender sender,
    Handshake handshake,
    FounderChoice founders,
    SupervisorQueue supervisor,
    ShardSet shards,
    IEntropy entropy)
{
    private const int OfferIntervalMs = 500;
    private const int ReportIntervalMs = 10_000;
    private const int OffersMax = 64;
    private readonly Mailbox<FormationOffer> _offers = new(OffersMax);
    private bool _underWay;
    private long _nextOfferMs;
    private long _nextReportMs = ReportIntervalMs;

    /// <summary>The description of the system group, which every node knows from the start.</summary>
    public static ClusterGroup SystemGroup { get; } =
        new(GroupId.System, SystemMachine.MachineName, SystemMachine.MachineName, GroupGenesis.System, 0, Configuration.Empty);

    /// <summary>
    /// Refuses a node that lost one of the two: a log that holds more than the first entries of a cluster, without an identity that names
    /// it, or an identity with a cluster, without its log. Either would vote and acknowledge as if it had promised nothing.
    /// </summary>
    /// <exception cref="StorageFailedException">Log and identity don't belong together.</exception>
    public static void RefuseForgottenCluster(DataDirectory directory, ILogStore store, NodeIdentity identity)
    {
        if (identity.ClusterGuid is { } cluster)
        {
            if (identity.AwaitsLog || store.Load(GroupId.System).LastIndex > 0)
                return;
            throw MissingLog.Refusal(directory, cluster, "Put the log back in place of the empty one, and don't mix their files.");
        }

        foreach (GroupId group in store.Groups)
        {
            StoredGroup stored = store.Load(group);
            if (group != GroupId.System
                || stored.LastIndex > Founding.EntriesMax
                || stored.HardState.Term > Founding.Term
                || !stored.HardState.Vote.IsNone
                || stored.Base.Index > 0)
            {
                throw new StorageFailedException(
                    $"The data directory {directory.Path} holds the log of a cluster (group {group} up to entry {stored.LastIndex}, "
                    + $"term {stored.HardState.Term}), but its node.json names none. Put the node's own node.json back. "
                    + Advice.ReplaceNode);
            }
        }
    }

    /// <summary>What a node without a cluster waits for, as a message; null if it is in one.</summary>
    public string? WaitReason { get; private set; }

    /// <summary>Forms the cluster when its conditions are met, and offers it to members that don't know it yet.</summary>
    public void Look(long nowMs)
    {
        if (node.Identity.ClusterGuid is not { } own)
        {
            TryForm(nowMs);
            return;
        }

        WaitReason = null;
        if (node.Identity.AwaitsLog && view.State.ClusterId == own)
            SetIdentity(node.Identity with { AwaitsLog = false });
        if (view.State.ClusterId is { } recorded && recorded != own)
            node.Fail(
                $"The data directory {directory.Path} holds the log of the cluster {recorded}, and its node.json names the cluster {own}: "
                + (node.Identity.AwaitsLog
                    ? $"this node began to form the first one, and was then added to the second. {Advice.ReplaceNode}"
                    : "the file came from another node, perhaps with a deployment, or raft/ is another node's volume. "
                        + "Put this node's own node.json back, from a backup or the deployment before, or mount its own volume."),
                null);
        else if (nowMs >= _nextOfferMs)
            OfferToEmptyMembers(nowMs);
    }

    /// <summary>Takes another node's offer of its cluster. Any thread.</summary>
    public void OnOffer(FormationOffer offer)
    {
        if (_offers.TryPost(offer))
            supervisor.Wake();
    }

    /// <summary>Handles the offers that have arrived; false if there were none.</summary>
    public bool HandleOffers()
    {
        ReadOnlySpan<FormationOffer> offers = _offers.Drain();
        foreach (ref readonly FormationOffer offer in offers)
        {
            // Two followers exchange no other frames, so the sender would go on offering. Earlier releases may not know this answer.
            if (node.Identity.ClusterGuid is not null && peers.Find(offer.From) is { Greeting.ReadsNodeHeartbeats: true } peer)
                handshake.GreetAgain(peer);
            else
                Accept(offer);
        }

        return !offers.IsEmpty;
    }

    /// <summary>Accepts an offer if this node has no cluster and is named in the offered one.</summary>
    private void Accept(FormationOffer offer)
    {
        if (_underWay || node.Identity.ClusterGuid is not null)
            return;
        if (offer.Entries.Length > 0)
        {
            Configuration first;
            try
            {
                first = ConfigurationCodec.Decode(offer.Entries[0].Payload.Span);
            }
            catch (FormatException malformed)
            {
                node.Log.Refused($"Node {offer.From} offers a cluster whose configuration can't be read: {malformed.Message}");
                return;
            }

            if (offer.Entries[0].Kind != EntryKind.Config || !first.IsVoter(node.Identity.RaftId))
            {
                node.Log.Refused($"Node {offer.From} offers a cluster that this node ({node.Identity.RaftId}) isn't a voter of.");
                return;
            }
        }

        node.Log.Formation($"Taking part in the cluster {offer.Cluster}, as offered by node {offer.From}");
        Begin(offer.Cluster, offer.Epoch, offer.Entries);
    }

    private void TryForm(long nowMs)
    {
        if (_underWay)
            return;
        List<Greeting> nodes = [];
        string? reason = founders.Look(nowMs) ?? WhyNot(out nodes);
        WaitReason = reason is null ? null : $"No cluster yet: {reason}";
        if (reason is not null)
        {
            if (nowMs >= _nextReportMs)
            {
                _nextReportMs = nowMs + ReportIntervalMs;
                node.Log.Formation(WaitReason!);
            }

            return;
        }

        Guid cluster = entropy.DrawGuid();
        node.Log.Formation($"Forming the cluster {cluster} of {string.Join(", ", nodes.Select(static member => member.Name))}");
        Begin(cluster, 0, Founding.FirstEntries(cluster, node.Options.ClusterLabel, nodes));
    }

    private string? WhyNot(out List<Greeting> nodes)
    {
        nodes = [handshake.Own()];
        IReadOnlyList<string> names = handshake.PeerNames;
        if (names.Count == 0)
            return null;
        if (!names.Contains(node.Options.Name))
            return $"'{node.Options.Name}' is not among the configured peers, so it waits to be added to their cluster "
                + "(IClusterAdmin.AddMemberAsync).";
        foreach (Peer peer in peers.All)
        {
            if (peer.Greeting is not { } greeting)
                return peer.Trouble is { } trouble
                    ? $"waiting for '{peer.Name}' at {peer.Address}: {trouble}"
                    : $"waiting for '{peer.Name}' at {peer.Address}.";
            if (greeting.Cluster is { } formed)
                return $"'{peer.Name}' belongs to the cluster {formed}; waiting to be taken in. "
                    + $"A founder only has to wait. If '{node.Options.Name}' is a further node, add it: POST /consensus/cluster/nodes "
                    + $"(IClusterAdmin.AddMemberAsync(\"{node.Options.Name}\")).";
            if (!greeting.PeerNames.SequenceEqual(names))
                return $"'{peer.Name}' is configured with the peers {string.Join(", ", greeting.PeerNames)}, "
                    + $"this node with {string.Join(", ", names)}.";
            if (nodes.Exists(known => known.Node == greeting.Node))
                return $"'{peer.Name}' has the RaftId of another node.";
            nodes.Add(greeting);
        }

        if (nodes.Count != names.Count)
            return "not all configured peers are dialled yet.";
        if (founders.WhoHasMetMember(nodes, names) is { } met)
            return met;
        return string.Equals(names[0], node.Options.Name, StringComparison.Ordinal)
            ? null
            : $"'{names[0]}' has the lowest name and forms the cluster.";
    }

    private void Begin(Guid cluster, uint epoch, Entry[] entries)
    {
        _underWay = true;
        if (entries.Length == 0)
        {
            Finish(cluster, epoch, awaitsLog: true);
            return;
        }

        var hardState = new HardState(Founding.Term, RaftId.None, (ulong)entries.Length);
        ulong? replaceFrom = stored[GroupId.System].LastIndex > 0 ? 1 : null;
        stored[GroupId.System] = new StoredGroup(hardState, default, (ulong)entries.Length, SnapshotMeta.None);
        storage.Post(new StorageMail
        {
            Kind = StorageMailKind.Bootstrap,
            Group = GroupId.System,
            Operation = Persist.OfFirstEntries(hardState, entries, replaceFrom),
            Durable = () => supervisor.Post(() => Finish(cluster, epoch, awaitsLog: false)),
        });
        storage.Wake();
    }

    private void Finish(Guid cluster, uint epoch, bool awaitsLog)
    {
        SetIdentity(node.Identity with { ClusterGuid = cluster, Epoch = epoch, AwaitsLog = awaitsLog });
        shards.Of(GroupId.System).Post(ShardMail.StartGroup(SystemGroup));
    }

    private void SetIdentity(NodeIdentity identity)
    {
        supervisor.WaitForDisk(() => directory.WriteIdentity(identity));
        node.Identity = identity;
    }

    private void OfferToEmptyMembers(long nowMs)
    {
        foreach (Peer peer in peers.All)
        {
            if (peer.Greeting is { Cluster: null } && view.MemberOf(peer.Id) is not null)
            {
                _nextOfferMs = nowMs + OfferIntervalMs;
                Offer(peer);
            }
        }
    }

    private void Offer(Peer peer)
    {
        FrameBuffer frame = FrameHeader.RentFrame();
        FormationOffer.Write(frame, FirstEntriesFor(peer.Id));
        sender.TrySend(peer, Lane.Control, FrameKind.Formation, frame);
    }

    /// <summary>
    /// The entries of <see cref="Founding"/> for a founder, as long as the log begins with them. None for a member that joined later,
    /// because it gets everything from the leader.
    /// </summary>
    private ReadOnlySpan<Entry> FirstEntriesFor(RaftId member)
    {
        var entries = new Entry[Founding.EntriesMax];
        try
        {
            int read = 0;
            supervisor.WaitForDisk(() => read = store.Read(GroupId.System, 1, entries, long.MaxValue));
            int first = entries.Take(read).Count(static entry => entry.Term == Founding.Term);
            return first > 0 && ConfigurationCodec.Decode(entries[0].Payload.Span).IsVoter(member) ? entries.AsSpan(0, first) : [];
        }
        catch (LogReadException)
        {
            // Compacted: the leader will send a snapshot.
            return [];
        }
    }
}
