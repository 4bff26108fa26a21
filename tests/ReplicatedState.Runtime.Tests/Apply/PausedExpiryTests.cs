using System.Text;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;

namespace ReplicatedState.Runtime.Tests.Apply;

public sealed class PausedExpiryTests
{
    private const long MinuteMs = Replica.MinuteMs;

    [Theory]
    [InlineData(BehaviorLevels.PausedExpiry - 1, true)]
    [InlineData(BehaviorLevels.PausedExpiry, false)]
    public void Frequent_elections_fill_the_table_of_keys_only_at_earlier_levels(int level, bool fills)
    {
        var replica = new Replica(new SessionLimits { IdempotencyKeysMax = 610 }, level: level);
        for (int second = 0; second < 3600; second++)
        {
            replica.NowMs += 1000;
            if (second % 300 == 0)
                Elect(replica);
            replica.CallKeyed(Encoding.UTF8.GetBytes($"key-{second}"), Tally.Add("a", 1));
        }

        Assert.Equal(fills ? 610 : 3600, replica.Total("a"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Sessions_and_keys_keep_the_rest_of_their_time_through_a_day_without_a_leader(bool restores)
    {
        var replica = new Replica(level: BehaviorLevels.PausedExpiry);
        replica.OpenSession();
        replica.CallKeyed("key"u8, Tally.Add("a", 1));
        Tick(replica, 7 * MinuteMs);

        replica.NowMs += 24 * 60 * MinuteMs;
        replica = restores ? replica.Restored() : replica;
        Elect(replica);
        replica = restores ? replica.Restored() : replica;

        Assert.Equal(replica.NowMs + (3 * MinuteMs), replica.Machine.NextExpiryMs);
        Assert.Equal((1, 1), Tick(replica, (3 * MinuteMs) - 1));
        Assert.Equal((0, 0), Tick(replica, 1));
    }

    [Fact]
    public void A_renewal_from_before_the_activation_still_holds()
    {
        var replica = new Replica(level: BehaviorLevels.PausedExpiry - 1);
        replica.CallKeyed("key"u8, Tally.Add("a", 1));
        Tick(replica, 9 * MinuteMs);
        Elect(replica);
        replica.Raise(new EffectiveVersion(1, BehaviorLevels.PausedExpiry));
        Tick(replica, 9 * MinuteMs);

        replica.NowMs += 60 * MinuteMs;
        Elect(replica);

        Assert.Equal((0, 1), Tick(replica, MinuteMs - 1));
        Assert.Equal((0, 0), Tick(replica, 1));
    }

    private static void Elect(Replica replica)
    {
        replica.Term++;
        replica.Apply(EntryKind.NoOp);
    }

    private static (int Sessions, int Keys) Tick(Replica replica, long afterMs)
    {
        replica.NowMs += afterMs;
        replica.Apply(EntryKind.Tick);
        return (replica.Machine.SessionCount, replica.Machine.IdempotencyKeyCount);
    }
}
