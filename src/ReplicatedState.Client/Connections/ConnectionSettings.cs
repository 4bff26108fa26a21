using System.Net.Security;
using ReplicatedState.Client.Tcp;

namespace ReplicatedState.Client.Connections;

/// <summary>How connections are opened and kept, on every transport.</summary>
internal sealed record ConnectionSettings
{
    /// <summary>The transports that a dialler offers besides gRPC.</summary>
    public IReadOnlyList<TransportUpgrade> Upgrades { get; init; } = [TcpDialledStream.Upgrade];

    /// <summary>Creates the connector of a connection.</summary>
    public required Func<NodeConnector> Connect { get; init; }

    public required HostLookup Lookup { get; init; }

    /// <summary>Chooses among the addresses of the dialled name; null if all are the same node's.</summary>
    public HostChoice? Choice { get; init; }

    /// <summary>Returns <c>host:port</c> to connect to in place of the dialled one, or null.</summary>
    public Func<string?>? Detour { get; init; }

    /// <summary>TLS as the framework configures it, above what the connector does; null for none.</summary>
    public required SslClientAuthenticationOptions? Tls { get; init; }

    public required TimeSpan ConnectTimeout { get; init => field = AtMostADay(value); }

    /// <summary>How long a connection without streams is kept open.</summary>
    public required TimeSpan IdleTimeout { get; init => field = AtMostADay(value); }

    /// <summary>How long a connection is used.</summary>
    public required TimeSpan MaxAge { get; init; }

    /// <summary>When a silent connection is pinged, and when it is closed; null for never.</summary>
    public required (TimeSpan Interval, TimeSpan Timeout)? KeepAlive
    {
        get;
        init => field = value is var (interval, timeout) ? (AtMostADay(interval), AtMostADay(timeout)) : null;
    }

    /// <summary>The largest message that this end receives, in bytes.</summary>
    public required int ReceivedBytesMax { get; init; }

    /// <summary>Whether <see cref="UnsentBytes"/> are limited on the TCP transport too. HTTP/2 always needs that.</summary>
    public bool LimitsUnsentBytes { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>Polly refuses more, and timers refuse 50 days. A huge value is a common way to ask for no limit.</summary>
    public static TimeSpan AtMostADay(TimeSpan time) => new(Math.Min(time.Ticks, TimeSpan.TicksPerDay));

    /// <summary>Adds a message's overhead without an overflow, because <see cref="int.MaxValue"/> asks for no limit.</summary>
    public static int WithOverhead(int bytes, int overhead) => (int)Math.Min((long)bytes + overhead, Array.MaxLength);
}
