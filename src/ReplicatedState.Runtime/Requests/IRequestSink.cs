namespace ReplicatedState.Runtime.Requests;

/// <summary>Takes the calls that adapters (gRPC, in-process, REST) receive from their clients.</summary>
public interface IRequestSink
{
    /// <summary>
    /// Takes a call. Never blocks and never throws: a call that can't be taken is completed with a refusal before this returns. Any thread.
    /// </summary>
    void Submit(NodeRequest request);

    /// <summary>
    /// The addresses at which clients reach the cluster's members, as far as the node knows: host:port, separated by commas. Any thread.
    /// </summary>
    string MemberAddresses => "";

    /// <summary>The node's identity, by which clients recognize their cluster; null if it has none. Any thread.</summary>
    internal Storage.NodeIdentity? Identity => null;

    /// <summary>Counts a call that an adapter has refused, or has failed to pass on, in the node's metrics. Any thread.</summary>
    internal void CountRefused(NodeRequest request, ReplyStatus status)
    {
    }
}
