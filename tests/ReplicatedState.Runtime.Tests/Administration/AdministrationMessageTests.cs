using System.Buffers;
using System.Text;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Tests.Administration;

public sealed class AdministrationMessageTests
{
    private static readonly AdministrationMessage Request = AdministrationMessage.Request(
        7,
        isRepeated: true,
        new AdministrationOrder(AdministrationAction.RemoveMember)
        {
            Group = "bank",
            Member = "n2",
            AsLearner = true,
            Force = true,
            Version = 5,
            TimeoutMs = 1234
        });

    private static readonly AdministrationMessage Answer = AdministrationMessage.Answer(
        8,
        new AdministrationOutcome(AdministrationStatus.Refused, "No.", AdministrationRefusal.QuorumAtRisk, 99));

    [Fact]
    public void Requests_and_responses_round_trip()
    {
        Assert.Equal(Request, Read(Write(Request)));
        Assert.Equal(Answer, Read(Write(Answer)));
    }

    [Fact]
    public void The_address_of_a_new_node_travels_where_older_releases_ignore_it()
    {
        AdministrationMessage addition = AdministrationMessage.Request(
            1, false, new AdministrationOrder(AdministrationAction.AddMember) { Member = "n4", Address = "10.0.0.4:7000" });

        Assert.Equal(addition, Read(Write(addition)));
        Assert.Equal(
            Write(addition),
            Write(AdministrationMessage.Request(
                1,
                false,
                new AdministrationOrder(AdministrationAction.AddMember) { Member = "n4", Address = "10.0.0.4:7000", Group = "x" })));
    }

    [Fact]
    public void The_id_of_a_member_travels_where_older_releases_ignore_it()
    {
        var order = new AdministrationOrder(AdministrationAction.RemoveMember) { Member = "n4" };
        AdministrationMessage removal = AdministrationMessage.Request(1, false, order with { MemberId = new Consensus.RaftId(77) });

        Assert.Equal(removal, Read(Write(removal)));
        Assert.Equal(Write(AdministrationMessage.Request(1, false, order with { Group = "id:77" })), Write(removal));
    }

    [Theory]
    [InlineData("10.0.0.4:7000", "10.0.0.4:7000", true)]
    [InlineData("10.0.0.4:7000", "10.0.0.4:7001", false)]
    [InlineData("10.0.0.4:7000", "10.0.0.5:7000", false)]
    [InlineData("N4.example:7000", "n4.example:7000", true)]
    [InlineData("n4.example:7000", "n5.example:7000", false)]
    [InlineData("localhost:7000", "127.0.0.1:7000", true)]
    [InlineData("[::1]:7000", "[0:0:0:0:0:0:0:1]:7000", true)]
    public void Two_names_or_two_numbers_must_be_equal_and_a_name_may_have_any_number(string named, string said, bool mayBe) =>
        Assert.Equal(mayBe, NamedAddress.MayBe(named, said));

    [Fact]
    public void Timeouts_and_messages_are_cut_to_what_a_reader_accepts()
    {
        AdministrationMessage patient = AdministrationMessage.Request(
            1, false, new AdministrationOrder(AdministrationAction.AddMember) { Member = "n2", TimeoutMs = int.MaxValue });
        Assert.Equal(24 * 60 * 60 * 1000, Read(Write(patient)).Order!.TimeoutMs);
        for (int length = 4090; length < 4100; length++)
        {
            string message = new string('n', length) + "ö€😀";
            string read = Read(
                Write(AdministrationMessage.Answer(1, new AdministrationOutcome(AdministrationStatus.Refused, message)))).Outcome!.Message;
            Assert.True(
                read == message
                || (read[^1] == '…' && message.StartsWith(read[..^1], StringComparison.Ordinal) && Encoding.UTF8.GetByteCount(read) > 4090),
                read[^10..]);
        }
    }

    [Fact]
    public void Truncated_damaged_and_overlong_messages_are_refused_with_a_typed_error()
    {
        foreach (AdministrationMessage message in new[] { Request, Answer })
        {
            byte[] whole = Write(message);
            for (int length = 0; length < whole.Length; length++)
                Assert.Throws<WireFormatException>(() => Read(whole[..length]));
            Assert.Throws<WireFormatException>(() => Read([.. whole, 0]));
        }

        byte[] unknownAction = Write(Request);
        unknownAction[10] = 200;
        Assert.Throws<WireFormatException>(() => Read(unknownAction));
        byte[] unknownKind = Write(Answer);
        unknownKind[0] = 3;
        Assert.Throws<WireFormatException>(() => Read(unknownKind));
    }

    private static byte[] Write(AdministrationMessage message)
    {
        using FrameBuffer frame = FrameBuffer.Rent();
        message.Write(frame);
        return frame.Written.ToArray();
    }

    private static AdministrationMessage Read(byte[] bytes)
    {
        var reader = new WireReader(new ReadOnlySequence<byte>(bytes));
        return AdministrationMessage.Read(ref reader);
    }
}
