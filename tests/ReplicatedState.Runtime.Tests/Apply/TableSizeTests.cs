using ReplicatedState.Events;
using ReplicatedState.Runtime.Apply.Sessions;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Timers;

namespace ReplicatedState.Runtime.Tests.Apply;

/// <summary>The memory of a machine's tables follows their content, not their peak.</summary>
public sealed class TableSizeTests
{
    private const int Peak = 20_000;
    private const int Left = 10;

    [Fact]
    public void The_table_of_keys_shrinks_and_finds_those_that_are_left()
    {
        var replies = new ReplyStore();
        var keys = new IdempotencyTable(replies, hashSeed: 42);
        for (int i = 0; i < Peak; i++)
            keys.Add(new KeyedReply(i, ReplyStatus.Ok, sizeof(int), replies.Add(BitConverter.GetBytes(i), [])));

        AssertShrinks(keys, () => keys.RemoveOldest());

        Assert.Equal(Enumerable.Range(Peak - Left, Left), keys.All().Select(key => (int)key.FirstUsedMs));
        Assert.All(Enumerable.Range(0, Peak), i => Assert.Equal(i >= Peak - Left, keys.TryGet(BitConverter.GetBytes(i), out _)));
    }

    [Fact]
    public void The_table_of_sessions_shrinks()
    {
        var sessions = new SessionTable(new ReplyStore());
        for (ulong id = 1; id <= Peak; id++)
            sessions.Open(id, nowMs: 0);

        AssertShrinks(sessions, () => sessions.Remove(sessions.Oldest!));
    }

    [Fact]
    public void The_table_of_timers_shrinks()
    {
        var timers = new TimerQueue();
        for (int i = 0; i < Peak; i++)
        {
            timers.Set(dueMs: i, caller: "", command: default, BehaviorLevels.Oldest);
            timers.Commit();
        }

        AssertShrinks(timers, () => timers.TakeDue(Peak, ulong.MaxValue));
    }

    [Fact]
    public void A_full_log_of_events_does_not_grow()
    {
        var events = new EventLog();
        var machine = new Tally();
        for (ulong index = 1; index <= EventLog.CountMax; index++)
            Emit(index);
        long full = BytesOf(events);

        Emit(EventLog.CountMax + 1);

        Assert.Equal((EventLog.CountMax, new EventOffset(1, 1), full), (events.Count, events.Floor, BytesOf(events)));

        void Emit(ulong index)
        {
            events.Emit(machine, machineVersion: 2, "a");
            events.Commit(index, timeMs: 0);
        }
    }

    private static long BytesOf(object table) => GroupArrays.In(table).Sum(array => array.Bytes);

    private static void AssertShrinks(object table, Action removeOne)
    {
        long peak = BytesOf(table);
        for (int i = Left; i < Peak; i++)
            removeOne();
        Assert.InRange(BytesOf(table), 1, peak / 30);
    }
}
