using Grpc.Core;
using Grpc.Net.Client;

namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>A node that serves <c>kv.proto</c>, with all writes or all reads on one gRPC stream.</summary>
internal sealed class StreamedNode : UnaryNode
{
    private static readonly WriteOptions Buffered = new(WriteFlags.BufferHint);
    private readonly Pipeline _calls = new();

    public StreamedNode(GrpcChannel channel, Operation operation)
        : base(channel) => _ = operation == Operation.Writes
            ? RunAsync(Client.PutStream(), call => Put(call.Id, call.Key, call.Value), reply => _calls.Answer((uint)reply.Id, reply.Ok))
            : RunAsync(Client.GetStream(), call => Get(call.Id, call.Key, operation), reply => _calls.Answer((uint)reply.Id, isOk: true));

    public override Task CallAsync(Operation operation, string key, byte[] value) => _calls.CallAsync(operation, key, value);

    private Task RunAsync<TRequest, TReply>(
        AsyncDuplexStreamingCall<TRequest, TReply> stream, Func<Pipeline.Call, TRequest> encode, Action<TReply> answer)
    {
        return _calls.RunAsync(SendAsync, ReceiveAsync());

        Task SendAsync(Pipeline.Call call, bool hasMore)
        {
            stream.RequestStream.WriteOptions = hasMore ? Buffered : null;
            return stream.RequestStream.WriteAsync(encode(call));
        }

        async Task ReceiveAsync()
        {
            await foreach (TReply reply in stream.ResponseStream.ReadAllAsync())
                answer(reply);
        }
    }
}
