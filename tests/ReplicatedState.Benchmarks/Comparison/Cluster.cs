using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using Grpc.Core;

namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>The running nodes of one system. They serve the load from a port on, and each other from five ports above.</summary>
internal sealed record Cluster(string Name, int FirstPort, int[] Processes)
{
    private const int PeerPortOffset = 5;
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The CPU time of all nodes so far.</summary>
    public TimeSpan Cpu => TimeSpan.FromTicks(Read(process => process.TotalProcessorTime.Ticks).Sum());

    /// <summary>The resident memory of the largest node.</summary>
    public ResidentMemory Memory => Read(process => ResidentMemory.Of(process.Id)).MaxBy(memory => memory.Total)!;

    /// <summary>The most resident memory that a node has ever had, in bytes.</summary>
    public long PeakMemory => Read(process => process.PeakWorkingSet64).Max();

    /// <summary>Reads <c>name,port,process id,…</c>.</summary>
    public static Cluster Parse(string argument)
    {
        int[] numbers = [.. argument.Split(',').Skip(1).Select(number => int.Parse(number, CultureInfo.InvariantCulture))];
        return new Cluster(argument.Split(',')[0], numbers[0], numbers[1..]);
    }

    public bool Serves(Step step) => Name switch
    {
        "etcd" => step.Protocol == Protocol.Unary,
        "hashicorp" => step.Protocol == Protocol.Own && step.Operation != Operation.Leased,
        "unsynced" or "direct" => step.Protocol != Protocol.Own && step.Operation == Operation.Writes,
        "dotnext" or "kommander" or "bare" or "unreplicated" => step.Protocol != Protocol.Own,
        _ => true,
    };

    public INode Connect(int node, Step step) => (Name, step.Protocol) switch
    {
        ("etcd", _) => new EtcdNode(INode.Channel(FirstPort + node)),
        ("hashicorp", _) => new HashicorpNode(FirstPort + node),
        (_, Protocol.Own) => new TypedNode(FirstPort + node, FirstPort + PeerPortOffset + node),
        (_, Protocol.Streamed) => new StreamedNode(INode.Channel(FirstPort + node), step.Operation),
        _ => new UnaryNode(INode.Channel(FirstPort + node)),
    };

    public async Task<int> FindLeaderAsync(Step step)
    {
        for (var waited = Stopwatch.StartNew(); waited.Elapsed < TimeSpan.FromMinutes(2); await Task.Delay(200))
        {
            _ = Cpu; // Throws if a node has ended: the others would go on, with figures that mean nothing.
            for (int node = 0; node < Processes.Length; node++)
            {
                try
                {
                    using INode connection = Connect(node, step with { Protocol = Protocol.Unary });
                    if (await connection.IsLeaderAsync().WaitAsync(CallTimeout))
                        return node;
                }
                catch (Exception e) when (e is RpcException or SocketException or TimeoutException)
                {
                    // The node is still starting, or hangs.
                }
            }
        }

        throw new TimeoutException($"{Name} has had no leader for two minutes.");
    }

    /// <summary>Throws unless all nodes apply a new write. A stuck follower changes the leader's speed, and no call fails.</summary>
    public async Task CheckFollowersAsync()
    {
        if (Name is "etcd" or "hashicorp")
            return; // their clients here don't read the answers
        string key = $"key-{Random.Shared.NextInt64(1_000_000_000, 2_000_000_000):D12}";
        int leader = await FindLeaderAsync(Step.All.First());
        for (int turn = 0; turn < Processes.Length; turn++)
        {
            int node = (leader + turn) % Processes.Length;
            using var connection = new UnaryNode(INode.Channel(FirstPort + node));
            for (var waited = Stopwatch.StartNew(); !await AppliesAsync(connection, key, writes: node == leader); await Task.Delay(200))
            {
                if (waited.Elapsed > TimeSpan.FromSeconds(30))
                    throw new InvalidOperationException($"Node {node} of {Name} doesn't apply writes, so the figures would be wrong.");
            }
        }
    }

    private static async Task<bool> AppliesAsync(UnaryNode node, string key, bool writes)
    {
        try
        {
            if (writes)
                await node.CallAsync(Operation.Writes, key, [1]).WaitAsync(CallTimeout);
            return await node.HasAsync(key).WaitAsync(CallTimeout);
        }
        catch (Exception e) when (e is RpcException or TimeoutException)
        {
            return false; // for example, the first write of an expired session
        }
    }

    private IEnumerable<T> Read<T>(Func<Process, T> figure) => Processes.Select((id, node) =>
    {
        try
        {
            using var process = Process.GetProcessById(id);
            return figure(process);
        }
        catch (ArgumentException e)
        {
            throw new InvalidOperationException($"Node {node} of {Name} has ended.", e);
        }
    });
}
