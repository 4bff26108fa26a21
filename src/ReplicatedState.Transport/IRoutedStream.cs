namespace ReplicatedState.Transport;

/// <summary>An accepted stream of a transport other than gRPC. Disposing it ends the read and the write that are under way.</summary>
internal interface IRoutedStream : IAcceptedStream, IDisposable
{
    /// <summary>The largest message that the stream reads, in bytes. It is 0 until the caller is admitted.</summary>
    int ReceivedBytesMax { set; }
}
