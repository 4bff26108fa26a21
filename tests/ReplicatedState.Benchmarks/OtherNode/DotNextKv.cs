using System.Collections.Concurrent;
using System.Net;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Google.Protobuf;
using ReplicatedState.Benchmarks.Wire;

namespace ReplicatedState.Benchmarks;

/// <summary>DotNext over its TCP transport, with this project's timeouts. Its followers answer before they sync.</summary>
internal sealed class DotNextKv(RaftCluster cluster, ConcurrentDictionary<string, ByteString> values) : KvService
{
    public static async Task<KvService> StartAsync(int index, int[] ports, string directory)
    {
        var machine = new Machine(Directory.CreateDirectory(Path.Combine(directory, "snapshots")));
        await machine.RestoreAsync();
        var log = new WriteAheadLog(new() { Location = directory, ChunkSize = 4 << 20 }, new TrailingSnapshots(machine));
        await log.InitializeAsync();
        var options = new RaftCluster.TcpConfiguration(new IPEndPoint(IPAddress.Loopback, ports[index]))
        {
            ColdStart = false,
            ConfigurationStorage = null,
            LowerElectionTimeout = 1000,
            UpperElectionTimeout = 2000,
            HeartbeatThreshold = 0.1,
            RequestTimeout = TimeSpan.FromSeconds(1),
            TransmissionBlockSize = 64 * 1024,
        };
        var members = ((InMemoryClusterConfigurationStorage<EndPoint>)options.ConfigurationStorage!).CreateInitialConfigurationBuilder();
        foreach (int port in ports)
            members.Add(new IPEndPoint(IPAddress.Loopback, port));
        members.Build();
        var cluster = new RaftCluster(options) { AuditTrail = log };
        await cluster.StartAsync(CancellationToken.None);
        return new DotNextKv(cluster, machine.Values);
    }

    protected override async ValueTask<PutRes> PutAsync(PutReq request)
    {
        await cluster.ReplicateAsync(new ReadOnlyMemory<byte>(request.ToByteArray()));
        return new PutRes { Id = request.Id, Ok = true };
    }

    protected override async ValueTask<GetRes> GetAsync(GetReq request)
    {
        if (request.Linearizable)
            await cluster.ApplyReadBarrierAsync();
        return Answer(request, values.GetValueOrDefault(request.Key.ToStringUtf8()));
    }

    protected override Task<InfoRes> DescribeAsync() =>
        Task.FromResult(new InfoRes { Leader = !cluster.LeadershipToken.IsCancellationRequested });

    private sealed class Machine(DirectoryInfo snapshots) : SimpleStateMachine(snapshots)
    {
        // Rare, so that they cost little. Without any, the log keeps a file open for each page, until the process runs out of them.
        private const int EntriesPerSnapshot = 200_000;

        public ConcurrentDictionary<string, ByteString> Values { get; } = new();

        protected override ValueTask<bool> ApplyAsync(LogEntry entry, CancellationToken token)
        {
            if (entry.TryGetPayload(out var payload) && !payload.IsEmpty)
            {
                PutReq put = PutReq.Parser.ParseFrom(payload);
                Values[put.Key.ToStringUtf8()] = put.Value;
            }

            return new(entry.Index % EntriesPerSnapshot == 0);
        }

        protected override async ValueTask PersistAsync(IAsyncBinaryWriter writer, CancellationToken token)
        {
            using var bytes = new MemoryStream();
            using (var output = new CodedOutputStream(bytes, leaveOpen: true))
            {
                foreach ((string key, ByteString value) in Values)
                {
                    output.WriteString(key);
                    output.WriteBytes(value);
                }
            }

            await writer.Invoke(bytes.GetBuffer().AsMemory(0, (int)bytes.Length), token);
        }

        protected override ValueTask RestoreAsync(FileInfo snapshotFile, CancellationToken token)
        {
            using var input = new CodedInputStream(snapshotFile.OpenRead());
            while (!input.IsAtEnd)
                Values[input.ReadString()] = input.ReadBytes();
            return default;
        }
    }
}
