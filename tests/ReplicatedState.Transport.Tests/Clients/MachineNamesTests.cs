using System.Text;
using ReplicatedState.Transport.Clients;

namespace ReplicatedState.Transport.Tests.Clients;

public sealed class MachineNamesTests
{
    [Theory]
    [InlineData("us-east", "us-west")]
    [InlineData("shard-01", "shard-11")]
    public void Similar_names_do_not_evict_each_other(string one, string other)
    {
        string? first = Get(one);

        Assert.Equal(other, Get(other));

        Assert.Same(first, Get(one));
    }

    [Fact]
    public void A_long_name_is_not_kept() => Assert.NotSame(Get(new string('x', 257)), Get(new string('x', 257)));

    private static string? Get(string name) => MachineNames.Get(Encoding.UTF8.GetBytes(name));
}
