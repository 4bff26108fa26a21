using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;

namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>The calls that a system answered in some time, and the CPU time that they took in all its nodes and in this process.</summary>
/// <remarks><c>Beside</c> counts the writes beside the reads of a step. The CPU times include them.</remarks>
internal sealed record Load(long Calls, TimeSpan Time, TimeSpan Servers, TimeSpan Generator, long Beside = 0)
{
    private const int ClientsPerConnection = 64;
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(0.25);
    private static readonly byte[] Value = RandomNumberGenerator.GetBytes(Setting("BYTES", 256));
    private static readonly int Writers = Setting("WRITERS", 0);
    private static readonly bool ReadsAtFollower = Setting("FOLLOWER", 0) != 0;

    /// <summary>The typed client divides the keys among so many instances of the machine.</summary>
    public static int Instances { get; } = Setting("INSTANCES", 1);

    /// <summary>Larger values have fewer keys, so that the state keeps its size.</summary>
    public static string[] Keys { get; } =
        [.. Enumerable.Range(0, Math.Clamp(10_000 * 256 / Value.Length, Instances, 10_000)).Select(i => $"key-{i:D12}")];

    public static Load None { get; } = new(0, default, default, default);

    public double PerSecond => Calls / Time.TotalSeconds;

    public double ServerUs => Servers.TotalMicroseconds / Calls;

    public double GeneratorUs => Generator.TotalMicroseconds / Calls;

    public static Load operator +(Load one, Load other) => new(
        one.Calls + other.Calls,
        one.Time + other.Time,
        one.Servers + other.Servers,
        one.Generator + other.Generator,
        one.Beside + other.Beside);

    public static int InstanceOf(string key) => Instances == 1 ? 0 : int.Parse(key.AsSpan(4), CultureInfo.InvariantCulture) % Instances;

    public static async Task<Load> MeasureAsync(Cluster cluster, Step step, TimeSpan duration)
    {
        int leader = await cluster.FindLeaderAsync(step);
        if (step.Operation == Operation.Writes)
            return await MeasureAsync(cluster, leader, step, duration);
        Task<Load> writes = Writers == 0
            ? Task.FromResult(None)
            : MeasureAsync(cluster, leader, step with { Operation = Operation.Writes, Clients = Writers }, duration);
        Load reads = await MeasureAsync(cluster, ReadsAtFollower ? (leader + 1) % cluster.Processes.Length : leader, step, duration);
        return reads with { Beside = (await writes).Calls };
    }

    private static int Setting(string name, int unset) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : unset;

    private static async Task<Load> MeasureAsync(Cluster cluster, int asked, Step step, TimeSpan duration)
    {
        INode[] nodes = [.. Enumerable.Range(0, step.Clients).Chunk(ClientsPerConnection).Select(_ => cluster.Connect(asked, step))];
        long answered = 0, failed = 0;
        bool isOver = false;
        Task clients = Task.WhenAll(Enumerable.Range(0, step.Clients).Select(i => Task.Run(() => CallAsync(nodes[i % nodes.Length]))));
        await Task.Delay(Settling);
        (TimeSpan servers, TimeSpan own, long before) = (cluster.Cpu, Environment.CpuUsage.TotalTime, Volatile.Read(ref answered));
        var time = Stopwatch.StartNew();
        await Task.Delay(duration);
        var load = new Load(
            Volatile.Read(ref answered) - before, time.Elapsed, cluster.Cpu - servers, Environment.CpuUsage.TotalTime - own);
        Volatile.Write(ref isOver, true);
        await clients.WaitAsync(TimeSpan.FromSeconds(5)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (failed > 0)
            Console.Error.WriteLine($"{failed} calls to {cluster.Name} failed, and aren't counted.");
        Array.ForEach(nodes, node => node.Dispose());
        return load;

        async Task CallAsync(INode node)
        {
            while (!Volatile.Read(ref isOver))
            {
                Task call = node.CallAsync(step.Operation, Keys[Random.Shared.Next(Keys.Length)], Value);
                await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                Interlocked.Increment(ref call.IsCompletedSuccessfully ? ref answered : ref failed);
                if (!call.IsCompletedSuccessfully)
                    await Task.Delay(5);
            }
        }
    }
}
