using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Google.Protobuf;
using ReplicatedState.Benchmarks.Wire;

namespace ReplicatedState.Benchmarks;

/// <summary>
/// Replication without consensus, to show what the machine allows. Node 0 answers a write when it and a follower have synced it, and a
/// read after a round trip to a follower. There are no terms, elections, checksums, sessions or snapshots, and the log is never read.
/// </summary>
internal sealed class BareKv(int index, BareLog log) : KvService
{
    private const int WriteOverheadMax = 32;
    private readonly ConcurrentDictionary<string, ByteString> _values = new();
    private readonly List<(PutReq? Write, TaskCompletionSource Done)> _waiting = [];

    public static async Task<KvService> StartAsync(int index, int[] ports, string directory)
    {
        var node = new BareKv(index, new BareLog(Path.Combine(directory, "log")));
        Socket[] peers = index == 0 ? await Task.WhenAll(ports[1..].Select(DialAsync)) : [Accept(ports[index])];
        Array.ForEach(peers, peer => peer.NoDelay = true);
        new Thread(index == 0 ? () => node.Lead(peers) : () => node.Follow(peers[0])) { IsBackground = true }.Start();
        return node;
    }

    protected override async ValueTask<PutRes> PutAsync(PutReq request)
    {
        await JoinRoundAsync(request);
        return new PutRes { Id = request.Id, Ok = true };
    }

    protected override async ValueTask<GetRes> GetAsync(GetReq request)
    {
        if (request.Linearizable)
            await JoinRoundAsync(null);
        return Answer(request, _values.GetValueOrDefault(request.Key.ToStringUtf8()));
    }

    protected override Task<InfoRes> DescribeAsync() => Task.FromResult(new InfoRes { Leader = index == 0 });

    private static Socket Accept(int port)
    {
        using var listener = new TcpListener(IPAddress.Loopback, port);
        listener.Start();
        return listener.AcceptSocket();
    }

    // The sockets are only used synchronously, so that the kernel wakes the thread that waits for them.
    private static async Task<Socket> DialAsync(int port)
    {
        while (true)
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                socket.Connect(IPAddress.Loopback, port);
                return socket;
            }
            catch (SocketException)
            {
                socket.Dispose();
                await Task.Delay(200);
            }
        }
    }

    private Task JoinRoundAsync(PutReq? write)
    {
        var done = new TaskCompletionSource();
        lock (_waiting)
        {
            _waiting.Add((write, done));
            Monitor.Pulse(_waiting);
        }

        return done.Task;
    }

    private (PutReq? Write, TaskCompletionSource Done)[] TakeRound()
    {
        lock (_waiting)
        {
            while (_waiting.Count == 0)
                Monitor.Wait(_waiting);
            int count = 0;
            for (int bytes = sizeof(int); count < _waiting.Count; count++)
            {
                bytes += _waiting[count].Write is { } write ? write.Value.Length + write.Key.Length + WriteOverheadMax : 0;
                if (bytes > BareLog.BatchBytesMax)
                    break;
            }

            (PutReq?, TaskCompletionSource)[] round = [.. CollectionsMarshal.AsSpan(_waiting)[..count]];
            _waiting.RemoveRange(0, count);
            return round;
        }
    }

    private void Lead(Socket[] followers)
    {
        Dictionary<Socket, int> unanswered = followers.ToDictionary(follower => follower, _ => 0);
        byte[] buffer = new byte[BareLog.BatchBytesMax];
        while (true)
        {
            (PutReq? Write, TaskCompletionSource Done)[] round = TakeRound();
            Span<byte> batch = Encode(round.Select(call => call.Write).OfType<PutReq>(), buffer);
            Socket[] asked = batch.Length > sizeof(int) ? followers : followers[..1];
            foreach (Socket follower in asked)
            {
                follower.Send(batch);
                unanswered[follower]++;
            }

            log.Append(batch[sizeof(int)..]);
            while (asked.All(follower => unanswered[follower] > 0))
            {
                List<Socket> ready = [.. asked];
                Socket.Select(ready, null, null, -1);
                ready.ForEach(follower => unanswered[follower] -= follower.Receive(buffer));
            }

            foreach ((PutReq? write, TaskCompletionSource done) in round)
            {
                if (write is not null)
                    Apply(write);
                done.SetResult();
            }
        }
    }

    private void Follow(Socket leader)
    {
        using var input = new BinaryReader(new BufferedStream(new NetworkStream(leader)));
        byte[] buffer = new byte[BareLog.BatchBytesMax];
        while (true)
        {
            Span<byte> batch = buffer.AsSpan(0, input.ReadInt32());
            input.ReadExactly(batch);
            log.Append(batch);
            leader.Send([1]);
            for (; !batch.IsEmpty; batch = batch[(sizeof(int) + BitConverter.ToInt32(batch))..])
                Apply(PutReq.Parser.ParseFrom(batch.Slice(sizeof(int), BitConverter.ToInt32(batch))));
        }
    }

    /// <summary>A batch, and each write in it, begins with its length.</summary>
    private static Span<byte> Encode(IEnumerable<PutReq> writes, Span<byte> into)
    {
        int end = sizeof(int);
        foreach (PutReq write in writes)
        {
            int size = write.CalculateSize();
            BitConverter.TryWriteBytes(into[end..], size);
            write.WriteTo(into.Slice(end + sizeof(int), size));
            end += sizeof(int) + size;
        }

        BitConverter.TryWriteBytes(into, end - sizeof(int));
        return into[..end];
    }

    private void Apply(PutReq write) => _values[write.Key.ToStringUtf8()] = write.Value;
}
