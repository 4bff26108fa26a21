using ReplicatedState.Client;

namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>A node of this project, called by the generated client.</summary>
internal sealed class TypedNode : UnaryNode
{
    private readonly ReplicatedStateClient _connection;
    private readonly KeyValuesClient _kv;

    public TypedNode(int kvPort, int peerPort)
        : base(INode.Channel(kvPort))
    {
        _connection = new ReplicatedStateClient(new ReplicatedStateClientOptions { Endpoints = { $"127.0.0.1:{peerPort}" } });
        _kv = new KeyValuesClient(_connection.Machine());
    }

    public override async Task CallAsync(Operation operation, string key, byte[] value)
    {
        if (operation == Operation.Writes)
            await _kv.PutAsync(key, value);
        else
            await _kv.GetAsync(key, operation == Operation.Leased ? ReadConsistency.Lease : ReadConsistency.Linearizable);
    }

    public override void Dispose()
    {
        _connection.Dispose();
        base.Dispose();
    }
}
