using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Peers;

/// <summary>The addresses that discovery lists. They are hints: only a greeting says which node is at an address. Any thread.</summary>
internal sealed class AddressBook(NodeContext node)
{
    private volatile string[] _listed = [];
    private volatile string? _trouble = "discovery hasn't answered yet";
    private volatile Greeting? _metMember;
    private volatile Greeting? _metForeigner;

    /// <summary>The provider's last answer, sorted. It outlasts a failure of the provider.</summary>
    public IReadOnlyList<string> Listed => _listed;

    /// <summary>Why <see cref="Listed"/> may be out of date; null if the last look-up succeeded.</summary>
    public string? Trouble => _trouble;

    /// <summary>What was looked up, and what may be missing from the answer, as the rest of a sentence that lists the addresses.</summary>
    public string Remark { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = "";

    /// <summary>The last node that showed this one that a cluster with its label exists; null if none has since the start.</summary>
    public Greeting? MetMember => _metMember;

    /// <summary>The last such node whose cluster is another one than this node's; null if there was none.</summary>
    public Greeting? MetForeigner => _metForeigner;

    /// <summary>Whether the node misses its cluster or a member, so that new addresses are urgent.</summary>
    public bool IsNeeded { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Takes the provider's answer; false if it equals the one before.</summary>
    public bool Replace(IEnumerable<string> addresses)
    {
        string[] before = _listed;
        _listed = [.. addresses.Distinct().Order(StringComparer.Ordinal)];
        _trouble = null;
        return !before.SequenceEqual(_listed);
    }

    /// <summary>Records a failure of the provider.</summary>
    public void Fail(string reason) => _trouble = $"discovery fails: {reason}";

    /// <summary>Notes whether a greeting comes from a formed cluster.</summary>
    public void Meet(Greeting other, PeerProof? proof)
    {
        if (other.Cluster is null || other.ClusterLabel != node.Options.ClusterLabel || proof?.Proves(other.Name) == false)
            return;
        _metMember = other;
        if (node.Identity.ClusterGuid is { } own && own != other.Cluster)
            _metForeigner = other;
    }
}
