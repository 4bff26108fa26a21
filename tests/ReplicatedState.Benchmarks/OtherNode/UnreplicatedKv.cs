using System.Collections.Concurrent;
using Google.Protobuf;
using ReplicatedState.Benchmarks.Wire;

namespace ReplicatedState.Benchmarks;

/// <summary>A dictionary without a disk or peers. It shows what the load generator and gRPC leave for any system.</summary>
internal sealed class UnreplicatedKv : KvService
{
    private readonly ConcurrentDictionary<string, ByteString> _values = new();

    protected override ValueTask<PutRes> PutAsync(PutReq request)
    {
        _values[request.Key.ToStringUtf8()] = request.Value;
        return new(new PutRes { Id = request.Id, Ok = true });
    }

    protected override ValueTask<GetRes> GetAsync(GetReq request) =>
        new(Answer(request, _values.GetValueOrDefault(request.Key.ToStringUtf8())));

    protected override Task<InfoRes> DescribeAsync() => Task.FromResult(new InfoRes { Leader = true });
}
