using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>Tells systemd when the application has started and when it begins to stop, as sd_notify(3) describes.</summary>
/// <remarks>
/// The start doesn't wait for a majority. Otherwise <c>systemctl start</c> would block on the first node, and systemd would end it.
/// </remarks>
internal sealed partial class SystemdNotifier(IHostApplicationLifetime lifetime, ILogger<SystemdNotifier> logger) : IHostedService
{
    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (Environment.GetEnvironmentVariable("NOTIFY_SOCKET") is { Length: > 0 } path)
        {
            lifetime.ApplicationStarted.Register(() => Send(path, "READY=1"));
            lifetime.ApplicationStopping.Register(() => Send(path, "STOPPING=1"));
        }

        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private void Send(string path, string state)
    {
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified) { SendTimeout = 5_000 };
            // A leading @ stands for the zero byte of an abstract socket.
            socket.SendTo(Encoding.ASCII.GetBytes(state), new UnixDomainSocketEndPoint(path[0] == '@' ? $"\0{path[1..]}" : path));
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            LogNotSent(state, path, error.Message);
        }
    }

    [LoggerMessage(
        330, LogLevel.Warning, "{State} couldn't be sent to systemd at {Path} (NOTIFY_SOCKET): {Cause}. Let the node reach that socket.")]
    private partial void LogNotSent(string state, string path, string cause);
}
