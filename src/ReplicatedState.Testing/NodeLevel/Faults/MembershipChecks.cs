using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Testing.NodeLevel;

/// <summary>What must hold while an <see cref="OperatorFault"/> changes the members, and afterwards.</summary>
internal sealed class MembershipChecks
{
    private readonly Dictionary<RaftId, (int Station, int Disk)> _owners = [];

    /// <summary>Checks that an id belongs to one data directory forever.</summary>
    public void CheckIds(IEnumerable<SimulatedStation> stations)
    {
        foreach (SimulatedStation station in stations)
        {
            if (station.Node?.Status.Identity is not { } identity || identity.RaftId.IsNone)
                continue;
            (int, int) owner = (station.Number, station.Wipes);
            if (!_owners.TryAdd(identity.RaftId, owner) && _owners[identity.RaftId] != owner)
                throw new SimulationViolationException(
                    "identity", $"n{station.Number + 1} has the id {identity.RaftId}, which another data directory had");
        }
    }

    /// <summary>Whether every group of every member has the members that the operators expect, and no change in progress.</summary>
    public static bool IsSettled(HashSet<SimulatedStation> expected, HashSet<SimulatedStation> expectedLearners)
    {
        foreach (SimulatedStation station in expected)
        {
            if (station.Node?.Status.Identity is null)
                return false;
        }

        RaftId[] members = [.. expected.Select(station => station.Node!.Status.Identity!.RaftId).Order()];
        RaftId[] learners = [.. expectedLearners.Select(station => station.Node!.Status.Identity!.RaftId).Order()];
        foreach (SimulatedStation station in expected)
        {
            IReadOnlyList<GroupStatus> groups = station.Node!.Status.Groups;
            if (groups.Count < 2)
                return false;
            foreach (GroupStatus group in groups)
            {
                Configuration configuration = group.CommittedConfiguration;
                bool isSettled = !configuration.IsJoint && configuration.Equals(group.Configuration)
                    && configuration.Members().AsEnumerable().Order().SequenceEqual(members)
                    && configuration.Learners.AsEnumerable().Order().SequenceEqual(learners);
                if (!isSettled)
                    return false;
            }
        }

        return true;
    }
}
