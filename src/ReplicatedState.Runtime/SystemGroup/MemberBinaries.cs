namespace ReplicatedState.Runtime.SystemGroup;

/// <summary>Which machine versions and behaviour levels the members' binaries are recorded to have.</summary>
/// <remarks>The texts are part of the rejections in <see cref="SystemTransitions"/>, so they are replicated too.</remarks>
internal static class MemberBinaries
{
    /// <summary>A message about a member whose binary is recorded to lack a version of a machine; null if all have it.</summary>
    public static string? WhoLacks(this SystemState state, string machine, int version)
    {
        foreach (Member member in state.Members.Values)
        {
            if (member.Standing != MemberStanding.Leaving && member.VersionOf(machine) < version)
                return Describe(member, machine);
        }

        return null;
    }

    /// <summary>A message about a member whose release is recorded not to know a behaviour level; null if all know it.</summary>
    public static string? WhoLacksLevel(this SystemState state, int level)
    {
        foreach (Member member in state.Members.Values)
        {
            if (member.Standing != MemberStanding.Leaving && member.KnownBehaviorLevel < level)
                return DescribeLevel(member);
        }

        return null;
    }

    /// <summary>The newest version of a machine that all members' binaries have; 0 if one of them lacks the machine.</summary>
    public static int VersionOnAll(this SystemState state, string machine) =>
        state.Members.Values
            .Where(static member => member.Standing != MemberStanding.Leaving)
            .Select(member => member.VersionOf(machine))
            .DefaultIfEmpty(0)
            .Min();

    /// <summary>The newest behaviour level that all members' releases know.</summary>
    public static int LevelOnAll(this SystemState state) =>
        state.Members.Values
            .Where(static member => member.Standing != MemberStanding.Leaving)
            .Select(static member => member.KnownBehaviorLevel)
            .DefaultIfEmpty(BehaviorLevels.Oldest)
            .Min();

    /// <summary>Rejects a member whose binary lacks a version or level in effect, because its machines would halt at once.</summary>
    public static void RequireEffectiveVersions(this SystemState state, Member member, int level)
    {
        if (member.KnownBehaviorLevel < level)
            throw new CommandRejectedException(
                "behavior_level_lacking",
                $"{DescribeLevel(member)}, and level {level} is in effect. Install a binary with a later release on that node.");
        foreach (ClusterGroup group in state.Groups.Values)
        {
            if (member.VersionOf(group.Machine) < group.MachineVersion)
            {
                throw new CommandRejectedException(
                    "version_lacking",
                    $"{Describe(member, group.Machine)}, and version {group.MachineVersion} is in effect in the group '{group.Name}'. "
                    + "Install a binary that has it on that node.");
            }
        }
    }

    private static string DescribeLevel(Member member) =>
        $"The release of ReplicatedState on '{member.Name}' knows behaviour level {member.KnownBehaviorLevel}";

    public static string Describe(Member member, string machine) => member.VersionOf(machine) is var version and > 0
        ? $"The binary of '{member.Name}' has version {version} of the machine '{machine}'"
        : $"The binary of '{member.Name}' lacks the machine '{machine}'";
}
