namespace ReplicatedState.Benchmarks;

/// <summary><see cref="KeyValues"/> with queries that run at the same time.</summary>
[ReplicatedStateMachine("concurrent-kv", ConcurrentQueries = true)]
public sealed partial class ConcurrentKeyValues
{
    [State]
    private readonly Dictionary<string, byte[]> _values = new(StringComparer.Ordinal);

    /// <summary>Sets a key.</summary>
    [Command]
    public void Put(string key, byte[] value) => _values[key] = value;

    /// <summary>The value of a key, or null.</summary>
    [Query]
    public byte[]? Get(string key) => _values.GetValueOrDefault(key);
}
