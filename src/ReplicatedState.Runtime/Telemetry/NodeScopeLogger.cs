using Microsoft.Extensions.Logging;
using ReplicatedState.Runtime.Options;

namespace ReplicatedState.Runtime.Telemetry;

/// <summary>Logs within a scope that names the node and its cluster, so that the collected logs of all nodes can be told apart.</summary>
/// <remarks>A provider that throws loses its line. All replicas log the same events, so its exception could stop them all.</remarks>
internal sealed class NodeScopeLogger(ILogger logger, NodeOptions options) : ILogger
{
    private static readonly Func<ILogger, string, string, IDisposable?> Scope =
        LoggerMessage.DefineScope<string, string>("Node {NodeId} of {ClusterId}");

    /// <inheritdoc/>
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => logger.BeginScope(state);

    /// <inheritdoc/>
    public bool IsEnabled(LogLevel logLevel) => logger.IsEnabled(logLevel);

    /// <inheritdoc/>
    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        try
        {
            using (Scope(logger, options.Name, options.ClusterLabel))
                logger.Log(logLevel, eventId, state, exception, formatter);
        }
        catch (Exception)
        {
            // There is nowhere to report it.
        }
    }
}
