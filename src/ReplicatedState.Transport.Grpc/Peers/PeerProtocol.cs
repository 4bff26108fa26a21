using Google.Protobuf.Reflection;
using Grpc.Core;
using ReplicatedState.Client.Wire;
using ReplicatedState.Protocol.Peer.V1;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.Transport.Grpc.Peers;

/// <summary>
/// The service of <c>peer.proto</c>, in the form that gRPC's generator produces, but with this library's own marshallers.
/// </summary>
internal static class PeerProtocol
{
    /// <summary>The descriptor for gRPC reflection.</summary>
    public static ServiceDescriptor Descriptor => PeerReflection.Descriptor.Services[0];

    /// <summary>Called by gRPC when the service is mapped, with null as the service. gRPC finds the handlers by their names.</summary>
    public static void BindService(ServiceBinderBase binder, ServiceBase? service)
    {
        foreach (Lane lane in Enum.GetValues<Lane>())
            GrpcAcceptedStream.Bind(binder, LaneNames.Of(lane));
    }

    /// <summary>The base class of the service.</summary>
    [BindServiceMethod(typeof(PeerProtocol), nameof(BindService))]
    public abstract class ServiceBase
    {
        public abstract Task Control(
            IAsyncStreamReader<GrpcAcceptedStream> requests, IServerStreamWriter<IOutgoingMessage> responses, ServerCallContext context);

        public abstract Task Bulk(
            IAsyncStreamReader<GrpcAcceptedStream> requests, IServerStreamWriter<IOutgoingMessage> responses, ServerCallContext context);

        public abstract Task Snapshot(
            IAsyncStreamReader<GrpcAcceptedStream> requests, IServerStreamWriter<IOutgoingMessage> responses, ServerCallContext context);
    }
}
