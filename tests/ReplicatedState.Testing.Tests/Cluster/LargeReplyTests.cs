using System.Collections.Concurrent;
using ReplicatedState.Testing.NodeLevel;
using ReplicatedState.Testing.Tests.Machines;

namespace ReplicatedState.Testing.Tests.Cluster;

public sealed class LargeReplyTests
{
    [Fact]
    public async Task Concurrent_commands_with_large_replies_get_their_results_through_failovers()
    {
        ConcurrentQueue<Exception> refusals = [];

        IReadOnlyList<ClusterRun> runs = await SimulatedCluster.Of<Printer>()
            .Faults(Faults.Only(FaultKind.PowerCut).Times(2))
            .Clients(1, async (IPrinterClient printer, SimulatedCall _) => await Task.WhenAll(
                Enumerable.Range(0, 40).Select(_ => PrintAsync(printer))))
            .RunAsync(SimulatedCluster.Seeds(1, 2));

        Assert.All(runs, run => Assert.True(run.Faults[SimulatedFault.PowerCut] > 0));
        Assert.Empty(refusals);

        async Task PrintAsync(IPrinterClient printer)
        {
            try
            {
                await printer.PrintAsync();
            }
            catch (ConsensusException error) when (error.GetBaseException() is SequenceRefusedException or OverloadedException)
            {
                refusals.Enqueue(error);
            }
        }
    }
}
