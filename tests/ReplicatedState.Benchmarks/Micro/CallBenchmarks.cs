using BenchmarkDotNet.Attributes;

namespace ReplicatedState.Benchmarks;

/// <summary>The generated client in the process of a single node, with metrics on and the log in memory. One caller.</summary>
public class CallBenchmarks
{
    /// <summary>Reads are awaited in a loop, because the harness's own wait for a task would be a good part of their time.</summary>
    private const int Reads = 100;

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

    [Benchmark(OperationsPerInvoke = Reads)]
    public Task LocalRead() => ReadAsync(ReadConsistency.Local);

    [Benchmark(OperationsPerInvoke = Reads)]
    public Task LeasedRead() => ReadAsync(ReadConsistency.Lease);

    [GlobalCleanup]
    public async Task StopAsync()
    {
        await _node.StopAsync();
        await _node.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    private async Task ReadAsync(ReadConsistency consistency)
    {
        for (int i = 0; i < Reads; i++)
            await _kv.GetAsync(MachineBenchmarks.Key, consistency);
    }
}
