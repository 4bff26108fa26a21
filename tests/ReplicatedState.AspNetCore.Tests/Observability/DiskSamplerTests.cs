using Microsoft.Extensions.Configuration;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Observability;

namespace ReplicatedState.AspNetCore.Tests.Observability;

public sealed class DiskSamplerTests : IDisposable
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory();

    [Fact]
    public void A_refused_thread_leaves_the_figures_unknown_until_the_next_interval()
    {
        var options = new ConsensusOptions { NodeId = "n1", Storage = { Path = _data.FullName } };
        var computer = new TroubledComputer { Free = 7 };
        var sampler = new DiskSampler(
            new NodeConfiguration(options, NodeAddresses.Of(options), []),
            new LiveOptions(new ConfigurationManager(), []),
            computer,
            computer)
        {
            Threads = new ScarceThreads(1),
        };

        Assert.Null(sampler.FreeBytes);
        computer.SkippedMs = (long)options.Observability.Metrics.CollectionInterval.TotalMilliseconds;
        Assert.Equal(7, sampler.FreeBytes);
    }

    public void Dispose() => _data.Delete(recursive: true);
}
