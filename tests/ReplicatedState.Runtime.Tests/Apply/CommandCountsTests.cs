using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Tests.Apply.Harness;

namespace ReplicatedState.Runtime.Tests.Apply;

public sealed class CommandCountsTests
{
    [Fact]
    public void Calls_batches_and_timers_count_once_by_their_outcome_and_leave_the_snapshot_unchanged()
    {
        var uncounted = new Replica();
        uncounted.CallKeyed("key"u8, Tally.Add("a", 1));
        uncounted.CallKeyed("key"u8, Tally.Add("a", 1));
        uncounted.CallOnce(EncodedBatch.Of(Tally.Add("a", 1), Tally.Reject("no", "No.")));
        uncounted.CallOnce(Tally.Schedule(1, Tally.Add("a", 1)));
        uncounted.NowMs += 10;
        uncounted.CallOnce(Tally.Throw("end"));

        var counts = new CommandCounts([new(3, "Throw", 1, ""), new(1, "Add", 1, ""), new(2, "Reject", 1, "")]);
        var counted = new GroupMachine(new GroupId(7), StateMachineDefinition.Of<Tally>(), uncounted.Genesis, new Replica())
        {
            Counts = counts,
        };
        Assert.All(uncounted.Log, entry => Assert.True(counted.Apply(entry)));

        Assert.Equal([new CommandCount("Add", 3, 0, 0), new("Reject", 0, 1, 0), new("Throw", 0, 0, 1)], counts.Read());
        var snapshot = new ArrayBufferWriter<byte>();
        counted.WriteSnapshot(snapshot);
        Assert.Equal(uncounted.Snapshot(), snapshot.WrittenSpan.ToArray());
        Assert.Equal(uncounted.Machine.ApplyHash, counted.ApplyHash);
    }
}
