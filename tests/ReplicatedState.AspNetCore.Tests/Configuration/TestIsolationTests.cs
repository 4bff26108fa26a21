using ReplicatedState.AspNetCore.Hosting;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

public sealed class TestIsolationTests
{
    [Theory]
    [InlineData("Shop", "Microsoft.AspNetCore.TestHost", false)]
    [InlineData("Shop.Launcher", "System.Linq", false)]
    [InlineData("Shop.Tests", "Microsoft.AspNetCore.TestHost", true)]
    [InlineData("Shop.Tests", "xunit.v3.core", true)]
    [InlineData("Shop.Tests", "Microsoft.Testing.Platform", true)]
    [InlineData("testhost", "System.Linq", true)]
    [InlineData("GetDocument.Insider", "System.Linq", true)]
    public void Only_tests_and_build_tools_start_a_node_without_its_configuration_file(string entry, string loaded, bool isIsolated) =>
        Assert.Equal(isIsolated, TestIsolation.IsStartedByAnotherProgram("Shop", entry, ["Shop", loaded]));
}
