using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Connections;

namespace ReplicatedState.AspNetCore.Endpoints;

/// <summary>Filters the log of the gRPC server's components. The node itself logs once who connects and why a stream ends.</summary>
internal sealed class PeerServerLoggers(ILoggerFactory loggers) : ILoggerFactory
{
    /// <inheritdoc/>
    public ILogger CreateLogger(string categoryName) =>
        new Filtered(loggers.CreateLogger(categoryName), isGrpc: categoryName.StartsWith("Grpc.", StringComparison.Ordinal));

    /// <inheritdoc/>
    public void AddProvider(ILoggerProvider provider) => loggers.AddProvider(provider);

    /// <inheritdoc/>
    public void Dispose()
    {
        // The application owns the factory.
    }

    private sealed class Filtered(ILogger logger, bool isGrpc) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => logger.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => logLevel >= (isGrpc ? LogLevel.Error : LogLevel.Warning) && logger.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel) && !IsLostConnection(exception)
                && (!isGrpc || logLevel == LogLevel.Critical || IsOwnFailure(eventId, exception)))
                logger.Log(logLevel, eventId, state, exception, formatter);
        }

        /// <summary>Kestrel logs it as critical when the kernel gives a connection up, as after the <see cref="SendTimeout"/>.</summary>
        private static bool IsLostConnection(Exception? exception) => exception?.GetBaseException() is SocketException
        {
            SocketErrorCode: SocketError.TimedOut or SocketError.HostUnreachable or SocketError.NetworkUnreachable,
        };

        /// <summary>
        /// gRPC also logs every broken connection as an error, often an <see cref="InvalidOperationException"/>. But nobody else would
        /// log a lack of memory.
        /// </summary>
        private static bool IsOwnFailure(EventId id, Exception? exception) =>
            id.Name == "ErrorExecutingServiceMethod" && exception is not null && !ConnectionFailure.IsOne(exception);
    }
}
