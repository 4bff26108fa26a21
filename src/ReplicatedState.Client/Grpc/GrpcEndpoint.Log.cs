using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Grpc;

public sealed partial class GrpcEndpoint
{
    [LoggerMessage(80, LogLevel.Debug, "The stream to {Address} is open ({Transport}).")]
    private static partial void LogOpened(ILogger logger, string address, string transport);

    [LoggerMessage(81, LogLevel.Debug, "The stream to {Address} could not be opened: {Reason}")]
    private static partial void LogNotOpened(ILogger logger, string address, string reason);

    [LoggerMessage(82, LogLevel.Debug, "The stream to {Address} ended: {Reason}")]
    private static partial void LogEnded(ILogger logger, string address, string reason);

    [LoggerMessage(
        84,
        LogLevel.Warning,
        "The client sends no calls to {Address}: {Reason}. Check its Endpoints, unless the address has just been given to another node.")]
    private static partial void LogForeign(ILogger logger, string address, string reason);

    [LoggerMessage(
        85,
        LogLevel.Warning,
        "The client moves from the cluster {Former} to {Next} (GUID/epoch) at {Address}, which may lack earlier writes. "
            + "If the cluster wasn't restored, recovered or formed again, check which node has that address.")]
    private static partial void LogMoved(ILogger logger, ClusterIdentity former, ClusterIdentity next, string address);
}
