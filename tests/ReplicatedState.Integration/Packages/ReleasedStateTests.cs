using System.Formats.Tar;
using System.IO.Compression;
using ReplicatedState.Integration.Templates;

namespace ReplicatedState.Integration.Packages;

/// <summary>
/// Compatibility with earlier releases. tests/Released has a folder for each release, with a program that uses its public API and a data
/// directory that this program filled.
/// </summary>
[Collection(nameof(PackedFeed))]
public sealed class ReleasedStateTests(PackedFeed feed)
{
    private static readonly string Key = Convert.ToBase64String(new byte[32]);

    public static TheoryData<string> Releases =>
        [.. Directory.EnumerateDirectories(Path.Combine(Build.RepositoryRoot, "tests", "Released"))
            .Select(static release => Path.GetFileName(release))
            .Order(StringComparer.Ordinal)];

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task A_program_of_an_earlier_release_compiles_and_reads_its_state_with_and_without_encryption(string release)
    {
        string released = Path.Combine(Build.RepositoryRoot, "tests", "Released", release);
        string project = feed.NewDirectory($"released-{release}");
        foreach (string file in Directory.EnumerateFiles(Path.Combine(released, "PublicApi")))
            File.Copy(file, Path.Combine(project, Path.GetFileName(file)));

        // The one change that the upgrade asks of a program.
        string csproj = Path.Combine(project, "PublicApi.csproj");
        File.WriteAllText(csproj, File.ReadAllText(csproj).Replace(">net10.0<", ">net11.0<", StringComparison.Ordinal));

        await RunAsync("plain");
        await RunAsync(
            "encrypted", "--no-build", "-e", "CONSENSUS_SECURITY__ENABLE_ENCRYPTION=true", "-e", $"CONSENSUS_ENCRYPTION_KEY={Key}");
        Assert.True(File.Exists(Path.Combine(project, "encrypted", "data", "node", "keys")));

        async Task RunAsync(string name, params string[] options)
        {
            string data = Directory.CreateDirectory(Path.Combine(project, name)).FullName;
            await using (var packed = new GZipStream(File.OpenRead(Path.Combine(released, "data.tar.gz")), CompressionMode.Decompress))
                await TarFile.ExtractToDirectoryAsync(packed, data, overwriteFiles: false);
            string said = await new DotnetCommand(feed.Home).RunAsync(
                project, ["run", .. options, $"-p:Feed={feed.Feed}", $"-p:Version={Build.Version}", "--", Path.Combine(data, "data")]);
            Assert.EndsWith("compat: ok", said.TrimEnd(), StringComparison.Ordinal);
        }
    }
}
