using ReplicatedState.Client;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.InProcess;

/// <summary>The node of this process, as its own client sees it.</summary>
internal sealed class OwnNode(ReplicatedNode node, IClock clock) : IOwnNode
{
    public ClusterIdentity Cluster => node.Identity is { ClusterGuid: { } guid } own ? new(guid, own.Epoch) : default;

    public string Members => node.MemberAddresses;

    public string? DetourTo(string address) => node.DetourTo(address);

    public bool Leads(string? machine) => node.Leads(machine);

    public bool Serves(string? machine) => node.Serves(machine);

    public bool KeepsUp(string? machine) => node.TakingQueries(machine) is { Parts.FollowerReads.ArePrompt: true };

    public bool TryQuery(string? machine, ReadOnlyMemory<byte> query, ReadConsistency consistency, out EndpointReply reply)
    {
        if (node.TakingQueries(machine) is { } replica
            && replica.Parts.Queries.TryAnswerOwn(query, consistency, out NodeReply answer, out ReplyBuffer body))
        {
            reply = NodeReplies.Convert(answer, body);
            return true;
        }

        reply = default;
        return false;
    }

    public ISharedReads CreateSharedReads(string? machine) => new SharedReads(
        () => node.TakingQueries(machine),
        new DeferredConfirmation(node.Confirm, static () => ThreadPool.PendingWorkItemCount).Confirm,
        clock);
}
