using Google.Protobuf;
using Grpc.Net.Client;
using ReplicatedState.Benchmarks.Wire;

namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>A node that serves <c>kv.proto</c>, with one gRPC call for each operation.</summary>
internal class UnaryNode(GrpcChannel channel) : INode
{
    protected Kv.KvClient Client { get; } = new(channel);

    public async Task<bool> IsLeaderAsync() => (await Client.InfoAsync(new InfoReq())).Leader;

    public async Task<bool> HasAsync(string key) => (await Client.GetAsync(Get(0, key, Operation.Local))).Found;

    public virtual Task CallAsync(Operation operation, string key, byte[] value) => operation == Operation.Writes
        ? Client.PutAsync(Put(0, key, value)).ResponseAsync
        : Client.GetAsync(Get(0, key, operation)).ResponseAsync;

    public virtual void Dispose() => channel.Dispose();

    protected static PutReq Put(ulong id, string key, byte[] value) =>
        new() { Id = id, Key = ByteString.CopyFromUtf8(key), Value = UnsafeByteOperations.UnsafeWrap(value) };

    protected static GetReq Get(ulong id, string key, Operation operation) =>
        new() { Id = id, Key = ByteString.CopyFromUtf8(key), Linearizable = operation == Operation.Linearizable };
}
