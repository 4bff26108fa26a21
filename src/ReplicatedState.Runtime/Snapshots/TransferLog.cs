using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Snapshots;

/// <summary>Tells operators how transfers of snapshots go, with the names of the nodes.</summary>
internal sealed class TransferLog(NodeContext node, ClusterView view)
{
    private const int ProgressEveryMs = 10_000;

    public void Trouble(GroupId group, RaftId other, string sentence) =>
        node.Log.TransferTrouble(group, other, view.NameOf(other), sentence);

    public void GivenUp(OutgoingTransfer transfer, int afterMs) => Trouble(
        transfer.Client.Id,
        transfer.To,
        $"no progress for {afterMs / 1000} s at {transfer.Acknowledged} of {transfer.Snapshot.SizeBytes} bytes; it is tried again later");

    /// <summary>Logs how far a transfer is, unless that was done recently.</summary>
    public void Progress(OutgoingTransfer transfer, long nowMs)
    {
        if (nowMs - transfer.LoggedAtMs < ProgressEveryMs)
            return;
        transfer.LoggedAtMs = nowMs;
        string name = view.NameOf(transfer.To);
        node.Log.TransferProgress(transfer.Client.Id, transfer.To, name, transfer.Acknowledged, transfer.Snapshot.SizeBytes);
    }
}
