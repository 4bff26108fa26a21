using System.Diagnostics;
using System.Text;
using System.Text.Json;

namespace ReplicatedState.Integration.Nodes;

/// <summary>
/// The bank sample as a separate process, either a node or the demonstration, or another program that hosts a node. Disposing it stops all
/// of its processes.
/// </summary>
internal sealed class BankProcess : IAsyncDisposable
{
    private static readonly HttpClient Http = new() { Timeout = Eventually.Patience };
    private readonly StringBuilder _output = new();
    private readonly Process _process;

    private BankProcess(Process process) => _process = process;

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    public int ExitCode => _process.ExitCode;

    /// <summary>Everything printed so far.</summary>
    public string Output
    {
        get
        {
            lock (_output)
                return _output.ToString();
        }
    }

    public static BankProcess Start(IEnumerable<string> arguments, params (string Name, string Value)[] environment) =>
        StartProgram(Build.BankPath, arguments, environment);

    public static BankProcess StartProgram(string program, IEnumerable<string> arguments, params (string Name, string Value)[] environment)
        => StartCommand(["dotnet", program, .. arguments], environment);

    public static BankProcess StartCommand(string[] command, params (string Name, string Value)[] environment)
    {
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach ((string name, string value) in environment)
            start.Environment[name] = value;
        var bank = new BankProcess(new Process { StartInfo = start });
        bank._process.OutputDataReceived += (_, line) => bank.Remember(line.Data);
        bank._process.ErrorDataReceived += (_, line) => bank.Remember(line.Data);
        bank._process.Start();
        bank._process.BeginOutputReadLine();
        bank._process.BeginErrorReadLine();
        return bank;
    }

    /// <summary>Gets the status from the HTTP endpoint, or null without a response.</summary>
    public static async Task<JsonElement?> StatusAsync(int httpPort)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(await Http.GetStringAsync($"http://127.0.0.1:{httpPort}/consensus/status"));
            return document.RootElement.Clone();
        }
        catch (HttpRequestException)
        {
            return null;
        }
        catch (TaskCanceledException)
        {
            return null;
        }
    }

    /// <summary>Whether the node reports that it is ready.</summary>
    public static async Task<bool> IsReadyAsync(int httpPort)
    {
        try
        {
            using HttpResponseMessage answer = await Http.GetAsync($"http://127.0.0.1:{httpPort}/consensus/health/ready");
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
        catch (TaskCanceledException)
        {
            return false;
        }
    }

    public Task SaysAsync(string words) =>
        Eventually.HoldsAsync(
            $"the process to say '{words}'", () => Task.FromResult(Output.Contains(words, StringComparison.Ordinal)), () => Output);

    public void Kill() => _process.Kill();

    /// <summary>Closes its standard input, upon which a node with a parent process stops.</summary>
    public void LetGo() => _process.StandardInput.Close();

    public async Task EndsAsync()
    {
        try
        {
            await _process.WaitForExitAsync().WaitAsync(Eventually.Patience);
        }
        catch (TimeoutException)
        {
            Assert.Fail($"The process didn't end. Its output:{Environment.NewLine}{Output}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private void Remember(string? line)
    {
        lock (_output)
            _output.AppendLine(line);
    }
}
