using System.Diagnostics;

namespace BankSample.Demonstration;

/// <summary>One node of the demonstration: a process that runs this same program.</summary>
internal sealed class NodeProcess : IAsyncDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(20);
    private readonly Lock _logLock = new();

    /// <summary>The display reads the process while the demonstration replaces it.</summary>
    private readonly Lock _processLock = new();
    private readonly string _peers;
    private Process? _process;
    private StreamWriter? _log;
    private bool _stopRequested;

    public NodeProcess(string name, int peerPort, int httpPort, string dataDirectory, string peers)
    {
        Name = name;
        PeerPort = peerPort;
        HttpPort = httpPort;
        DataDirectory = dataDirectory;
        _peers = peers;
        LogPath = dataDirectory + ".log";
    }

    public string Name { get; }

    public int PeerPort { get; }

    public int HttpPort { get; }

    public string DataDirectory { get; }

    /// <summary>The file with the output of the node's processes.</summary>
    public string LogPath { get; }

    public int? ProcessId
    {
        get
        {
            lock (_processLock)
                return _process is { HasExited: false } process ? process.Id : null;
        }
    }

    /// <summary>Whether the process ended without having been killed or asked to stop.</summary>
    public bool ExitedUnexpectedly
    {
        get
        {
            lock (_processLock)
                return !_stopRequested && _process is { HasExited: true };
        }
    }

    /// <summary>The exit code of the last process; null while it runs.</summary>
    public int? ExitCode
    {
        get
        {
            lock (_processLock)
                return _process is { HasExited: true } process ? process.ExitCode : null;
        }
    }

    public void Start()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(LogPath)!);
        lock (_logLock)
            _log ??= new StreamWriter(LogPath, append: true) { AutoFlush = true };
        var start = new ProcessStartInfo(Environment.ProcessPath!)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true
        };
        if (Path.GetFileNameWithoutExtension(start.FileName) == "dotnet")
            start.ArgumentList.Add(Environment.GetCommandLineArgs()[0]);
        foreach (string argument in (string[])
        [
            "node", Name, "--data", DataDirectory, "--peers", _peers, "--http-port", $"{HttpPort}", "--with-parent"
        ])
            start.ArgumentList.Add(argument);
        var process = new Process { StartInfo = start };
        process.OutputDataReceived += (_, line) => Log(line.Data);
        process.ErrorDataReceived += (_, line) => Log(line.Data);
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        lock (_processLock)
        {
            _process?.Dispose();
            _process = process;
            _stopRequested = false;
        }
    }

    /// <summary>Kills the process (kill -9), so that it can neither flush data nor notify other nodes.</summary>
    public async Task KillAsync()
    {
        _stopRequested = true;
        if (_process is not { } process)
            return;
        if (!process.HasExited)
            process.Kill();
        await process.WaitForExitAsync();
    }

    /// <summary>Asks the process to stop, and waits until it has ended.</summary>
    /// <returns>False if it had to be killed.</returns>
    public async Task<bool> StopAsync()
    {
        if (_process is not { HasExited: false } process)
            return true;
        _stopRequested = true;
        process.StandardInput.Close();
        try
        {
            await process.WaitForExitAsync().WaitAsync(StopTimeout);
            return true;
        }
        catch (TimeoutException)
        {
            await KillAsync();
            return false;
        }
    }

    /// <summary>Returns the last lines of the log, for error messages.</summary>
    public string LogTail(int lines) => string.Join(Environment.NewLine, ReadLog().TakeLast(lines));

    public IEnumerable<string> ReadLog()
    {
        if (!File.Exists(LogPath))
            yield break;

        // Windows refuses File.ReadLines while the log is open for writing.
        using var log = new StreamReader(LogPath, new FileStreamOptions { Share = FileShare.ReadWrite });
        while (log.ReadLine() is { } line)
            yield return line;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        lock (_processLock)
        {
            _process?.Dispose();
            _process = null;
        }

        lock (_logLock)
        {
            _log?.Dispose();
            _log = null;
        }
    }

    private void Log(string? line)
    {
        if (line is null)
            return;
        lock (_logLock)
            _log?.WriteLine(line);
    }
}
