using ReplicatedState.AspNetCore.Health;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Tests.Observability;

public sealed class DisconnectedMemberTests
{
    [Theory]
    [InlineData(null, false, "this node is still connecting to it")]
    [InlineData(null, true, "it doesn't answer")]
    [InlineData("the host name is unknown", false, "the host name is unknown")]
    public void A_member_is_blamed_only_after_an_attempt_has_failed_or_taken_long(string? trouble, bool isUnreachable, string reason)
    {
        var member = new MemberStatus("n2", RaftId.None, "n2:7000", "", IsSelf: false, IsConnected: false)
        {
            Trouble = trouble,
            IsUnreachable = isUnreachable,
        };
        var status = new NodeStatus(NodeState.Running, null, "", null, [member], [], 0, false, 0, 0);

        Assert.Equal([$"'n2' at n2:7000 ({reason})"], NodeHealth.Disconnected(status));
    }
}
