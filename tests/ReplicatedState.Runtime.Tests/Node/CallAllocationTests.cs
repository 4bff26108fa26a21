using System.Diagnostics.Metrics;
using MessagePack;
using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>The bytes that nodes allocate for calls.</summary>
public sealed class CallAllocationTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(RequestKind.Command)]
    [InlineData(RequestKind.Query)]
    public void A_call_on_the_leader_allocates_almost_nothing_from_its_submission_to_its_reply(RequestKind kind)
    {
        var clock = new VirtualClock();
        var random = new SeededRandom(5);
        var manual = new ManualScheduler(clock);
        var measuring = new MeasuringScheduler(manual);
        var network = new InMemoryNetwork(clock, random);
        var store = new ForgetfulLogStore();
        using var meter = new Meter("ReplicatedState");
        using var listener = new MeterListener();
        long measured = 0;
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == meter)
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, _, _, _) => measured++);
        listener.Start();
        var node = new ReplicatedNode(
            new NodeOptions
            {
                Name = "n1",
                PeerAddress = "n1:1",
                Raft = TestCluster.Raft with { SnapshotThreshold = 0 },
                Storage = new StorageOptions { Path = "/data" },
                Shards = 1
            },
            new NodeServices
            {
                OpenLogStore = _ => store,
                Disk = new SimulatedDisk(1),
                Transport = network.CreateTransport("n1:1"),
                Scheduler = measuring,
                Clock = clock,
                Entropy = random,
                Loggers = NullLoggerFactory.Instance,
                Meter = meter,
            },
            [new MachineRegistration("blank", StateMachineDefinition.Of<BlankMachine>())]);
        node.Start();
        for (int i = 0; i < 1000 && !node.Status.Groups.Any(group => group is { Name: "blank", Role: RaftRole.Leader }); i++)
        {
            manual.RunUntilIdle();
            clock.AdvanceTo(Math.Max(clock.NowUs, manual.NextWakeMs * 1000));
        }

        store.Forgets = true;
        var calls = new Call[64];
        for (int i = 0; i < calls.Length; i++)
            calls[i] = new Call(kind);
        // Long enough to reuse the slabs, the first of which are new allocations.
        Run(node, manual, calls, rounds: 1000);
        const int Rounds = 100;
        double perCall = double.MaxValue;
        // The cost of a call appears in every window. One-time allocations of the runtime, which parallel tests can cause, appear in at
        // most one.
        for (int window = 0; window < 3; window++)
        {
            long before = Allocated();
            Run(node, manual, calls, Rounds);
            perCall = Math.Min(perCall, (double)(Allocated() - before) / (Rounds * calls.Length));
        }

        output.WriteLine($"allocated per {kind}: {perCall:0.00} bytes; since the start: {measuring.Describe()}");
        Assert.InRange(perCall, 0, 0.5);
        Assert.True(measured > Rounds * calls.Length, "The calls weren't measured.");

        long Allocated() => measuring.Allocated + calls.Sum(call => call.AllocatedToSubmit);
    }

    [Theory]
    [InlineData(RequestKind.Command)]
    [InlineData(RequestKind.Query)]
    public void A_batch_of_calls_allocates_nothing_on_three_nodes_besides_store_and_network(RequestKind kind)
    {
        var cluster = new TestCluster(3, machines: [new(TestCluster.Machine, StateMachineDefinition.Of<BlankMachine>())]);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Measuring = new MeasuringScheduler(cluster.Scheduler);
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        Call[] calls = [.. Enumerable.Range(0, 200).Select(_ => new Call(kind))];

        // The first batches fill the pools and the log's cache. Other tests share some pools, so the best of three windows counts.
        AllocatedBy(batches: 100);
        long[] windows = [AllocatedBy(batches: 20), AllocatedBy(batches: 20), AllocatedBy(batches: 20)];

        output.WriteLine($"bytes for 20 batches: {string.Join(", ", windows)}");
        Assert.Equal(0, windows.Min());

        long AllocatedBy(int batches)
        {
            long before = Allocated();
            for (int i = 0; i < batches; i++)
            {
                Array.ForEach(calls, call => call.Send(cluster.Leader.Running!));
                cluster.RunUntil(() => calls.All(static call => call.IsOk));
            }

            return Allocated() - before;
        }

        long Allocated() => calls.Sum(static call => call.AllocatedToSubmit) + cluster.Nodes.Sum(static node =>
            node.Measuring!.Allocated + node.Transport.AllocatedToReceive - node.Transport.Allocated - node.Store.Allocated);
    }

    private static void Run(ReplicatedNode node, ManualScheduler scheduler, Call[] calls, int rounds)
    {
        for (int round = 0; round < rounds; round++)
        {
            foreach (Call call in calls)
                call.Send(node);
            scheduler.RunUntilIdle();
            foreach (Call call in calls)
                Assert.True(call.IsOk, call.Trouble);
        }
    }

    private sealed class Call(RequestKind kind) : NodeRequest
    {
        private static readonly byte[] Add = Encode();
        private readonly PayloadSlab _slab = new(Add);

        public bool IsOk { get; private set; }

        public long AllocatedToSubmit { get; private set; }

        public void Send(ReplicatedNode node)
        {
            IsOk = false;
            Kind = kind;
            Payload = new Payload(_slab, 0, Add.Length);
            long before = GC.GetAllocatedBytesForCurrentThread();
            node.Submit(this);
            AllocatedToSubmit += GC.GetAllocatedBytesForCurrentThread() - before;
        }

        public string? Trouble { get; private set; }

        public override void Complete(in NodeReply reply)
        {
            IsOk = reply.Status == ReplyStatus.Ok;
            Trouble = reply.Message;
        }

        private static byte[] Encode()
        {
            var bytes = new System.Buffers.ArrayBufferWriter<byte>();
            var writer = new MessagePackWriter(bytes);
            writer.WriteArrayHeader(2);
            writer.Write(1);
            writer.Write(1);
            writer.Flush();
            return bytes.WrittenSpan.ToArray();
        }
    }
}
