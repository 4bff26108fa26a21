using System.Collections.Concurrent;
using System.Net;
using System.Threading.Channels;
using Google.Protobuf;
using Kommander;
using Kommander.Communication.Grpc;
using Kommander.Data;
using Kommander.Discovery;
using Kommander.Time;
using Kommander.WAL;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using ReplicatedState.Benchmarks.Wire;

namespace ReplicatedState.Benchmarks;

/// <summary>Kommander on its RocksDB log, synced on a majority. It leaves batching to its user, so writes are gathered here.</summary>
internal sealed class KommanderKv(IRaft raft) : KvService
{
    private const int Partition = 1;
    private const int ProposalsMax = 4;
    private const int BatchMax = 512;
    private const string EntryType = "put";
    private readonly ConcurrentDictionary<string, ByteString> _values = new();
    private readonly ConcurrentDictionary<ulong, TaskCompletionSource> _unapplied = new();
    private readonly Channel<PutReq> _unproposed = Channel.CreateUnbounded<PutReq>();
    private ulong _lastId = (ulong)Random.Shared.NextInt64();

    public static async Task<KvService> StartAsync(int index, int[] ports, string directory)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, ports[index], listen => listen.Protocols = HttpProtocols.Http2));
        var logger = Microsoft.Extensions.Logging.Abstractions.NullLogger<IRaft>.Instance;
        var raft = new RaftManager(
            new RaftConfiguration
            {
                NodeName = $"n{index}",
                NodeId = index + 1,
                Host = "127.0.0.1",
                Port = ports[index],
                InitialPartitions = 1,
                GrpcScheme = "http://",
                GrpcEnableAppendLogsCoalescing = true,
                WalSingleFsyncCommit = true,
            },
            new StaticDiscovery([.. ports.Except([ports[index]]).Select(port => new RaftNode($"127.0.0.1:{port}"))]),
            new RocksDbWAL(directory, "wal", logger, syncWrites: true),
            new GrpcCommunication(),
            new HybridLogicalClock(),
            logger);
        var service = new KommanderKv(raft);
        raft.OnReplicationReceived += service.ApplyAsync;
        builder.Services.AddSingleton<IRaft>(raft).AddKommanderGrpc();
        WebApplication peers = builder.Build();
        peers.MapGrpcRaftRoutes();
        await peers.StartAsync();
        await raft.JoinCluster();
        _ = service.GatherAsync();
        return service;
    }

    protected override async ValueTask<PutRes> PutAsync(PutReq request)
    {
        var answer = new PutRes { Id = request.Id, Ok = true };
        request.Id = Interlocked.Increment(ref _lastId);
        TaskCompletionSource applied = _unapplied[request.Id] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _unproposed.Writer.TryWrite(request);
        await applied.Task;
        return answer;
    }

    protected override async ValueTask<GetRes> GetAsync(GetReq request) =>
        !request.Linearizable || await raft.ConfirmLocalApplicationAsync(Partition)
            ? Answer(request, _values.GetValueOrDefault(request.Key.ToStringUtf8()))
            : throw Unavailable("The read wasn't confirmed.");

    protected override async Task<InfoRes> DescribeAsync() => new() { Leader = raft.IsInitialized && await raft.AmILeaderQuick(Partition) };

    private async Task GatherAsync()
    {
        using var proposals = new SemaphoreSlim(ProposalsMax);
        while (await _unproposed.Reader.WaitToReadAsync())
        {
            await proposals.WaitAsync();
            var batch = new List<PutReq>();
            while (batch.Count < BatchMax && _unproposed.Reader.TryRead(out PutReq? put))
                batch.Add(put);
            _ = ProposeAsync(batch, proposals);
        }
    }

    private async Task ProposeAsync(List<PutReq> batch, SemaphoreSlim proposals)
    {
        RaftReplicationResult result = await raft.ReplicateLogs(Partition, EntryType, batch.ConvertAll(put => put.ToByteArray()));
        proposals.Release();
        foreach (PutReq put in result.Success ? [] : batch)
        {
            if (_unapplied.TryRemove(put.Id, out TaskCompletionSource? failed))
                failed.SetException(Unavailable("The write wasn't committed."));
        }
    }

    private Task<bool> ApplyAsync(int partition, RaftLog entry)
    {
        if (entry.LogType == EntryType)
        {
            PutReq put = PutReq.Parser.ParseFrom(entry.LogData);
            _values[put.Key.ToStringUtf8()] = put.Value;
            if (_unapplied.TryRemove(put.Id, out TaskCompletionSource? applied))
                applied.SetResult();
        }

        return Task.FromResult(true);
    }
}
