using ReplicatedState.Integration.Templates;

namespace ReplicatedState.Integration.Packages;

[Collection(nameof(PackedFeed))]
public sealed class PublishTests(PackedFeed feed)
{
    [Fact]
    public async Task Data_directories_of_nodes_inside_the_project_are_not_published()
    {
        string project = feed.NewDirectory("Published");
        Write("Published.csproj", $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="ReplicatedState" Version="{Build.Version}" />
              </ItemGroup>
            </Project>
            """);
        Write("Program.cs", "System.Console.WriteLine();");
        string[] ofNodes =
        [
            "data/node.json", "data/encodings.json", "data/raft/a.json", "data/snap/1/b.json", "nodes/n 2/node.json",
            "nodes/n 2/raft/format.json"
        ];
        string[] ofTheApplication = ["appsettings.json", "data/prices.json", "catalog/node.json"];
        foreach (string file in ofNodes.Concat(ofTheApplication))
            Write(file, "{}");

        await new DotnetCommand(feed.Home).RunAsync(project, "publish", "-c", "Release", "-o", "out");

        string output = Path.Combine(project, "out");
        Assert.All(ofTheApplication, file => Assert.True(File.Exists(Path.Combine(output, file)), file));
        Assert.All(ofNodes, file => Assert.False(File.Exists(Path.Combine(output, file)), file));

        void Write(string name, string text)
        {
            string path = Path.Combine(project, name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, text);
        }
    }
}
