using System.IO.Hashing;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Tests.Apply.Harness;

namespace ReplicatedState.Runtime.Tests.Apply;

/// <summary>Every kind of difference between two replicas changes the apply hash.</summary>
public sealed class ApplyHashTests
{
    [Fact]
    public void A_reply_of_any_length_is_hashed_behind_the_header()
    {
        byte[] header = [.. new byte[16], 7, .. new byte[7], 3, .. new byte[7], (byte)EntryKind.Command, 9, 0, 0, 0, (byte)ReplyStatus.Ok];
        for (int length = 0; length < 300; length++)
        {
            byte[] reply = [.. Enumerable.Range(1, length).Select(static value => (byte)value)];
            var chain = new ApplyHashChain();

            chain.Append(new Entry(7, 3, EntryKind.Command, 0, Payload.Empty), 9, new ReplicatedReply(ReplyStatus.Ok, reply));

            Assert.Equal(XxHash128.HashToUInt128([.. header, .. reply]), chain.Value);
        }
    }

    [Fact]
    public void Equal_logs_give_equal_hashes() => Assert.Equal(HashAfter(_ => { }), HashAfter(_ => { }));

    [Fact]
    public void Another_reply_gives_another_hash() =>
        Differs(replica => replica.CallOnce(Tally.Add("a", 2)), replica => replica.CallOnce(Tally.Add("a", 3)));

    [Fact]
    public void Another_kind_of_entry_gives_another_hash() =>
        Differs(replica => replica.Apply(EntryKind.NoOp), replica => replica.Apply(EntryKind.Tick));

    [Fact]
    public void Another_term_gives_another_hash() => Differs(replica => replica.Apply(EntryKind.NoOp), replica =>
    {
        replica.Term++;
        replica.Apply(EntryKind.NoOp);
    });

    [Fact]
    public void Another_rejection_gives_another_hash() =>
        Differs(replica => replica.CallOnce(Tally.Reject("a", "b")), replica => replica.CallOnce(Tally.Reject("a", "c")));

    [Fact]
    public void The_hash_separates_a_rejections_code_from_its_message() =>
        Differs(replica => replica.CallOnce(Tally.Reject("ab", "c")), replica => replica.CallOnce(Tally.Reject("a", "bc")));

    [Fact]
    public void A_difference_stays_in_every_later_hash() => Differs(
        replica =>
        {
            replica.CallOnce(Tally.Add("a", 1));
            replica.CallOnce(Tally.Add("b", 1));
        },
        replica =>
        {
            replica.CallOnce(Tally.Add("a", 2));
            replica.CallOnce(Tally.Add("b", 1));
        });

    private static void Differs(Action<Replica> one, Action<Replica> two) => Assert.NotEqual(HashAfter(one), HashAfter(two));

    private static UInt128 HashAfter(Action<Replica> rest)
    {
        var replica = new Replica();
        replica.CallOnce(Tally.Add("a", 1));
        rest(replica);
        return replica.Machine.ApplyHash;
    }
}
