using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class FullHistoryTests
{
    [Fact]
    public void A_leader_that_refuses_new_sessions_warns_once_a_minute()
    {
        const int Batch = 1024;
        TestCluster cluster = TestCluster.Formed(1);
        for (int opened = 0; opened < SessionLimits.Default.SessionsMax; opened += Batch)
            Assert.Equal(0, WarningsAfterOpening());

        Assert.Equal(1, WarningsAfterOpening());
        cluster.RunFor(60_000);
        Assert.Equal(2, WarningsAfterOpening());

        int WarningsAfterOpening()
        {
            TestNode leader = cluster.Leader;
            TestCall[] calls = [.. Enumerable.Range(0, Batch).Select(_ => leader.OpenSession())];
            cluster.RunUntil(() => calls[^1].IsComplete);
            return leader.Log.Count("as many sessions as it may keep");
        }
    }

    [Fact]
    public void A_new_key_gets_no_entry_while_the_table_is_full_and_a_known_one_gets_its_reply()
    {
        const int Batch = 1024;
        TestCluster cluster = TestCluster.Formed(1);
        TestNode leader = cluster.Leader;
        int keys = SessionLimits.Default.IdempotencyKeysMax;
        for (int first = 0; first < keys; first += Batch)
            Run(first, Batch);
        ulong last = leader.Inspect().LastIndex;

        Assert.Equal(ReplyStatus.Overloaded, Run(keys).Status);

        Assert.Equal((last, 1), (leader.Inspect().LastIndex, leader.Log.Count("as many idempotency keys as it may keep")));
        Assert.Equal(8, Run(7).Number);
        cluster.RunFor((int)SessionLimits.Default.TtlMs + 5000);
        Assert.Equal(keys + 1, Run(keys).Number);

        TestCall Run(int firstKey, int count = 1)
        {
            TestCall[] calls = [.. Enumerable.Range(firstKey, count).Select(key => leader.Submit(new TestCall
            {
                Kind = RequestKind.Command,
                Payload = Payload.Of(Tally.Add("a", 1)),
                IdempotencyKey = BitConverter.GetBytes(key),
                DeadlineMs = long.MaxValue,
            }))];
            cluster.RunUntil(() => calls[^1].IsComplete);
            return calls[^1];
        }
    }
}
