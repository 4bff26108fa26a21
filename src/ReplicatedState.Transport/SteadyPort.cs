using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.Extensions.Logging;

namespace ReplicatedState.Transport;

/// <summary>Keeps a node's port open for new connections, on every transport.</summary>
/// <remarks>
/// Kestrel accepts nothing more after one exception, such as a passing lack of memory. Its socket still listens, so probes notice nothing.
/// </remarks>
internal sealed partial class SteadyPort(IConnectionListenerFactory port, TimeProvider time, ILogger logger) : IConnectionListenerFactory
{
    /// <summary>Single failures are normal: a dialler may reset its connection before it is accepted.</summary>
    public const int FailuresBeforeWarning = 100;

    public static readonly TimeSpan DelayAfterFailure = TimeSpan.FromMilliseconds(10);

    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(await port.BindAsync(endpoint, cancellationToken).ConfigureAwait(false), time, logger);

    [LoggerMessage(
        73,
        LogLevel.Warning,
        "The endpoint {Endpoint} for peers and clients can't accept connections, and keeps trying. "
            + "Check the process's limits of open files and memory. Reason: {Reason}")]
    private static partial void LogNotAccepting(ILogger logger, EndPoint endpoint, string reason);

    /// <summary>.NET words the process's limit of open files as the system's.</summary>
    private static string ReasonOf(Exception failure) =>
        failure is SocketException { SocketErrorCode: SocketError.TooManyOpenSockets } ? "Too many open files" : failure.Message;

    private sealed class Listener(IConnectionListener listener, TimeProvider time, ILogger logger) : IConnectionListener
    {
        public EndPoint EndPoint => listener.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            Exception? failure = null;
            for (long failures = 0; ; failures++)
            {
                bool hasWaited = false;
                try
                {
                    // Logging and waiting need memory too, so they are inside.
                    if (failures == FailuresBeforeWarning)
                        LogNotAccepting(logger, EndPoint, ReasonOf(failure!));
                    if (failure is not null)
                        await Task.Delay(DelayAfterFailure, time, cancellationToken).ConfigureAwait(false);
                    ValueTask<ConnectionContext?> accepting = listener.AcceptAsync(cancellationToken);
                    hasWaited = !accepting.IsCompleted;
                    return WatchedByKernel(await accepting.ConfigureAwait(false));
                }
                catch (Exception e) when (!cancellationToken.IsCancellationRequested)
                {
                    failure = e;
                    if (hasWaited && e is SocketException)
                        failures = 0; // the port works, also if only probes come, which reset their connections
                }
            }
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => listener.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => listener.DisposeAsync();

        /// <summary>Without pings, an idle client whose host has vanished would count towards the connection limit for ever.</summary>
        private static ConnectionContext? WatchedByKernel(ConnectionContext? connection)
        {
            try
            {
                connection?.Features.Get<IConnectionSocketFeature>()?.Socket
                    .SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                // The connection has ended already, which its first read reports.
            }

            return connection;
        }
    }
}
