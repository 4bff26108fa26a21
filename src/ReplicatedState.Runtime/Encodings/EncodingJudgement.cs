using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Encodings;

/// <summary>
/// Whether this node may run a machine while members of its group have binaries of the same version with different encodings.
/// </summary>
internal enum EncodingJudgement : byte
{
    /// <summary>Not known yet. Until it is, no entry is applied.</summary>
    Open,

    /// <summary>The machine runs.</summary>
    Runs,

    /// <summary>The machine halts here, because this node's binary is the newer one.</summary>
    Halts,
}

/// <summary>Another voter of the group that has reported the same version of the machine.</summary>
/// <param name="Node">The voter.</param>
/// <param name="Machine">The voter's last report about the machine.</param>
/// <param name="IsConnected">Whether the voter is connected now, so that its report is current.</param>
internal readonly record struct EncodingWitness(RaftId Node, MachineVersion Machine, bool IsConnected);

/// <summary>Decides which of two binaries with different encodings is the newer one. A pure function of the members' greetings.</summary>
/// <remarks>
/// <para>
/// A machine is established on a node once it has run on the node's data with the encoding of its binary. So a restart changes nothing, and
/// on the first node that gets a different binary, the machine isn't established. Such a node halts the machine if it is established on any
/// member with another encoding. The established members go on, however few they are.
/// </para>
/// <para>
/// Where the machine is established on no member, in a new cluster or after all members were stopped and upgraded, the encoding that a
/// majority of the voters has runs. If each encoding has half of them, the leader's runs. Members that don't report their encoding, or that
/// have another version of the machine, don't count.
/// </para>
/// <para>
/// Established members can differ only if one was away while others were upgraded. Then the connected members decide: first the number of
/// them on which an encoding is established, then the number that have it, then the leader. Members that are away don't count here, because
/// only some nodes remember their reports.
/// </para>
/// </remarks>
internal static class EncodingRule
{
    /// <summary>Decides whether this node's machine may run.</summary>
    /// <param name="own">This node's machine.</param>
    /// <param name="others">The other voters.</param>
    /// <param name="voters">How many voters the group has.</param>
    /// <param name="leader">The leader of the group; <see cref="RaftId.None"/> if it isn't known.</param>
    /// <param name="isVoter">False for a learner. The voters don't count it, so it must not count itself.</param>
    public static EncodingJudgement Judge(
        in MachineVersion own, IReadOnlyList<EncodingWitness> others, int voters, RaftId leader, bool isVoter = true)
    {
        int self = isVoter ? 1 : 0;
        ulong hash = own.EncodingHash;
        EncodingWitness[] differing = [.. others.Where(other => other.Machine.EncodingHash != hash)];
        EncodingWitness[] equal = [.. others.Where(other => other.Machine.EncodingHash == hash)];
        EncodingWitness leading = differing.FirstOrDefault(other => other.Node == leader);
        (int Established, int All) with = Weigh(equal.Where(static other => other.IsConnected));
        with = (with.Established + (own.IsEstablished ? self : 0), with.All + self);
        if (own.IsEstablished)
        {
            (int Established, int All) against = Strongest(differing.Where(static other => other.IsConnected));
            int compared = against.CompareTo(with);
            return against.Established > 0 && (compared > 0 || (compared == 0 && leading.Machine.IsEstablished))
                ? EncodingJudgement.Halts
                : EncodingJudgement.Runs;
        }

        if (Strongest(differing) is { Established: > 0 } established)
            return with.Established > 0 && with.CompareTo(established) > 0 ? EncodingJudgement.Runs : EncodingJudgement.Halts;
        bool isEstablishedElsewhere = equal.Any(static other => other.Machine.IsEstablished);
        if (!isEstablishedElsewhere && 2 * differing.Length > voters)
            return EncodingJudgement.Halts;
        if (leader.IsNone)
            return EncodingJudgement.Open;
        return !isEstablishedElsewhere && !leading.Node.IsNone && 2 * (equal.Length + self) <= voters
            ? EncodingJudgement.Halts
            : EncodingJudgement.Runs;
    }

    private static (int Established, int All) Weigh(IEnumerable<EncodingWitness> members) =>
        members.Aggregate((0, 0), static ((int Established, int All) sum, EncodingWitness member) =>
            (sum.Established + (member.Machine.IsEstablished ? 1 : 0), sum.All + 1));

    private static (int Established, int All) Strongest(IEnumerable<EncodingWitness> members) =>
        members.GroupBy(static member => member.Machine.EncodingHash).Select(Weigh).DefaultIfEmpty().Max();
}
