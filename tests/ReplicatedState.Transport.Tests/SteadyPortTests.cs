using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Transport.Tcp;
using ReplicatedState.Transport.Tests.Hosts;
using FileHandleType = Microsoft.AspNetCore.Connections.FileHandleType;

namespace ReplicatedState.Transport.Tests;

/// <summary>The port that accepts peers and clients.</summary>
public abstract class SteadyPortTests(bool isTcp) : EveryTransport(isTcp)
{
    public sealed class OverGrpc() : SteadyPortTests(isTcp: false);

    public sealed class OverTcp() : SteadyPortTests(isTcp: true);

    [Theory]
    [InlineData(1, 0)]
    [InlineData(SteadyPort.FailuresBeforeWarning + 1, 1)]
    public async Task Connections_are_accepted_after_failures_and_only_lasting_ones_are_logged(int failures, int warnings)
    {
        using var log = new ListLogger();
        await using IConnectionListener port = await ListenAsync(failures, log.CreateLogger("port"));
        using var dialled = new TcpClient("127.0.0.1", ((IPEndPoint)port.EndPoint).Port);

        await using ConnectionContext? accepted = await port.AcceptAsync().AsTask().WaitAsync(Wait.Limit);

        Assert.NotNull(accepted);
        Assert.Equal(warnings, log.Lines.Count(static line => line.Text.Contains("can't accept", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task Failures_with_waits_between_them_are_logged_unless_diallers_cause_them(bool areResets, int warnings)
    {
        using var log = new ListLogger();
        await using IConnectionListener port =
            await ListenAsync(SteadyPort.FailuresBeforeWarning + 1, log.CreateLogger("port"), failure: async () =>
            {
                await Task.Delay(1);
                return areResets ? new SocketException((int)SocketError.ConnectionReset) : new InsufficientMemoryException();
            });
        using var dialled = new TcpClient("127.0.0.1", ((IPEndPoint)port.EndPoint).Port);

        await using ConnectionContext? accepted = await port.AcceptAsync().AsTask().WaitAsync(Wait.Limit);

        Assert.NotNull(accepted);
        Assert.Equal(warnings, log.Lines.Count(static line => line.Text.Contains("can't accept", StringComparison.Ordinal)));
    }

    /// <summary>As without a free file descriptor, which a test can't cause in a process that it shares.</summary>
    [Fact]
    public async Task A_lasting_failure_of_the_system_call_is_logged()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux shuts a listening socket down.");
        using var log = new ListLogger();
        using Socket listening = SocketTransportOptions.CreateDefaultBoundListenSocket(new IPEndPoint(IPAddress.Loopback, 0));
        var endpoint = new FileHandleEndPoint((ulong)listening.Handle, FileHandleType.Tcp);
        await using IConnectionListener port = await ListenAsync(failures: 0, log.CreateLogger("port"), endpoint);
        listening.Shutdown(SocketShutdown.Both);

        Task<ConnectionContext?> accepted = Task.Run(() => port.AcceptAsync().AsTask());

        await Wait.UntilAsync(() => log.Lines.Any(static line => line.Text.Contains("can't accept")), "the failure is logged");
        await port.UnbindAsync();
        Assert.Null(await accepted.WaitAsync(Wait.Limit));
    }

    [Fact]
    public async Task The_kernel_probes_an_idle_connection()
    {
        await using IConnectionListener port = await ListenAsync(failures: 0);
        using var dialled = new TcpClient("127.0.0.1", ((IPEndPoint)port.EndPoint).Port);

        await using ConnectionContext accepted = (await port.AcceptAsync())!;

        Socket socket = accepted.Features.Get<IConnectionSocketFeature>()!.Socket;
        Assert.NotEqual(0, (int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive)!);
    }

    [Fact]
    public async Task Closing_the_port_ends_the_wait_for_a_connection()
    {
        await using IConnectionListener port = await ListenAsync(failures: 3);
        Task<ConnectionContext?> accepted = port.AcceptAsync().AsTask();

        await port.UnbindAsync();

        Assert.Null(await accepted.WaitAsync(Wait.Limit));
    }

    private ValueTask<IConnectionListener> ListenAsync(
        int failures, ILogger? logger = null, EndPoint? endpoint = null, Func<Task<Exception>>? failure = null)
    {
        IConnectionListenerFactory real = IsTcp
            ? new TcpPort()
            : new KestrelPort(new SocketTransportOptions(), NullLoggerFactory.Instance);
        return new SteadyPort(new FailingPort(real, failures, failure), TimeProvider.System, logger ?? NullLogger.Instance)
            .BindAsync(endpoint ?? new IPEndPoint(IPAddress.Loopback, 0));
    }

    private sealed class FailingPort(IConnectionListenerFactory real, int failures, Func<Task<Exception>>? failure)
        : IConnectionListenerFactory, IConnectionListener
    {
        private IConnectionListener? _listener;

        public EndPoint EndPoint => _listener!.EndPoint;

        public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
        {
            _listener = await real.BindAsync(endpoint, cancellationToken);
            return this;
        }

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            if (failures-- <= 0)
                return await _listener!.AcceptAsync(cancellationToken);
            throw failure is null ? new InsufficientMemoryException() : await failure();
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => _listener!.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => _listener!.DisposeAsync();
    }
}
