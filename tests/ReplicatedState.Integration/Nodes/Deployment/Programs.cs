using ReplicatedState.Integration.Templates;

namespace ReplicatedState.Integration.Nodes.Deployment;

/// <summary>Programs of the operating system.</summary>
internal static class Programs
{
    /// <summary>The path of a program. Skips the test without it.</summary>
    public static string Require(string name)
    {
        string? path = Environment.GetEnvironmentVariable("PATH")?.Split(':')
            .Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);
        Assert.SkipWhen(path is null || !OperatingSystem.IsLinux(), $"!!! A DEPLOYMENT WAS NOT TESTED: that needs Linux and {name}.");
        return path;
    }

    /// <summary>The output of a program that must succeed.</summary>
    public static Task<string> RunAsync(string name, params string[] arguments) =>
        new DotnetCommand().RunProgramAsync(Path.GetTempPath(), Require(name), arguments);

    public static async Task EndsWithAsync(this BankProcess process, int exitCode)
    {
        await process.EndsAsync();
        Assert.True(process.ExitCode == exitCode, $"Exit code {process.ExitCode}:{Environment.NewLine}{process.Output}");
    }
}
