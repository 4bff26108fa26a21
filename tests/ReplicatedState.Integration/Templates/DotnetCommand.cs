using System.Diagnostics;

namespace ReplicatedState.Integration.Templates;

/// <summary>Runs the SDK, optionally with a separate home directory as on a new machine.</summary>
internal sealed class DotnetCommand(string? home = null)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(8);

    /// <summary>Runs a command to its end and returns its output. Fails the test if the exit code isn't 0.</summary>
    public Task<string> RunAsync(string directory, params string[] arguments) => RunAsync(Start(directory, arguments));

    /// <summary>Runs another program under the same conditions.</summary>
    public Task<string> RunProgramAsync(string directory, string program, params string[] arguments) =>
        RunAsync(Start(program, directory, arguments));

    /// <summary>Waits in the same way for a command that was started.</summary>
    public static async Task<string> RunAsync(Process started)
    {
        using Process process = started;
        Task<string> output = process.StandardOutput.ReadToEndAsync();
        Task<string> errors = process.StandardError.ReadToEndAsync();
        try
        {
            await process.WaitForExitAsync().WaitAsync(Patience);
        }
        finally
        {
            if (!process.HasExited)
                process.Kill(entireProcessTree: true);
        }

        string said = await output + await errors;
        Assert.True(
            process.ExitCode == 0,
            $"{process.StartInfo.FileName} {string.Join(' ', process.StartInfo.ArgumentList)} ended with "
            + $"{process.ExitCode}:{Environment.NewLine}{said}");
        return said;
    }

    /// <summary>Starts it and returns at once.</summary>
    public Process Start(string directory, IEnumerable<string> arguments, params (string Name, string Value)[] environment) =>
        // The SDK that runs these tests, and not the first one in the search path.
        Start(Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet", directory, arguments, environment);

    private Process Start(string program, string directory, IEnumerable<string> arguments, params (string Name, string Value)[] environment)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = directory,
            RedirectStandardOutput = true,
            RedirectStandardError = true
        };
        if (home is not null)
        {
            start.Environment["HOME"] = home;
            start.Environment["DOTNET_CLI_HOME"] = home;
            start.Environment["NUGET_PACKAGES"] = Path.Combine(home, "packages");
        }

        start.Environment["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1";
        start.Environment["DOTNET_NOLOGO"] = "1";
        // A build server would inherit the output streams and keep them open.
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        start.Environment.TryAdd("UseSharedCompilation", "false"); // .ci/run has a compiler server already
        // The MSBuild settings of the test host don't apply to this build.
        start.Environment.Remove("MSBuildSDKsPath");
        start.Environment.Remove("MSBUILD_EXE_PATH");
        start.Environment.Remove("MSBuildExtensionsPath");
        foreach ((string name, string value) in environment)
            start.Environment[name] = value;
        return Process.Start(start)!;
    }
}
