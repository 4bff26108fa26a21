using ReplicatedState.Client;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.AspNetCore.InProcess;

/// <summary>The node of this process, as its own client sees it.</summary>
internal sealed class OwnNode(ReplicatedNode node) : IOwnNode
{
    public ClusterIdentity Cluster => ((IRequestSink)node).Identity is { ClusterGuid: { } guid } own ? new(guid, own.Epoch) : default;

    public string Members => node.MemberAddresses;

    public bool Leads(string? machine) => node.Leads(machine);

    public bool Serves(string? machine) => node.Serves(machine);

    public bool TryQuery(string? machine, ReadOnlyMemory<byte> query, out EndpointReply reply)
    {
        if (!node.TryQuery(machine, query, out NodeReply answer, out ReplyBuffer body))
        {
            reply = default;
            return false;
        }

        reply = new EndpointReply
        {
            Delivery = Delivery.Answered,
            Status = answer.Status,
            Body = body,
            Index = answer.Index,
            Code = answer.Code,
            Message = answer.Message,
            Group = answer.Group,
            Epoch = answer.Epoch,
        };
        return true;
    }
}
