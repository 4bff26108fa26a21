using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Connections;

namespace ReplicatedState.AspNetCore.Observability;

/// <summary>Makes loggers that lose a line whose provider throws. The exception would fail a store, or stop the host.</summary>
internal sealed class TolerantLoggers(ILoggerFactory loggers) : ILoggerFactory
{
    /// <inheritdoc/>
    public ILogger CreateLogger(string categoryName) => new TolerantLogger(loggers.CreateLogger(categoryName));

    /// <inheritdoc/>
    public void AddProvider(ILoggerProvider provider) => loggers.AddProvider(provider);

    /// <inheritdoc/>
    public void Dispose()
    {
        // The application owns the factory.
    }
}
