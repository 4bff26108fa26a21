using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Client.Connections;

namespace ReplicatedState.Client.Grpc;

/// <summary>Creates endpoints that reach the nodes of one cluster over gRPC.</summary>
public sealed partial class GrpcEndpointFactory(ReplicatedStateClientOptions options, ILoggerFactory? loggers = null)
    : IClientEndpointFactory
{
    private readonly ILogger<GrpcEndpoint> _logger = (loggers ?? NullLoggerFactory.Instance).CreateLogger<GrpcEndpoint>();
    private readonly ClusterPin _cluster = new(options);

    /// <inheritdoc/>
    public IClientEndpoint Create(string address)
    {
        options.OnUnusableFiles ??= problem => LogNotReloaded(new TolerantLogger(_logger), problem);
        return new GrpcEndpoint(address, options, _cluster, _logger);
    }

    [LoggerMessage(86, LogLevel.Warning, "The changed certificate files can't be used, so the client keeps those from before: {Problem}")]
    private static partial void LogNotReloaded(ILogger logger, string problem);
}
