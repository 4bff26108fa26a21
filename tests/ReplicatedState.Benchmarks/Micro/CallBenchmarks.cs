using BenchmarkDotNet.Attributes;

namespace ReplicatedState.Benchmarks;

/// <summary>The generated client in the process of a single node, with metrics on and the log in memory.</summary>
public class CallBenchmarks
{
    /// <summary>Reads are awaited in a loop, because the harness's own wait for a task would be a good part of their time.</summary>
    private const int Reads = 100;

    /// <summary>Enough to hide the start of the threads.</summary>
    private const int ParallelReads = 100_000;

    private readonly byte[] _value = new byte[256];
    private DirectoryInfo _directory = null!;
    private WebApplication _node = null!;
    private IKeyValuesClient _kv = null!;
    private IConcurrentKeyValuesClient _concurrent = null!;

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
        }).AddStateMachine<KeyValues>().AddStateMachine<ConcurrentKeyValues>();
        _node = builder.Build();
        _node.MapReplicatedState();
        await _node.StartAsync();
        _kv = _node.Services.GetRequiredService<IKeyValuesClient>();
        _concurrent = _node.Services.GetRequiredService<IConcurrentKeyValuesClient>();
        await Command();
        await _concurrent.PutAsync(MachineBenchmarks.Key, _value);
    }

    [Benchmark]
    public ValueTask Command() => _kv.PutAsync(MachineBenchmarks.Key, _value);

    [Benchmark(OperationsPerInvoke = Reads)]
    public Task LocalRead() => ReadAsync(ReadConsistency.Local);

    [Benchmark(OperationsPerInvoke = Reads)]
    public Task LeasedRead() => ReadAsync(ReadConsistency.Lease);

    [Benchmark(OperationsPerInvoke = Reads)]
    public Task SessionRead() => ReadAsync(ReadConsistency.Session);

    [Benchmark(OperationsPerInvoke = 2 * ParallelReads)]
    public Task LocalReadsOfTwoThreads() => ReadInParallelAsync(() => _kv.GetAsync(MachineBenchmarks.Key, ReadConsistency.Local));

    [Benchmark(OperationsPerInvoke = 2 * ParallelReads)]
    public Task LocalReadsOfTwoThreadsConcurrently() =>
        ReadInParallelAsync(() => _concurrent.GetAsync(MachineBenchmarks.Key, ReadConsistency.Local));

    [GlobalCleanup]
    public async Task StopAsync()
    {
        await _node.StopAsync();
        await _node.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    private static Task ReadInParallelAsync(Func<ValueTask<byte[]?>> read) => Parallel.ForAsync(0, 2, async (_, _) =>
    {
        for (int i = 0; i < ParallelReads; i++)
            await read();
    });

    private async Task ReadAsync(ReadConsistency consistency)
    {
        for (int i = 0; i < Reads; i++)
            await _kv.GetAsync(MachineBenchmarks.Key, consistency);
    }
}
