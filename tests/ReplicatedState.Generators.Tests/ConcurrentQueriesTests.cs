using ReplicatedState.Generators.Tests.Machines;

namespace ReplicatedState.Generators.Tests;

public sealed class ConcurrentQueriesTests
{
    [Fact]
    public void A_manifest_allows_concurrent_queries_only_if_the_attribute_does()
    {
        Assert.True(StateMachineDefinition.Of<Gazetteer>().Manifest.ConcurrentQueries);
        Assert.False(StateMachineDefinition.Of<Rows>().Manifest.ConcurrentQueries);
    }
}
