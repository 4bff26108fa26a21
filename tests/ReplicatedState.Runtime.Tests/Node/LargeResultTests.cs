using System.Buffers;
using MessagePack;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Queries whose results are larger than the buffers that a node keeps.</summary>
public sealed class LargeResultTests
{
    private const int Size = 2_000_000;
    private readonly TestCluster _cluster =
        TestCluster.Formed(1, machines: [new(TestCluster.Machine, StateMachineDefinition.Of<Filler>())]);

    private GroupParts Parts => _cluster.Leader.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts;

    [Fact]
    public void A_result_is_encoded_in_the_buffer_of_its_reply()
    {
        using FrameBuffer body = FrameBuffer.Rent();
        Assert.Equal(ReplyStatus.Ok, Parts.Machine.Query(Query(Size), body, out _, out _, out _));

        // The machine writes nothing, so a copy would overwrite these bytes.
        body.WrittenSpan.Fill(7);
        body.Truncate(0);
        Assert.Equal(ReplyStatus.Ok, Parts.Machine.Query(Query(Size), body, out _, out _, out _));

        Assert.Equal(Size, body.WrittenSpan.Count((byte)7));
    }

    [Fact]
    public void A_query_that_throws_halfway_leaves_the_earlier_results_alone()
    {
        using FrameBuffer body = FrameBuffer.Rent();
        body.Write("earlier"u8);

        Assert.Equal(ReplyStatus.Failed, Parts.Machine.Query(Query(-Size), body, out _, out _, out _));

        Assert.Equal("earlier"u8, body.WrittenSpan);
    }

    [Fact]
    public void A_large_result_leaves_no_garbage()
    {
        GroupMachineSlot machine = Parts.Machine;
        byte[] query = Query(Size);

        // Other tests share the pools, so the best of several counts.
        Assert.InRange(Enumerable.Range(0, 5).Min(_ => Allocated()), 0, 1000);

        long Allocated()
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            ReplyStatus? status = machine.TryQuery(query, 0, out ReplyBuffer body, out _, out _, out _);
            long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            using (body)
                Assert.Equal((ReplyStatus.Ok, Size), (status, body.Bytes.Length));
            return allocated;
        }
    }

    private static byte[] Query(int bytes) => MessagePackSerializer.Serialize(bytes);

    /// <summary>Answers with as many bytes as the query says. For a negative number it throws after them.</summary>
    private sealed class Filler : IReplicatedStateMachine<Filler>
    {
        public static StateMachineManifest Manifest { get; } = new("filler", 1, 1, [], [], []);

        public static Type ClientType => typeof(IStateMachineChannel);

        public static Filler Create() => new();

        public static object CreateClient(IStateMachineChannel channel) => channel;

        public static int ValidateCommand(ref MessagePackReader command) => throw new NotSupportedException();

        public void Apply(ref MessagePackReader command, CommandContext context, ref MessagePackWriter reply) =>
            throw new NotSupportedException();

        public void Query(ref MessagePackReader query, ref MessagePackWriter reply)
        {
            int bytes = query.ReadInt32();
            reply.GetSpan(Math.Abs(bytes));
            reply.Advance(Math.Abs(bytes));
            reply.Flush();
            ArgumentOutOfRangeException.ThrowIfNegative(bytes);
        }

        public void WriteSnapshot(ref MessagePackWriter writer, int version) => writer.WriteNil();

        public void ReadSnapshot(ref MessagePackReader reader, int version) => reader.ReadNil();

        public UInt128 ComputeStateHash(int version) => 0;
    }
}
