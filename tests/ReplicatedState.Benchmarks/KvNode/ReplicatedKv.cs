using Google.Protobuf;
using ReplicatedState.Benchmarks.Wire;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Benchmarks;

/// <summary>Serves the load generator through the generated client, as an application would.</summary>
internal class ReplicatedKv(IKeyValuesClient kv, ReplicatedNode node) : KvService
{
    protected override async ValueTask<PutRes> PutAsync(PutReq request)
    {
        try
        {
            await kv.PutAsync(request.Key.ToStringUtf8(), request.Value.ToByteArray());
            return new PutRes { Id = request.Id, Ok = true };
        }
        catch (ConsensusException)
        {
            return new PutRes { Id = request.Id }; // the protocol reports refused calls and unknown outcomes like this
        }
    }

    protected override async ValueTask<GetRes> GetAsync(GetReq request)
    {
        try
        {
            ReadConsistency consistency = request.Linearizable ? ReadConsistency.Linearizable : ReadConsistency.Local;
            byte[]? value = await kv.GetAsync(request.Key.ToStringUtf8(), consistency);
            return Answer(request, value is null ? null : UnsafeByteOperations.UnsafeWrap(value));
        }
        catch (ConsensusException refusal)
        {
            throw Unavailable(refusal.Message);
        }
    }

    protected override Task<InfoRes> DescribeAsync()
    {
        GroupStatus? group = node.Status.Groups.FirstOrDefault(static group => group.Group != GroupId.System);
        return Task.FromResult(
            new InfoRes { Leader = group?.Role == RaftRole.Leader, LeaderEp = group?.LeaderAddress ?? "", Applied = group?.Applied ?? 0 });
    }
}
