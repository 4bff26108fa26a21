using System.Diagnostics;
using ReplicatedState.Integration.Templates;

namespace ReplicatedState.Integration.Packages;

/// <summary>A feed with the packages of this build, and an empty home directory.</summary>
public sealed class PackedFeed : IAsyncLifetime
{
    /// <summary>The packages that a user's project needs, and the template.</summary>
    private static readonly string[] Packages =
    [
        "src/ReplicatedState.Abstractions", "src/ReplicatedState.Consensus", "src/ReplicatedState.Runtime", "src/ReplicatedState.Client",
        "src/ReplicatedState.Transport",
        "src/ReplicatedState.Storage.ZoneTree", "src/ReplicatedState.Transport.Grpc", "src/ReplicatedState.AspNetCore",
        "src/ReplicatedState", "src/ReplicatedState.OpenApi", "src/ReplicatedState.Testing", "templates/ReplicatedState.Templates",
        "src/ReplicatedState.Storage.PostgreSql",
    ];

    private readonly string _root = Directory.CreateTempSubdirectory("packed-").FullName;
    private Task? _installed;

    /// <summary>The folder of the packages.</summary>
    public string Feed => Path.Combine(_root, "feed");

    /// <summary>The home for a <see cref="DotnetCommand"/>.</summary>
    public string Home => Path.Combine(_root, "home");

    public async ValueTask InitializeAsync()
    {
        // One run of MSBuild for all packages: each start costs more than packing.
        string all = Path.Combine(_root, "pack.proj");
        string projects = string.Join(
            ';', Packages.Select(static package => Path.Combine(Build.RepositoryRoot, package, $"{Path.GetFileName(package)}.csproj")));
        await File.WriteAllTextAsync(
            all, $"""<Project><Target Name="Pack"><MSBuild Projects="{projects}" Targets="Pack" /></Target></Project>""");
        await new DotnetCommand().RunAsync(
            Build.RepositoryRoot, "pack", all, "-c", Build.Configuration, "--no-build", "-o", Feed, "-v", "quiet");
        await LeaveOutWhatIsNotServedAsync();
    }

    /// <summary>
    /// MessagePack depends on an analyzer package that some mirrors of the public registry lack. The tests then run without that package
    /// and report it.
    /// </summary>
    private async Task LeaveOutWhatIsNotServedAsync()
    {
        string probe = NewDirectory("probe");
        await File.WriteAllTextAsync(
            Path.Combine(probe, "probe.csproj"),
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><TargetFramework>net11.0</TargetFramework></PropertyGroup>
              <ItemGroup><PackageReference Include="ReplicatedState.Abstractions" Version="{Build.Version}" /></ItemGroup>
            </Project>
            """);
        using Process restore = new DotnetCommand(Home).Start(probe, ["restore"]);
        string said = await restore.StandardOutput.ReadToEndAsync();
        await restore.WaitForExitAsync();
        if (restore.ExitCode == 0 || !said.Contains("MessagePackAnalyzer", StringComparison.Ordinal))
            return;
        Console.Error.WriteLine("!!! THE REGISTRY DOESN'T SERVE MessagePackAnalyzer: the packages are tested without it.");
        await File.WriteAllTextAsync(
            Path.Combine(_root, "Directory.Build.props"),
            """<Project><ItemGroup><PrunePackageReference Include="MessagePackAnalyzer" Version="999.0.0" /></ItemGroup></Project>""");
    }

    /// <summary>Installs the template once for all tests, because a second installation in their home would conflict.</summary>
    public Task InstallTemplateAsync() => _installed ??=
        new DotnetCommand(Home).RunAsync(_root, "new", "install", Path.Combine(Feed, $"ReplicatedState.Templates.{Build.Version}.nupkg"));

    /// <summary>Creates an empty directory whose projects find the packages.</summary>
    public string NewDirectory(string name, bool withConfiguration = true)
    {
        string directory = Path.Combine(_root, name);
        Directory.CreateDirectory(directory);
        Directory.CreateDirectory(Home);
        if (!withConfiguration)
            return directory;
        File.WriteAllText(
            Path.Combine(directory, "nuget.config"),
            $"""
            <configuration>
              <packageSources>
                <add key="packed" value="{Feed}" />
              </packageSources>
            </configuration>
            """);
        return directory;
    }

    public ValueTask DisposeAsync()
    {
        Directory.Delete(_root, recursive: true);
        return ValueTask.CompletedTask;
    }
}

/// <summary>The tests that share the feed. They don't run in parallel.</summary>
[CollectionDefinition(nameof(PackedFeed))]
public sealed class PackedFeedUsers : ICollectionFixture<PackedFeed>, ICollectionFixture<Nodes.Deployment.Images>;
