using System.Xml.Linq;

namespace ReplicatedState.Integration.Architecture;

/// <summary>Project references point in one direction only.</summary>
public sealed class ProjectReferenceTests
{
    /// <summary>The allowed direct references of each project. A new project must be added here.</summary>
    private static readonly Dictionary<string, string[]> Allowed = new()
    {
        ["ReplicatedState.Abstractions"] = [],
        ["ReplicatedState.Consensus"] = [],
        ["ReplicatedState.Aspire.Hosting"] = [],
        ["ReplicatedState.Runtime"] = ["ReplicatedState.Abstractions", "ReplicatedState.Consensus"],
        ["ReplicatedState.Client"] = ["ReplicatedState.Abstractions"],
        ["ReplicatedState.Storage.PostgreSql"] = ["ReplicatedState.Runtime"],
        ["ReplicatedState.Storage.ZoneTree"] = ["ReplicatedState.Runtime", "ReplicatedState.Consensus", "ReplicatedState.Abstractions"],
        ["ReplicatedState.Transport.Grpc"] = ["ReplicatedState.Transport", "ReplicatedState.Runtime", "ReplicatedState.Client"],
        ["ReplicatedState.Transport"] =
            ["ReplicatedState.Runtime", "ReplicatedState.Client", "ReplicatedState.Consensus", "ReplicatedState.Abstractions"],
        ["ReplicatedState.Testing"] =
            ["ReplicatedState.Runtime", "ReplicatedState.Client", "ReplicatedState.Consensus", "ReplicatedState.Abstractions"],
        ["ReplicatedState.AspNetCore"] =
            ["ReplicatedState.Runtime", "ReplicatedState.Client", "ReplicatedState.Storage.ZoneTree", "ReplicatedState.Transport.Grpc"],
        ["ReplicatedState.OpenApi"] = ["ReplicatedState.AspNetCore"],
        ["rsctl"] = ["ReplicatedState.Runtime", "ReplicatedState.Storage.PostgreSql", "ReplicatedState.Storage.ZoneTree"],
        ["ReplicatedState"] =
        [
            "ReplicatedState.Abstractions", "ReplicatedState.AspNetCore", "ReplicatedState.Client", "ReplicatedState.Runtime",
            "ReplicatedState.Storage.ZoneTree", "ReplicatedState.Transport.Grpc", "ReplicatedState.Generators", "ReplicatedState.Analyzers",
            "ReplicatedState.CodeFixes",
        ],
    };

    public static TheoryData<string> Projects =>
        [.. Directory.EnumerateDirectories(Path.Combine(Build.RepositoryRoot, "src")).Select(directory => Path.GetFileName(directory)!)];

    [Theory]
    [MemberData(nameof(Projects))]
    public void A_project_references_only_lower_layers(string project)
    {
        Assert.True(
            Allowed.TryGetValue(project, out string[]? allowed),
            $"{project} is not listed: add it here with the projects that it may reference.");
        Assert.Empty(References(project, "ProjectReference")
            .Select(reference => Path.GetFileNameWithoutExtension(reference.Replace('\\', '/')))
            .Except(allowed));
    }

    [Fact]
    public void The_consensus_core_depends_on_nothing_but_the_platform() =>
        Assert.Empty(References("ReplicatedState.Consensus", "PackageReference"));

    [Theory]
    [InlineData("ReplicatedState.Abstractions")]
    [InlineData("ReplicatedState.Client")]
    [InlineData("ReplicatedState.Runtime")]
    public void Clients_and_simulations_do_not_depend_on_ASP_NET_Core(string project) =>
        Assert.Empty(References(project, "FrameworkReference"));

    private static IEnumerable<string> References(string project, string kind) =>
        XDocument.Load(Path.Combine(Build.RepositoryRoot, "src", project, $"{project}.csproj"))
            .Descendants(kind)
            .Select(reference => reference.Attribute("Include")!.Value);
}
