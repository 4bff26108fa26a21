using Google.Protobuf;
using Grpc.Net.Client;
using ReplicatedState.Benchmarks.Comparison.Etcd;

namespace ReplicatedState.Benchmarks.Comparison;

internal sealed class EtcdNode(GrpcChannel channel) : INode
{
    private readonly KV.KVClient _kv = new(channel);
    private readonly Maintenance.MaintenanceClient _maintenance = new(channel);

    public async Task<bool> IsLeaderAsync()
    {
        StatusResponse status = await _maintenance.StatusAsync(new StatusRequest());
        return status.Leader == status.Header.MemberId;
    }

    public Task CallAsync(Operation operation, string key, byte[] value) => operation == Operation.Writes
        ? _kv.PutAsync(new() { Key = ByteString.CopyFromUtf8(key), Value = UnsafeByteOperations.UnsafeWrap(value) }).ResponseAsync
        : _kv.RangeAsync(new() { Key = ByteString.CopyFromUtf8(key), Serializable = operation == Operation.Local }).ResponseAsync;

    public void Dispose() => channel.Dispose();
}
