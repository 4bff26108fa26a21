using BenchmarkDotNet.Attributes;

namespace ReplicatedState.Benchmarks;

/// <summary>The generated client in the process of a single node, with metrics on and the log in memory. One caller.</summary>
public class CallBenchmarks
{
    private readonly byte[] _value = new byte[256];
    private DirectoryInfo _directory = null!;
    private WebApplication _node = null!;
    private IKeyValuesClient _kv = null!;

    [GlobalSetup]
    public async Task StartAsync()
    {
        _directory = Directory.CreateTempSubdirectory("calls-");
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.AddReplicatedState(consensus =>
        {
            (consensus.BindPort, consensus.HttpPort) = (23800, 0);
            (consensus.Storage.Type, consensus.Storage.Path) = ("memory", _directory.FullName);
            consensus.Advanced.EnableLeasedReads = true;
        }).AddStateMachine<KeyValues>();
        _node = builder.Build();
        _node.MapReplicatedState();
        await _node.StartAsync();
        _kv = _node.Services.GetRequiredService<IKeyValuesClient>();
        await Command();
    }

    [Benchmark]
    public ValueTask Command() => _kv.PutAsync(MachineBenchmarks.Key, _value);

    [Benchmark]
    public ValueTask<byte[]?> LocalRead() => _kv.GetAsync(MachineBenchmarks.Key, ReadConsistency.Local);

    [Benchmark]
    public ValueTask<byte[]?> LeasedRead() => _kv.GetAsync(MachineBenchmarks.Key, ReadConsistency.Lease);

    [GlobalCleanup]
    public async Task StopAsync()
    {
        await _node.StopAsync();
        await _node.DisposeAsync();
        _directory.Delete(recursive: true);
    }
}
