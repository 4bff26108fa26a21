using Grpc.Core;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Hosting;
using ReplicatedState.AspNetCore.InProcess;
using ReplicatedState.AspNetCore.Service;
using ReplicatedState.Client;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;
using ReplicatedState.Transport.Grpc;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

/// <summary>The options of a node's parts, as an application with these keys gets them.</summary>
internal sealed class ConfiguredParts : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("parts-").FullName;
    private readonly IHost _host;

    public ConfiguredParts(params (string Key, string Value)[] keys)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { ContentRootPath = _root });
        builder.Configuration.AddInMemoryCollection(keys.Select(static key =>
            KeyValuePair.Create($"consensus:{key.Key.Replace('.', ':')}", (string?)key.Value)));
        builder.Logging.AddConsole();
        builder.AddReplicatedState();
        _host = builder.Build();
        try
        {
            Configuration = _host.Services.GetRequiredService<NodeConfiguration>();
        }
        catch
        {
            Dispose();
            throw;
        }

        Node = NodeFactory.OptionsOf(Configuration);
    }

    public NodeConfiguration Configuration { get; }

    /// <summary>The runtime's options. A test can replace them by those of a running node.</summary>
    public NodeOptions Node { get; set; }

    public ZoneTreeLogStoreOptions Store => LogStoreFactory.ZoneTreeOptionsOf(Configuration.Options.Storage);

    public PostgresOptions Postgres => Configuration.Options.Storage.Postgres;

    public GrpcTransportOptions Transport => _host.Services.GetRequiredService<IOptions<GrpcTransportOptions>>().Value;

    public ReplicatedStateClientOptions Client => _host.Services.GetRequiredService<InProcessClient>().Options;

    public SecuritySection Security => Configuration.Options.Security;

    public AdminApiSection Callers => Configuration.Options.AdminApi;

    public LiveOptions Live => _host.Services.GetRequiredService<LiveOptions>();

    public string? ConsoleFormat => _host.Services.GetRequiredService<IOptionsMonitor<ConsoleLoggerOptions>>().CurrentValue.FormatterName;

    public bool LogsDebug(string category) =>
        _host.Services.GetRequiredService<ILoggerFactory>().CreateLogger(category).IsEnabled(LogLevel.Debug);

    public bool Emits(ConsensusEventKind kind) => new ClusterEvents(Live, static _ => { }).Emits(kind);

    /// <summary>How many proofs the node sends when it opens a stream to a peer.</summary>
    public int ProofsForPeers()
    {
        var headers = new Metadata();
        Transport.Security!.AddProof(headers);
        return headers.Count;
    }

    /// <summary>The type of the log store that the node opens.</summary>
    public string StoreType(string? path = null)
    {
        using var directory = DataDirectory.Open(LocalDisk.ForThisSystem(), path ?? Path.Combine(_root, "data"));
        using ILogStore store = _host.Services.GetRequiredService<LogStoreFactory>().Open(directory);
        return store.GetType().Name;
    }

    public void Dispose()
    {
        _host.Dispose();
        Directory.Delete(_root, recursive: true);
    }
}
