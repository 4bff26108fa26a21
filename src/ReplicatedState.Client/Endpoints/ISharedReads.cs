namespace ReplicatedState.Client;

/// <summary>Answers linearizable queries of one machine in the node's own process, without a call for each. Any thread.</summary>
internal interface ISharedReads
{
    /// <summary>
    /// Begins a query's first attempt; null if it has to be sent as a call. The same holds if the reply is <see cref="Delivery.NotSent"/>.
    /// </summary>
    /// <param name="query">The encoded query. If the caller cancels, the node may still read it, so it must not be reused.</param>
    /// <param name="timeout">The attempt's timeout.</param>
    /// <param name="cancellationToken">Ends the attempt at once, also while the query runs.</param>
    PendingReply? TryBegin(ReadOnlyMemory<byte> query, TimeSpan timeout, CancellationToken cancellationToken);
}
