using Grpc.Core;
using Microsoft.AspNetCore.Http;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Transport;

/// <summary>The node's end of a stream that a peer or client opened. Its handler refuses it by an <see cref="RpcException"/>.</summary>
internal interface IAcceptedStream : IMessageStream
{
    /// <summary>The other end's address, for logs.</summary>
    string Peer { get; }

    /// <summary>The opening request. Its features hold what the host has established about connection and caller.</summary>
    HttpContext Request { get; }

    /// <summary>Sends the node's headers, before any message.</summary>
    Task WriteHeadersAsync(Metadata headers);
}
