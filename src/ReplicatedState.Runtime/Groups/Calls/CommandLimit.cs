using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// The longest command that every member of a group accepts. Members differ while a change of <c>transport.max_message_size</c> is rolled
/// out from node to node. Owned by the group's shard.
/// </summary>
internal sealed class CommandLimit(NodeContext node, HeardGreetings greetings)
{
    private int _heard = -1;
    private Configuration? _members;
    private string _member = node.Options.Name;

    /// <summary>The most bytes that an encoded command may have.</summary>
    public int BytesMax { get; private set; } = node.Options.CommandBytesMax;

    /// <summary>Computes the limit again if the members, or what they accept, may have changed.</summary>
    public void Update(Configuration members)
    {
        int heard = greetings.Changes;
        if (heard == _heard && ReferenceEquals(members, _members))
            return;
        (_heard, _members) = (heard, members);
        (BytesMax, _member) = (node.Options.CommandBytesMax, node.Options.Name);
        foreach (Greeting member in greetings.Latest)
        {
            if (member.MessageBytesMax > 0
                && members.IsMember(member.Node)
                && NodeOptions.CommandBytesOf(member.MessageBytesMax) < BytesMax)
                (BytesMax, _member) = (NodeOptions.CommandBytesOf(member.MessageBytesMax), member.Name);
        }
    }

    /// <summary>Why a command isn't proposed.</summary>
    public string Refusal(int bytes) =>
        $"The command has {bytes} bytes; node '{_member}' accepts at most {BytesMax} (transport.max_message_size).";
}
