using System.Diagnostics;
using System.Text;

namespace ReplicatedState.AspNetCore.Tests;

/// <summary>A program that a test runs. Disposing it ends the process.</summary>
internal sealed class ChildProcess : IAsyncDisposable
{
    private readonly StringBuilder _output = new();
    private readonly Process _process;

    public ChildProcess(string program, string directory, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = directory,
        };
        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) => Remember(line.Data);
        _process.ErrorDataReceived += (_, line) => Remember(line.Data);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Everything printed so far.</summary>
    public string Output
    {
        get
        {
            lock (_output)
                return _output.ToString();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    /// <summary>Runs a line of bash that must succeed, and returns what it printed.</summary>
    public static async Task<string> ShellAsync(string line)
    {
        await using var shell = new ChildProcess("bash", Repository.PathOf("."), "-o", "pipefail", "-c", line);
        await shell._process.WaitForExitAsync().WaitAsync(Integration.Eventually.Patience);
        Assert.True(shell._process.ExitCode == 0, $"{line} ended with {shell._process.ExitCode}: {shell.Output}");
        return shell.Output;
    }

    /// <summary>Skips the test unless these programs are installed.</summary>
    public static void Require(params string[] programs)
    {
        string[] folders = Environment.GetEnvironmentVariable("PATH")!.Split(Path.PathSeparator);
        foreach (string program in programs)
            Assert.SkipUnless(folders.Any(folder => File.Exists(Path.Combine(folder, program))), $"!!! {program} isn't installed.");
    }

    private void Remember(string? line)
    {
        lock (_output)
            _output.AppendLine(line);
    }
}
