using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Node;

// A call blocks a real thread.
public sealed partial class SlowMachineTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task On_real_threads_a_blocking_command_delays_neither_the_other_group_of_the_shard_nor_its_own_log()
    {
        using var scheduler = new ThreadedScheduler(new SystemClock());
        using var entered = new ManualResetEventSlim();
        using var gate = new ManualResetEventSlim();
        HookedTally.Hook = call =>
        {
            if (call != "apply")
                return;
            entered.Set();
            Assert.True(gate.Wait(Patience));
        };
        ReplicatedNode node = NewNode(scheduler);
        node.Start();
        await Until(() => node.Status.Groups.Count(group => group.Role == RaftRole.Leader) == 3);
        using var blocked = WaitedCall.Command(TestCluster.Machine);
        node.Submit(blocked);
        Assert.True(entered.Wait(Patience));
        for (int i = 0; i < 100; i++)
        {
            using var other = WaitedCall.Command(Other);
            node.Submit(other);
            Assert.Equal(ReplyStatus.Ok, other.Wait(Patience));
        }

        using var behind = WaitedCall.Command(TestCluster.Machine);
        node.Submit(behind);
        await Until(() => node.Status.Groups
            .Any(group => group is { Name: TestCluster.Machine, Role: RaftRole.Leader } && group.Commit >= group.Applied + 2));
        Assert.False(blocked.IsComplete);
        Assert.False(behind.IsComplete);
        gate.Set();
        Assert.Equal(ReplyStatus.Ok, blocked.Wait(Patience));
        Assert.Equal(ReplyStatus.Ok, behind.Wait(Patience));
        using var stopped = new ManualResetEventSlim();
        node.Stop(stopped.Set);
        Assert.True(stopped.Wait(Patience));
    }

    [Fact]
    public async Task On_real_threads_a_blocking_local_query_delays_only_its_caller()
    {
        using var scheduler = new ThreadedScheduler(new SystemClock());
        using var entered = new ManualResetEventSlim();
        using var gate = new ManualResetEventSlim();
        ReplicatedNode node = NewNode(scheduler);
        node.Start();
        await Until(() => node.Status.Groups.Count(group => group.Role == RaftRole.Leader) == 3);
        for (int i = 0; i < ApplyCallsOfProbation; i++)
        {
            using var call = WaitedCall.Command(TestCluster.Machine);
            node.Submit(call);
            Assert.Equal(ReplyStatus.Ok, call.Wait(Patience));
        }

        HookedTally.Hook = call =>
        {
            if (call != "query")
                return;
            entered.Set();
            Assert.True(gate.Wait(Patience));
        };
        using var query = new WaitedCall
        {
            Kind = RequestKind.Query,
            Consistency = ReadConsistency.Local,
            Machine = TestCluster.Machine,
            Payload = Payload.Of(Tally.TotalOf("a"))
        };
        var caller = new Thread(() => node.Submit(query));
        caller.Start();
        Assert.True(entered.Wait(Patience));
        using var behind = WaitedCall.Command(TestCluster.Machine);
        node.Submit(behind);
        for (int i = 0; i < 100; i++)
        {
            using var other = WaitedCall.Command(Other);
            node.Submit(other);
            Assert.Equal(ReplyStatus.Ok, other.Wait(Patience));
        }

        Assert.False(behind.IsComplete);
        gate.Set();
        Assert.Equal(ReplyStatus.Ok, query.Wait(Patience));
        Assert.Equal(ReplyStatus.Ok, behind.Wait(Patience));
        caller.Join();
        using var stopped = new ManualResetEventSlim();
        node.Stop(stopped.Set);
        Assert.True(stopped.Wait(Patience));
    }

    private static ReplicatedNode NewNode(IScheduler scheduler) => new(
        new NodeOptions
        {
            Name = "n1",
            PeerAddress = "n1:1",
            Raft = new RaftOptions { HeartbeatIntervalMs = 50, ElectionTimeoutMinMs = 200, ElectionTimeoutMaxMs = 400 },
            Storage = new StorageOptions { Path = "/data" },
            Shards = 1,
        },
        new NodeServices
        {
            OpenLogStore = _ => new MemoryLogStore(),
            Disk = new SimulatedDisk(1),
            Transport = new PeerlessTransport(),
            Scheduler = scheduler,
            Clock = new SystemClock(),
            Entropy = new SystemEntropy(),
            Loggers = NullLoggerFactory.Instance,
        },
        [
            new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<HookedTally>()),
            new MachineRegistration(Other, StateMachineDefinition.Of<Tally>())
        ]);

    /// <summary>Polls a condition in real time, with a timeout.</summary>
    private static async Task Until(Func<bool> condition)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(5));
        using var patience = new CancellationTokenSource(Patience);
        while (!condition())
            await timer.WaitForNextTickAsync(patience.Token);
    }
}
