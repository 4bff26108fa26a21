using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Quiescence;

public sealed class GroupSetTests
{
    [Fact]
    public void Sets_of_any_lengths_combine_like_hash_sets()
    {
        var random = new SeededRandom(1);
        var reused = new GroupSet();
        for (int round = 0; round < 200; round++)
        {
            (uint[] a, uint[] b, uint[] c) = (Draw(), Draw(), Draw());

            reused.CopyFrom(SetOf(a)).IntersectWith(SetOf(b)).ExceptWith(SetOf(c));

            Assert.Equal(a.Intersect(b).Except(c).Count(), reused.Count);
            Assert.Equal(a.Intersect(b).Except(c).Order(), Take(reused));
            reused.Add(new GroupId(99));
        }

        uint[] Draw() => [.. Enumerable.Range(0, random.Between(0, 70)).Where(_ => random.Chance(600)).Select(id => (uint)id)];
    }

    [Fact]
    public void A_short_heartbeat_replaces_a_longer_one()
    {
        var heartbeat = new NodeHeartbeat();
        heartbeat.Read(new ReadOnlySequence<byte>([2, 0xFF, 0xFF, 1, 0xFF]));

        heartbeat.Read(new ReadOnlySequence<byte>([1, 0b110, 0, 42]));

        Assert.Equal([1U, 2U], Take(heartbeat.Led));
        Assert.True(heartbeat.IsEmpty);
    }

    [Theory]
    [InlineData("")]
    [InlineData("0101")]
    [InlineData("0501")]
    [InlineData("FFFFFFFF07")]
    public void A_malformed_heartbeat_is_refused(string body) =>
        Assert.Throws<WireFormatException>(() => new NodeHeartbeat().Read(new ReadOnlySequence<byte>(Convert.FromHexString(body))));

    private static GroupSet SetOf(uint[] ids)
    {
        var set = new GroupSet();
        foreach (uint id in ids)
            set.Add(new GroupId(id));
        return set;
    }

    private static List<uint> Take(GroupSet set)
    {
        var ids = new List<uint>();
        while (set.TryTake(out GroupId group))
            ids.Add(group.Value);
        return ids;
    }
}
