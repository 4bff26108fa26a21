using Google.Protobuf.Reflection;
using Grpc.Core;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Client.Wire;
using ReplicatedState.Protocol.Client.V1;

namespace ReplicatedState.Transport.Grpc.Clients;

/// <summary>
/// The service of <c>client.proto</c>, in the form that gRPC's generator produces, but with this library's own marshallers.
/// </summary>
internal static class StateMachinesProtocol
{
    private static readonly string[] UnaryNames = ["Apply", "Read", "Watch", "OpenSession", "CloseSession"];

    /// <summary>The descriptor for gRPC reflection.</summary>
    public static ServiceDescriptor Descriptor => ClientReflection.Descriptor.Services[0];

    /// <summary>Called by gRPC when the service is mapped, with null as the service. gRPC finds the handlers by their names.</summary>
    public static void BindService(ServiceBinderBase binder, ServiceBase? service)
    {
        GrpcAcceptedStream.Bind(binder, ClientProtocol.Call);
        foreach (string name in UnaryNames)
        {
            binder.AddMethod(
                new Method<UnaryCall, WireMessage>(
                    MethodType.Unary, ClientProtocol.ServiceName, name, UnaryCall.Marshaller, MessageMarshallers.Owned),
                (UnaryServerMethod<UnaryCall, WireMessage>?)null);
        }
    }

    /// <summary>The base class of the service.</summary>
    [BindServiceMethod(typeof(StateMachinesProtocol), nameof(BindService))]
    public abstract class ServiceBase
    {
        public abstract Task Call(
            IAsyncStreamReader<GrpcAcceptedStream> requests, IServerStreamWriter<IOutgoingMessage> responses, ServerCallContext context);

        public abstract Task<WireMessage> Apply(UnaryCall request, ServerCallContext context);

        public abstract Task<WireMessage> Read(UnaryCall request, ServerCallContext context);

        public abstract Task<WireMessage> Watch(UnaryCall request, ServerCallContext context);

        public abstract Task<WireMessage> OpenSession(UnaryCall request, ServerCallContext context);

        public abstract Task<WireMessage> CloseSession(UnaryCall request, ServerCallContext context);
    }
}
