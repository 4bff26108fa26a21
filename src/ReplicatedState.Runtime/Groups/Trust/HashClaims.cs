using System.Runtime.InteropServices;
using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The hashes that one member has reported of its state machine, compared with the leader's own.</summary>
/// <remarks>
/// Hashes are chained: if two replicas are equal at one index, they are equal at every index before it; if they differ at one index, they
/// differ at every index behind it. A hash of an index that the leader hasn't applied yet waits.
/// </remarks>
internal sealed class HashClaims
{
    private const int DifferingMax = 8;
    private readonly List<HashCheckpoint> _differing = [];
    private readonly Dictionary<ulong, UInt128> _leadersHashes = [];
    private HashCheckpoint _waiting;
    private long _since = long.MinValue;

    /// <summary>The highest index at which the member's hash was equal, with the hash; default if there is none.</summary>
    public HashCheckpoint Equal { get; private set; }

    /// <summary>The member's latest hashes that differ from the leader's at the same index, in the order of their arrival.</summary>
    public ReadOnlySpan<HashCheckpoint> Differing => CollectionsMarshal.AsSpan(_differing);

    /// <summary>The leader's hash at the index of a differing one. Its machine may have forgotten it when the verdict comes.</summary>
    public UInt128 LeadersHashAt(ulong index) => _leadersHashes[index];

    /// <summary>Takes a hash that arrived with the answer to a message. The time is when the leader sent that message.</summary>
    public void Take(in HashCheckpoint claim, long answersSentAtMs)
    {
        // A waiting hash isn't replaced by a later one, because a slow leader would otherwise never compare any.
        if (answersSentAtMs > _since && _waiting.Index == 0)
            _waiting = claim;
    }

    /// <summary>Compares the waiting hash, if the leader has applied its index.</summary>
    /// <param name="own">The leader's hash at an index; null if it isn't remembered.</param>
    /// <param name="applied">The last index that the leader has applied.</param>
    public void Compare(Func<ulong, UInt128?> own, ulong applied)
    {
        if (_waiting.Index == 0 || _waiting.Index > applied)
            return;
        HashCheckpoint claim = _waiting;
        _waiting = default;
        if (own(claim.Index) is not { } right)
            return;
        if (right == claim.Hash)
            AddEqual(claim);
        else
            AddDiffering(claim, right);
    }

    /// <summary>
    /// Forgets all hashes, because the member's state is being replaced, or was. Only answers to messages that are sent from now on count.
    /// </summary>
    public void Forget(long nowMs)
    {
        _since = nowMs;
        _waiting = default;
        _differing.Clear();
        _leadersHashes.Clear();
        Equal = default;
    }

    private void AddEqual(HashCheckpoint claim)
    {
        if (claim.Index > Equal.Index)
            Equal = claim;

        // Differences up to here are of a state from before a restart.
        for (int at = _differing.Count - 1; at >= 0; at--)
        {
            if (_differing[at].Index <= claim.Index)
                RemoveDiffering(at);
        }
    }

    private void AddDiffering(HashCheckpoint claim, UInt128 leadersHash)
    {
        if (!_leadersHashes.TryAdd(claim.Index, leadersHash))
            return;
        if (_differing.Count == DifferingMax)
            RemoveDiffering(0);
        _differing.Add(claim);
    }

    private void RemoveDiffering(int at)
    {
        _leadersHashes.Remove(_differing[at].Index);
        _differing.RemoveAt(at);
    }
}
