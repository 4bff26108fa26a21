using ReplicatedState.Client;

namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>A node of this project, called by the generated client.</summary>
internal sealed class TypedNode : UnaryNode
{
    private readonly ReplicatedStateClient _connection;
    private readonly KeyValuesClient[] _instances;

    public TypedNode(int kvPort, int peerPort)
        : base(INode.Channel(kvPort))
    {
        _connection = new ReplicatedStateClient(new ReplicatedStateClientOptions { Endpoints = { $"127.0.0.1:{peerPort}" } });
        IEnumerable<string> others = Enumerable.Range(0, Load.Instances - 1).Select(static i => $"idle{i}");
        _instances = [.. others.Prepend("kv").Select(name => new KeyValuesClient(_connection.Machine(name)))];
    }

    public override async Task CallAsync(Operation operation, string key, byte[] value)
    {
        KeyValuesClient kv = _instances[Load.InstanceOf(key)];
        if (operation == Operation.Writes)
            await kv.PutAsync(key, value);
        else
            await kv.GetAsync(key, operation == Operation.Leased ? ReadConsistency.Lease : ReadConsistency.Linearizable);
    }

    public override void Dispose()
    {
        _connection.Dispose();
        base.Dispose();
    }
}
