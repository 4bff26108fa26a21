using ReplicatedState.Integration.Templates;

namespace ReplicatedState.Integration.Packages;

/// <summary>Projects with single packages, with several, and with packages of two releases.</summary>
[Collection(nameof(PackedFeed))]
public sealed class PackageChoiceTests(PackedFeed feed)
{
    private const string Machine =
        """
        using MessagePack;
        using ReplicatedState;

        [Union(0, typeof(Opened))]
        [Union(1, typeof(Closed))]
        public interface IDoorEvent;
        public sealed record Opened(string Door) : IDoorEvent;
        public sealed record Closed(string Door) : IDoorEvent;

        [ReplicatedStateMachine("doors")]
        [Emits<IDoorEvent>(Name = "Door")]
        public sealed partial class Doors
        {
            [State] private readonly SortedSet<string> _open = new(StringComparer.Ordinal);

            [Command]
            public int Open(string door, CommandContext context)
            {
                _open.Add(door);
                context.Emit<IDoorEvent>(new Opened(door));
                return _open.Count;
            }
        }
        """;

    private const string Node =
        """
        using Microsoft.Extensions.DependencyInjection;

        var builder = WebApplication.CreateBuilder(args);
        builder.Logging.ClearProviders();
        builder.AddReplicatedState(consensus =>
        {
            consensus.BindPort = int.Parse(args[0]);
            consensus.HttpPort = int.Parse(args[1]);
            consensus.Storage.Path = args[2];
        }).AddStateMachine<Doors>();
        await using var app = builder.Build();
        app.MapReplicatedState();
        await app.StartAsync();
        Console.WriteLine($"open: {await app.Services.GetRequiredService<IDoorsClient>().OpenAsync("front")}");
        await app.StopAsync();
        """;

    [Fact]
    public async Task A_project_with_machines_and_a_console_client_need_no_web_server()
    {
        string directory = feed.NewDirectory("doors");
        await WriteAsync(
            directory,
            "Doors",
            "Microsoft.NET.Sdk",
            "Library",
            Machine,
            $"""<PackageReference Include="ReplicatedState.Abstractions" Version="{Build.Version}" />""");
        await WriteAsync(directory, "Bell", "Microsoft.NET.Sdk", "Exe", """Console.WriteLine(new DoorsClient(new ReplicatedState.Client.ReplicatedStateClient(new() { Endpoints = { "127.0.0.1:1" } }).Machine()).GetType().Name);""", $"""
            <PackageReference Include="ReplicatedState.Client" Version="{Build.Version}" />
            <ProjectReference Include="../Doors/Doors.csproj" />
            """);

        var dotnet = new DotnetCommand(feed.Home);
        Assert.Contains(
            "DoorsClient",
            await dotnet.RunAsync(Path.Combine(directory, "Bell"), "run", "-p:TreatWarningsAsErrors=true"),
            StringComparison.Ordinal);
        string assets = await File.ReadAllTextAsync(Path.Combine(directory, "Bell", "obj", "project.assets.json"));
        Assert.DoesNotContain("ReplicatedState.AspNetCore", assets, StringComparison.Ordinal);
        Assert.DoesNotContain("Microsoft.AspNetCore.App", assets, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("today")]
    [InlineData("0.1.0-b74f02a")]
    public async Task A_node_package_works_with_a_newer_package_of_its_machines(string release)
    {
        string directory = feed.NewDirectory($"beside-{release}");
        string version = release == "today" ? Build.Version : release;
        await WriteAsync(directory, "Node", "Microsoft.NET.Sdk.Web", "Exe", Node, $"""
            <PackageReference Include="ReplicatedState" Version="{version}" />
            <PackageReference Include="ReplicatedState.Abstractions" Version="{Build.Version}" />
            """);
        await File.WriteAllTextAsync(Path.Combine(directory, "Node", "Doors.cs"), Machine);
        string released = Path.Combine(Build.RepositoryRoot, "tests", "Released", release.Split('-')[^1], "packages");

        string said = await new DotnetCommand(feed.Home).RunAsync(
            Path.Combine(directory, "Node"),
            "run",
            $"-p:RestoreAdditionalProjectSources={released}",
            "--",
            $"{Nodes.Ports.Take()}",
            $"{Nodes.Ports.Take()}",
            Path.Combine(directory, "data"));

        Assert.Contains("open: 1", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_lines_for_OpenAPI_compile_with_that_package_alone()
    {
        string directory = feed.NewDirectory("described");
        await WriteAsync(
            directory,
            "Site",
            "Microsoft.NET.Sdk.Web",
            "Exe",
            "WebApplication.CreateBuilder().Services.AddOpenApi(options => options.AddReplicatedState());",
            $"""<PackageReference Include="ReplicatedState.OpenApi" Version="{Build.Version}" />""");

        string said = await new DotnetCommand(feed.Home).RunAsync(Path.Combine(directory, "Site"), "build");

        Assert.Contains(" 0 Warning(s)", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("net10.0", "3.2.0", "ReplicatedState needs .NET 11")]
    [InlineData("net11.0", "4.1.2", "ReplicatedState needs MessagePack 3, and the project has 4.1.2")]
    public async Task The_build_names_an_unsupported_framework_or_MessagePack(string framework, string messagePack, string cause)
    {
        string directory = feed.NewDirectory($"unsupported-{framework}");
        await WriteAsync(directory, "Doors", "Microsoft.NET.Sdk", "Library", Machine, $"""
            <PackageReference Include="ReplicatedState.Abstractions" Version="{Build.Version}" />
            <PackageReference Include="MessagePack" Version="{messagePack}" />
            """);
        string project = Path.Combine(directory, "Doors", "Doors.csproj");
        File.WriteAllText(project, File.ReadAllText(project).Replace("net11.0", framework, StringComparison.Ordinal));

        Exception failure =
            await Assert.ThrowsAnyAsync<Exception>(() => new DotnetCommand(feed.Home).RunAsync(directory, "build", project));

        Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
        Assert.Contains(" 1 Error(s)", failure.Message, StringComparison.Ordinal);
    }

    private static async Task WriteAsync(string directory, string name, string sdk, string output, string source, string references)
    {
        string project = Path.Combine(directory, name);
        Directory.CreateDirectory(project);
        await File.WriteAllTextAsync(Path.Combine(project, $"{name}.cs"), source);
        await File.WriteAllTextAsync(
            Path.Combine(project, $"{name}.csproj"),
            $"""
            <Project Sdk="{sdk}">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <OutputType>{output}</OutputType>
                <Nullable>enable</Nullable>
                <ImplicitUsings>enable</ImplicitUsings>
              </PropertyGroup>
              <ItemGroup>
                {references}
              </ItemGroup>
            </Project>
            """);
    }
}
