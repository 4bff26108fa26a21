using Microsoft.Extensions.Logging;

namespace ReplicatedState.Runtime.Tests.Node.Harness;

/// <summary>The log lines of a node.</summary>
internal sealed class CapturedLog : ILoggerFactory, ILogger
{
    private readonly List<string> _lines = [];

    /// <summary>Whether each line throws after it was captured.</summary>
    public bool Throws { get; set; }

    /// <summary>Runs on the logging thread, after a line was captured.</summary>
    public Action? OnLine { get; set; }

    /// <summary>How many lines contain a text.</summary>
    public int Count(string text)
    {
        lock (_lines)
            return _lines.Count(line => line.Contains(text, StringComparison.Ordinal));
    }

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        lock (_lines)
            _lines.Add(formatter(state, exception));
        OnLine?.Invoke();
        if (Throws)
            throw new IOException("The log's disk is full.");
    }

    public void Dispose()
    {
    }
}
