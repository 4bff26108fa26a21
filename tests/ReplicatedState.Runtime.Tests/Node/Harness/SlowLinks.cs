using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Quiescence;

namespace ReplicatedState.Runtime.Tests.Node.Harness;

/// <summary>Clusters whose first node leads many instances, and loads that fill their links.</summary>
internal static class SlowLinks
{
    public const int LinkBytesPerSecond = 1_000_000;
    public const int Seconds = 20;

    public static byte[] Command(char letter, int bytes) => Tally.Add(new string(letter, bytes), 1);

    /// <summary>The first machine gets no flood.</summary>
    public static string InstanceFor(TestCluster cluster, int call) => cluster.Machines[1 + (call % (cluster.Machines.Count - 1))].Name;

    public static void AssertLinkWasUsed(List<Sent> sent, double least, double most) =>
        Assert.InRange(ShareOfLink(sent), least, most);

    public static double ShareOfLink(List<Sent> sent) =>
        sent.Sum(static each => each.IsOk ? each.Bytes : 0.0) / Seconds / LinkBytesPerSecond;

    public static TestCluster Start(int instances, int shards = 1, ulong seed = 1)
    {
        TestCluster cluster = IdleCluster.Start(machines: 1 + instances, seed: seed, configure: node => node.Options = node.Options with
        {
            Shards = shards,
            Raft = SlowCommitTests.Raft with { MayCampaign = node.Name == "n1" },
            Advanced = new() { AutoSnapshot = false },
        });
        cluster.RunUntil(() => cluster.Machines.All(machine => cluster.Nodes[0].Leads(machine.Name)));
        cluster.RunFor(500);
        return cluster;
    }

    public static TestCluster BehindSlowLinks(int instances, int shards = 1, ulong seed = 1)
    {
        TestCluster cluster = Start(instances, shards, seed);
        (cluster.Network.LaneBytesMax, cluster.Network.LaneFramesMax) = (16 << 20, int.MaxValue); // as real lanes
        cluster.Network.TransmissionUs = static (_, bytes) => bytes * 1_000_000L / LinkBytesPerSecond;
        return cluster;
    }

    /// <summary>Sends four times what the slow links carry.</summary>
    public static List<Sent> Flood(
        TestCluster cluster, int bytes, int timeoutMs = 30_000, int? patienceMs = null, int seconds = Seconds, string[]? instances = null)
    {
        (TestNode leader, byte[] command, int stepMs) = (cluster.Leader, Command('a', bytes), bytes / (LinkBytesPerSecond / 1000));
        List<Sent> sent = [];
        for (int ms = 0; ms < seconds * 1000; ms += stepMs)
        {
            long deadlineMs = leader.Running!.RunningParts.Node.Clock.MonotonicMs + timeoutMs;
            for (int i = 0; i < 4; i++)
            {
                string instance = instances?[sent.Count % instances.Length] ?? InstanceFor(cluster, sent.Count);
                sent.Add(new Sent(instance, bytes, leader.Command(command, deadlineMs, machine: instance)));
            }

            if (ms >= patienceMs)
                sent.GetRange(4 * (ms - patienceMs.Value) / stepMs, 4).ForEach(static each => each.Cancel());
            cluster.RunFor(stepMs);
        }

        if (patienceMs is not null)
            sent.ForEach(static each => each.Cancel());
        return sent;
    }

    public sealed record Sent(string Instance, int Bytes, TestCall Call)
    {
        public bool IsOk => Call is { IsComplete: true, Status: ReplyStatus.Ok, IsCancelled: false };

        public void Cancel() => Call.IsCancelled |= !Call.IsComplete;
    }
}
