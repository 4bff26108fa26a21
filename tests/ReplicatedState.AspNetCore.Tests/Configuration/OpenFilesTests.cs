using ReplicatedState.AspNetCore.Hosting;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

public sealed class OpenFilesTests
{
    [Theory]
    [InlineData("340", 100, true)]
    [InlineData("1024", 100, false)]
    [InlineData("1024", 1000, true)]
    [InlineData("unlimited", 1000, false)]
    public void A_limit_that_clients_could_use_up_gets_a_warning(string limit, int connectionsMax, bool warns)
    {
        string limits = $"""
            Limit                     Soft Limit           Hard Limit           Units
            Max processes             50                   50                   processes
            Max open files            {limit}                 524288               files
            """;

        Assert.Equal(warns, OpenFiles.Warning(connectionsMax, limits) is not null);
    }

    [Fact]
    public void The_limit_of_this_process_is_read_on_Linux() =>
        Assert.Equal(OperatingSystem.IsLinux(), OpenFiles.Warning(int.MaxValue) is not null);
}
