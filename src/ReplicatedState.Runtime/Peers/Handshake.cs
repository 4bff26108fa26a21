using System.Collections.Concurrent;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Encodings;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Peers;

/// <summary>
/// Provides this node's greeting for new streams, and decides whether this node accepts the node at the other end. Any thread.
/// </summary>
internal sealed class Handshake(
    NodeContext node, ClusterView view, MachineCatalog machines, PeerRegistry peers, AddressBook book, EncodingFile encodings)
{
    /// <summary>How every release begins its refusal of a removed node.</summary>
    public const string Removed = "Removed:";

    /// <summary>How every release begins its refusal of a wiped node.</summary>
    public const string Wiped = "WipedNode:";

    private volatile string[] _peerNames = [.. node.Options.Peers.Select(static peer => peer.Name).Order(StringComparer.Ordinal)];

    /// <summary>Nodes that came with the id of a connected member; true once <see cref="CopySearch"/> has found it alive.</summary>
    public ConcurrentDictionary<(RaftId Node, string Address), bool> Copies { get; } = [];

    /// <summary>The log of refusals between this node and others.</summary>
    public RefusalLog Refusals { get; } = new(node.Log);

    /// <summary>What this node keeps of the greetings of others.</summary>
    public HeardGreetings Heard { get; } = new(node, view);

    /// <summary>The encodings with which the machines last ran here.</summary>
    public EncodingFile Encodings => encodings;

    /// <summary>The founders, configured or chosen from discovery, sorted. A cluster forms only if all name the same ones.</summary>
    public IReadOnlyList<string> PeerNames { get => _peerNames; set => _peerNames = [.. value]; }

    /// <summary>Whether this node was the only voter of a recovered cluster when it started.</summary>
    public bool StartedAsSurvivor { get; init; }

    /// <summary>Whether such a node has yet to apply its recovery. Until then its records don't show whom that has removed.</summary>
    public bool IsRecovering => StartedAsSurvivor && view.State.Epoch < node.Identity.Epoch;

    /// <summary>This node's current greeting.</summary>
    public Greeting Own(string? refusal = null)
    {
        NodeIdentity identity = node.Identity;
        List<NodePlace> others = Heard.Places();

        // The other founders must know of a member that has only probed this node, or they would form a second cluster.
        if (identity.ClusterGuid is null && node.Options.UsesDiscovery && book.MetMember is { } met
            && !others.Exists(place => place.Node == met.Node))
            others.Add(new NodePlace(met.Node, met.Name, met.PeerAddress));
        return new Greeting(
            identity.ClusterGuid,
            identity.Epoch,
            identity.RaftId,
            node.Options.ClusterLabel,
            node.Options.Name,
            node.Options.PeerAddress,
            node.Options.HttpAddress,
            FrameHeader.VersionMin,
            (byte)node.Options.KnownBehaviorLevel,
            _peerNames,
            [.. machines.Definitions.Select(machine => Describe(machine.Manifest))],
            refusal)
        {
            MessageBytesMax = node.Options.Transport.MaxMessageSize,
            Others = others,
            ClientAddress = node.Options.ClientAddress,
            Labels = Member.NoLabels.SetItems(node.Options.Labels),

            // Simulations lower the level to stand for a release without node heartbeats.
            ReadsNodeHeartbeats = node.Options.KnownBehaviorLevel > BehaviorLevels.Oldest,
        };
    }

    /// <summary>Sends the current greeting on a stream that is open already.</summary>
    public void GreetAgain(Peer peer)
    {
        FrameBuffer frame = FrameBuffer.Rent();
        Own().Write(FrameKind.Hello, frame, peer.Id);
        peer.TrySend(Lane.Control, frame);
    }

    /// <summary>The greeting's description of one of this node's machines.</summary>
    public MachineVersion Describe(StateMachineManifest manifest) => new(manifest.Name, manifest.Version, manifest.SchemaHash)
    {
        EncodingHash = manifest.EncodingHash,
        IsEstablished = manifest.EncodingHash != 0 && encodings.IsKnown(manifest),
        Shapes = manifest.Shapes,
    };

    /// <summary>Why this node refuses the other one; null if it accepts it.</summary>
    /// <param name="other">The other node's greeting.</param>
    /// <param name="proof">What the connection proves about the node; null if nothing has to be proved.</param>
    public string? Judge(Greeting other, PeerProof? proof)
    {
        if (proof?.Proves(other.Name) == false)
            return $"WrongIdentity: a node says that it is '{other.Name}', and its {proof.Means} is for {string.Join(", ", proof.Names)}. "
                + "Give every node a certificate with its own node_id among the names.";
        if (proof is not null && view.MemberOf(other.Node) is { } member && member.Name != other.Name)
            return $"WrongIdentity: node '{other.Name}' comes with the RaftId {other.Node} of '{member.Name}'.";
        NodeIdentity identity = node.Identity;
        if (other.Node == identity.RaftId)
            return $"Node '{other.Name}' has the RaftId {other.Node} of this node: this node has taken over another member's address, "
                + "an address of the configuration leads back here, or a data directory was copied.";
        if (!NodeOptions.IsAddress(other.PeerAddress))
            return $"Node '{other.Name}' says that it is reached at '{other.PeerAddress}', which is no address.";
        if (other.ClusterLabel != node.Options.ClusterLabel)
            return $"ClusterMismatch: node '{other.Name}' belongs to the cluster '{other.ClusterLabel}', "
                + $"this node '{node.Options.Name}' to '{node.Options.ClusterLabel}' (cluster_id).";
        if (other.WireMax < FrameHeader.VersionMin || other.WireMin > FrameHeader.VersionMax)
            return $"ClusterMismatch: node '{other.Name}' speaks versions {other.WireMin} to {other.WireMax} of the wire, "
                + $"this node {FrameHeader.VersionMin} to {FrameHeader.VersionMax}. Upgrade one step at a time.";
        if (identity.ClusterGuid is { } own && other.Cluster is { } theirs)
        {
            if (own != theirs)
                return $"ClusterMismatch: node '{other.Name}' belongs to the cluster {theirs}, "
                    + $"this node '{node.Options.Name}' to {own}; both are labelled '{other.ClusterLabel}'.";
            if (identity.Epoch != other.Epoch)
                return $"ClusterMismatch: the cluster was recovered by force; node '{other.Name}' is of epoch {other.Epoch}, this node "
                    + $"'{node.Options.Name}' of epoch {identity.Epoch}. If that recovery was a mistake, stop all nodes of the newer "
                    + "epoch, which loses their commands, and restart the others. Otherwise empty the data directory of the older one, "
                    + "and add it again.";

            // Another survivor may have been recovered too. It has the same epoch and terms, so it would pass for a leader.
            if (IsRecovering)
                return $"Node '{node.Options.Name}' accepts '{other.Name}' only after it has applied its forced recovery.";
        }

        return JudgeName(other) ?? JudgeAddress(other);
    }

    /// <summary>
    /// A member that connects from a new address has moved, or is a copy of its data directory. As long as a node answers at the recorded
    /// address, that node is the member. Another node that was seen at the same time stays marked as a copy: it lacks what the member has
    /// acknowledged since, and would take the member's place while the member restarts.
    /// </summary>
    private string? JudgeAddress(Greeting other)
    {
        if (view.MemberOf(other.Node) is not { } recorded || recorded.PeerAddress == other.PeerAddress)
            return null;
        if (Copies.GetValueOrDefault((other.Node, other.PeerAddress)))
            return $"SecondNode: two nodes have the identity of '{recorded.Name}' ({other.Node}): one answers at {recorded.PeerAddress}, "
                + $"where this node's records have it, and one says that it is at {other.PeerAddress}. The data directory was copied. "
                + "If the leader lists the member at the second address (rsctl member list), this node has missed its move: stop the "
                + "first one, and restart this node. Otherwise stop the second one, empty its data directory, and add it under a name of "
                + "its own. If the first one is gone for good, readmit the emptied one: "
                + $"POST /consensus/cluster/nodes/{Uri.EscapeDataString(other.Name)}/readmit on another node.";

        Peer? there = peers.At(recorded.Name, recorded.PeerAddress);
        if (there?.IsSilent(node.Clock.MonotonicMs) == true)
            return null;
        if (there?.Greeting is not { } member)
            Heard.RememberMove(other);
        else if (member.Node != other.Node || member.PeerAddress == other.PeerAddress)
            return null;
        else
            Copies.TryAdd((other.Node, other.PeerAddress), false);
        return $"Node '{recorded.Name}' comes from {other.PeerAddress}, and was at {recorded.PeerAddress}. "
            + "It is accepted when nothing has answered at the old address for 2 s. "
            + "If that host was lost, its connections first have to reach transport.keep_alive_timeout.";
    }

    /// <summary>
    /// A known name with a new id and without a cluster means that the data directory was wiped. The node has lost what it promised, so it
    /// must not count as the member that it was. If it has this cluster's identity, it was readmitted, and this node's records don't show
    /// that yet.
    /// </summary>
    private string? JudgeName(Greeting other)
    {
        if (view.State.Removed.Contains(other.Node))
            return $"{Removed} node '{other.Name}' with the RaftId {other.Node} was removed from the cluster. "
                + "Empty its data directory and add it as a new one.";
        Member? namesake = view.State.MemberNamed(other.Name);
        // As long as this node isn't in its own records, it is still reading them, and they may be out of date.
        if (namesake is not null
            && view.MemberOf(node.Identity.RaftId) is not null
            && namesake.Id != other.Node
            && !view.State.Members.ContainsKey(other.Node)
            && other.Cluster is null)
        {
            Heard.RememberWiped(other);
            return $"{Wiped} node '{other.Name}' is known with the RaftId {namesake.Id}, and comes with {other.Node}: "
                + "its data directory was wiped or replaced. It may have acknowledged what it no longer has. "
                + "If storage.path or node_id isn't the node's own, correct it. Otherwise, "
                + $"readmit it through any other node: POST /consensus/cluster/nodes/{Uri.EscapeDataString(other.Name)}/readmit "
                + $"(IClusterAdmin.ReplaceMemberAsync(\"{other.Name}\")).";
        }

        return null;
    }
}
