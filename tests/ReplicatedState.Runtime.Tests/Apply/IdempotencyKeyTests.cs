using System.Text;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Tests.Apply.Harness;

namespace ReplicatedState.Runtime.Tests.Apply;

public sealed class IdempotencyKeyTests
{
    [Fact]
    public void A_command_under_a_known_key_gets_the_first_reply_and_is_not_executed()
    {
        var replica = new Replica();
        Assert.Equal(5, replica.CallKeyed("order-17"u8, Tally.Add("a", 5)).Number);
        Assert.Equal(5, replica.CallKeyed("order-17"u8, Tally.Add("a", 5)).Number);
        Assert.Equal(10, replica.CallKeyed("order-18"u8, Tally.Add("a", 5)).Number);
        Assert.Equal(2, replica.Tally.Executions);
    }

    [Fact]
    public void Keys_of_full_length_that_differ_only_in_the_last_byte_are_distinct()
    {
        var replica = new Replica();
        var key = new byte[CommandHeader.IdempotencyKeyBytesMax];
        Assert.Equal(1, replica.CallKeyed(key, Tally.Add("a", 1)).Number);
        key[^1] = 1;
        Assert.Equal(2, replica.CallKeyed(key, Tally.Add("a", 1)).Number);
        Assert.Equal(2, replica.CallKeyed(key, Tally.Add("a", 1)).Number);
    }

    [Fact]
    public void Each_of_thousands_of_expiring_keys_executes_once_during_its_lifetime()
    {
        var replica = new Replica(new SessionLimits { TtlMs = 1000 });
        replica.Apply(EntryKind.NoOp);
        replica.NowMs += 1000;
        for (int i = 0; i < 5000; i++)
        {
            replica.NowMs += 1;
            byte[] key = Encoding.UTF8.GetBytes($"key-{i}");
            byte[] recent = Encoding.UTF8.GetBytes($"key-{Math.Max(0, i - 998)}");
            string body = replica.CallKeyed(key, Tally.Add("a", 1)).Body;
            Assert.Equal(body, replica.CallKeyed(key, Tally.Add("a", 1)).Body);
            Assert.Equal(Math.Max(1, i - 997), replica.CallKeyed(recent, Tally.Add("a", 1)).Number);
        }

        Assert.Equal(5000, replica.Total("a"));
        replica.NowMs += 1000;
        replica.Apply(EntryKind.Tick);
        Assert.Equal(5001, replica.CallKeyed("key-4999"u8, Tally.Add("a", 1)).Number);
    }

    [Fact]
    public void Keys_beyond_the_limit_are_refused_and_evict_no_other()
    {
        var replica = new Replica(new SessionLimits { IdempotencyKeysMax = 2 });
        replica.CallKeyed("1"u8, Tally.Add("a", 1));
        replica.CallKeyed("2"u8, Tally.Add("a", 1));
        Answer refused = replica.CallKeyed("3"u8, Tally.Add("a", 1));
        Assert.Equal((ReplyStatus.Overloaded, ReplyCodes.LeaderBusy), (refused.Status, refused.Code)); // the client stays with the leader
        Assert.Equal(1, replica.CallKeyed("1"u8, Tally.Add("a", 1)).Number);
        Assert.Equal(2, replica.Total("a"));
    }

    [Fact]
    public void Keys_and_their_replies_survive_a_snapshot()
    {
        var replica = new Replica();
        replica.CallKeyed("ok"u8, Tally.Add("a", 5));
        replica.CallKeyed("no"u8, Tally.Reject("no_money", "sorry"));
        replica.CallKeyed("void"u8, Tally.Throw("value"));
        Replica restored = replica.Restored();

        Assert.Equal(5, restored.CallKeyed("ok"u8, Tally.Add("a", 5)).Number);
        Assert.Equal("no_money", restored.CallKeyed("no"u8, Tally.Add("a", 5)).Code);
        Assert.Equal("System.InvalidOperationException", restored.CallKeyed("void"u8, Tally.Add("a", 5)).Code);
        Assert.Equal(0, restored.Tally.Executions);
    }
}
