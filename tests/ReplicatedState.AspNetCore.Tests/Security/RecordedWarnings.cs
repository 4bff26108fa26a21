using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace ReplicatedState.AspNetCore.Tests.Security;

/// <summary>Keeps the messages from a level on.</summary>
internal sealed class RecordedWarnings(LogLevel least = LogLevel.Warning) : ILoggerProvider, ILoggerFactory, ILogger
{
    public ConcurrentQueue<string> Messages { get; } = new();

    /// <summary>A message with this text is recorded, and then fails.</summary>
    public string? ThrowsAt { get; set; }

    /// <summary>Runs on the logging thread, after a message was recorded.</summary>
    public Action<string>? OnMessage { get; set; }

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException("There is only this one.");

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= least;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel))
            return;
        string message = formatter(state, exception);
        Messages.Enqueue(message);
        OnMessage?.Invoke(message);
        if (ThrowsAt is { } text && message.Contains(text, StringComparison.Ordinal))
            throw new IOException("The log's disk is full.");
    }

    public void Dispose()
    {
        // Nothing to release.
    }
}
