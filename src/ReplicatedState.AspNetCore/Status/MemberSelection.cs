using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.AspNetCore.Status;

/// <summary>Chooses members for reports that name them. During a readmission, the former id is still leaving beside the new one.</summary>
internal static class MemberSelection
{
    public static IReadOnlyList<MemberStatus> OneForEachName(NodeStatus status) =>
        [.. status.Members.GroupBy(
            static member => member.Name,
            static (_, namesakes) => namesakes.MinBy(static member => member.Standing == MemberStanding.Leaving)!)];
}
