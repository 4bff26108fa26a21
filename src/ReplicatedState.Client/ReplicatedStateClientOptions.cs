using System.Net;
using System.Net.Security;
using ReplicatedState.Client.Connections;

namespace ReplicatedState.Client;

/// <summary>Settings of a <see cref="ReplicatedStateClient"/>. They are read once, when the client is created.</summary>
public sealed class ReplicatedStateClientOptions
{
    /// <summary>
    /// The nodes to contact first, as <c>host:port</c> of their endpoint for peers and clients. At least one. The client learns of other
    /// nodes from replies.
    /// </summary>
    public IList<string> Endpoints { get; } = [];

    /// <summary>
    /// The <c>cluster_id</c> of the nodes. The client sends no calls to a node that names another one. Null, the default: that of the first
    /// node that answers.
    /// </summary>
    public string? ClusterId { get; set; }

    /// <summary>
    /// The machine instance that <see cref="ReplicatedStateClient.Machine(string?)"/> uses if it is called without a name. Null, the
    /// default, is enough if the cluster hosts only one. Injected typed clients don't use it: pass their instance to
    /// <see cref="ReplicatedStateClientBuilder.AddStateMachine"/>.
    /// </summary>
    public string? Machine { get; set; }

    /// <summary>
    /// The maximum duration of a call, including all retries. A command also ends after half of <see cref="SessionTtl"/>. The default is
    /// 30 s; at most 49 days count.
    /// </summary>
    public TimeSpan CallTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long the client waits for a node's reply before it retries the call (<c>transport.timeout</c>). The default is 10 s. For
    /// commands and queries, it begins again when that connection delivers the result of an earlier call, or part of a slow reply.
    /// </summary>
    public TimeSpan AttemptTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>The timeout for opening a connection (<c>transport.connection_timeout</c>). The default is 5 s.</summary>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Whether the client pings silent connections (<c>transport.keep_alive</c>). The default is true.</summary>
    public bool KeepAlive { get; set; } = true;

    /// <summary>
    /// How long a connection must be silent before the client pings it (<c>transport.keep_alive_interval</c>). The default is 1 s.
    /// Less than 1 s over gRPC, or 100 ms over TCP, counts as that much.
    /// </summary>
    public TimeSpan KeepAliveInterval { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long the client waits for the reply to a ping (<c>transport.keep_alive_timeout</c>). After that it closes the connection and
    /// sends its calls to another node. Over gRPC a ping waits behind what is being sent, so on a slow link this must cover the upload
    /// of the largest command. The default is 4 s.
    /// </summary>
    public TimeSpan KeepAliveTimeout { get; set; } = TimeSpan.FromSeconds(4);

    /// <summary>
    /// The maximum size of an encoded command, query or result, in bytes (<c>transport.max_message_size</c>). At least 1024; the default is
    /// 4 MiB. Nodes cut pages of results and of events to it.
    /// </summary>
    public int MaxMessageSize { get; set; } = 4 * 1024 * 1024;

    /// <summary>
    /// The group's session lifetime. The client stops retrying a command after half of it, so that a retry never meets an expired session.
    /// The default is 10 min, which is that of every group: a higher value only lets commands wait longer for a cluster that is down.
    /// </summary>
    public TimeSpan SessionTtl { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>The retry and circuit breaker settings.</summary>
    public ResilienceOptions Resilience { get; set; } = new();

    /// <summary>TLS by certificate files, and the client's credentials.</summary>
    public ClientSecurityOptions Security { get; set; } = new();

    /// <summary>
    /// TLS as the framework configures it, instead of by the files in <see cref="Security"/>: which server certificates to accept, and
    /// which client certificate to present. Default: null.
    /// </summary>
    public SslClientAuthenticationOptions? Tls { get; set; }

    /// <summary>The time source; tests replace it. The default is the system clock.</summary>
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;

    /// <summary>
    /// Cancelling this token ends the watches with an <see cref="OperationCanceledException"/>; other calls continue. A client that is
    /// registered in a host gets the host's stopping token, because the host would otherwise wait for the open responses.
    /// </summary>
    public CancellationToken WatchesEnd { get; set; }

    /// <summary>Creates the connector for one channel. A node's own client replaces it by one with the node's certificates.</summary>
    internal Func<NodeConnector> Connect
    {
        get => field ??= () => new NodeConnector(Connector);
        set;
    }

    /// <summary>The share of this process's own traces in which calls get a span; null for no spans. A node's own client sets it.</summary>
    internal Func<double?> TraceSampleRate { get; set; } = static () => 1;

    /// <summary>Null except in a node's own client.</summary>
    internal IOwnNode? OwnNode { get; set; }

    /// <summary>Returns the addresses of a name; tests replace it.</summary>
    internal Func<string, CancellationToken, Task<IPAddress[]>> Resolve { get; set; } = Dns.GetHostAddressesAsync;

    /// <summary>A node's own client shares that of the lanes, which has the address of a leader that the client never dialled.</summary>
    internal HostLookup Lookup { get => field ??= new HostLookup(Resolve, TimeProvider); set; }

    /// <summary>Whether <see cref="Connect"/> adds TLS with a node's certificates.</summary>
    internal bool ConnectsByTls { get; set; }

    /// <summary>Told why changed certificate files can't be used.</summary>
    internal Action<string>? OnUnusableFiles { get; set; }

    /// <summary>How long a connection is used.</summary>
    internal TimeSpan ConnectionMaxAge =>
        Security.UsesTls || Tls is not null || ConnectsByTls || Security.TokenProvider is not null
            ? Security.ConnectionMaxAge
            : Timeout.InfiniteTimeSpan;

    internal ConnectionSettings Connections => new()
    {
        Connect = Connect,
        Lookup = Lookup,
        Choice = new HostChoice(),
        Tls = Tls,
        ConnectTimeout = ConnectTimeout,
        IdleTimeout = Timeout.InfiniteTimeSpan,
        MaxAge = ConnectionMaxAge,
        KeepAlive = KeepAlive ? (KeepAliveInterval, KeepAliveTimeout) : null,
        ReceivedBytesMax = ConnectionSettings.WithOverhead(MaxMessageSize, Wire.ClientProtocol.BatchSizeTarget),
        LimitsUnsentBytes = true, // a cancelled call can be dropped only until the socket has it
        Time = TimeProvider,
    };

    private TlsConnector? Connector => field ??= TlsConnector.Of(this);

    /// <summary>Checks all settings.</summary>
    /// <exception cref="InvalidConfigurationException">The message names the setting and the mistake.</exception>
    public void Validate()
    {
        if (Endpoints.Count == 0)
            throw new InvalidConfigurationException("The client has no endpoints: name at least one node as host:port.");
        foreach (string endpoint in Endpoints)
        {
            if (!Uri.TryCreate($"http://{endpoint}", UriKind.Absolute, out Uri? uri)
                || uri.AbsolutePath != "/"
                || uri.Host.Length == 0
                || !HasPort(endpoint))
                throw new InvalidConfigurationException($"The endpoint '{endpoint}' is not of the form host:port.");
        }

        RequirePositive(CallTimeout, nameof(CallTimeout));
        RequirePositive(AttemptTimeout, nameof(AttemptTimeout));
        RequirePositive(ConnectTimeout, nameof(ConnectTimeout));
        RequirePositive(KeepAliveInterval, nameof(KeepAliveInterval));
        RequirePositive(KeepAliveTimeout, nameof(KeepAliveTimeout));
        RequirePositive(SessionTtl, nameof(SessionTtl));
        if (MaxMessageSize < 1024)
            throw new InvalidConfigurationException($"{nameof(MaxMessageSize)} is {MaxMessageSize} bytes; at least 1024 are needed.");
        Resilience.Validate();
        if (Security.ConnectionMaxAge < TimeSpan.FromSeconds(1) || Security.ConnectionMaxAge > ConnectionAge.Longest)
            throw new InvalidConfigurationException(
                $"ConnectionMaxAge is {Security.ConnectionMaxAge}; it must be from 1 s to {ConnectionAge.Longest.TotalDays} days.");
        if (Tls is not null && Security.UsesTls)
            throw new InvalidConfigurationException("Both Tls and the certificate files in Security are set: use one of them.");
        _ = Connector; // reads the certificate files
    }

    /// <summary>
    /// Whether the endpoint names a port. Without one, the URI would get the default port of HTTP, on which no node listens.
    /// </summary>
    private static bool HasPort(string endpoint) =>
        endpoint.LastIndexOf(':') > endpoint.LastIndexOf(']') && char.IsAsciiDigit(endpoint[^1]);

    private static void RequirePositive(TimeSpan value, string name)
    {
        if (value <= TimeSpan.Zero)
            throw new InvalidConfigurationException($"{name} is {value}; it must be positive.");
    }
}
