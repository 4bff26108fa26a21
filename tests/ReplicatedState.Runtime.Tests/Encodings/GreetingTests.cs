using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Tests.Golden;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Tests.Encodings;

/// <summary>The encodings of machines in greetings. They follow the fields that the first release reads.</summary>
public sealed class GreetingTests
{
    private static readonly MachineVersion Bank =
        new("bank", 2, 0xFEDC) { EncodingHash = 5, IsEstablished = true, Shapes = [new("Reservation", 7, 1), new("state _all", 1, 2)] };

    [Fact]
    public void Newer_fields_of_a_greeting_follow_those_that_an_older_node_reads()
    {
        byte[] before = GoldenFiles.Read("wire/hello.hex");
        Greeting known = Greeting.Read(FrameKind.Hello, new ReadOnlySequence<byte>(before));
        Assert.Equal(0UL, Assert.Single(known.Machines).EncodingHash);
        byte[] now = Write(known with { Machines = [Bank] });
        Assert.True(now.Length > before.Length);
        Assert.Equal(
            Convert.ToHexString(before.AsSpan(FrameHeader.Size)),
            Convert.ToHexString(now.AsSpan(FrameHeader.Size, before.Length - FrameHeader.Size)));
    }

    [Fact]
    public void Encodings_round_trip_and_unknown_trailing_fields_are_skipped()
    {
        var silent = new MachineVersion("silent", 1, 1);
        Greeting back = Read(Write(Of(silent, Bank)));
        Assert.Equal([0UL, 5UL], back.Machines.Select(machine => machine.EncodingHash));
        Assert.Equal([false, true], back.Machines.Select(machine => machine.IsEstablished));
        Assert.Equal(Bank.Shapes, back.Machines[1].Shapes);
    }

    [Fact]
    public void A_machine_with_too_many_types_sends_only_its_hash()
    {
        MachineVersion large =
            Bank with { Name = "large", Shapes = [.. Enumerable.Range(0, 3000).Select(i => new ManifestShape($"Some.Type{i}", 1, 1))] };
        byte[] written = Write(Of(large, Bank));
        Assert.InRange(written.Length, 1, 80 * 1024);
        Greeting back = Read(written);
        Assert.Equal([5UL, 5UL], back.Machines.Select(machine => machine.EncodingHash));
        Assert.Equal([0, 2], back.Machines.Select(machine => machine.Shapes.Count));
    }

    [Fact]
    public void The_address_for_clients_and_the_labels_follow_all_earlier_fields()
    {
        Greeting plain = Of(Bank);
        Greeting placed = plain with { ClientAddress = "shop:443", Labels = plain.Labels.Add("zone", "zürich") };
        (byte[] before, byte[] now) = (Write(plain), Write(placed));
        Assert.Equal(before[FrameHeader.Size..], now[FrameHeader.Size..before.Length]);
        Assert.Equal(("shop:443", "zürich"), (Read(now).ClientAddress, Read(now).Labels["zone"]));
        Assert.Equal(("", 0), (Read(before).ClientAddress, Read(before).Labels.Count));
    }

    private static Greeting Of(params MachineVersion[] machines) =>
        new(null, 0, new RaftId(1), "label", "n1", "h:1", "", 1, 1, ["n1"], machines);

    private static Greeting Read(byte[] frame) => Greeting.Read(FrameKind.Hello, new ReadOnlySequence<byte>(frame));

    private static byte[] Write(Greeting greeting)
    {
        var into = new ArrayBufferWriter<byte>();
        greeting.Write(FrameKind.Hello, into);
        return into.WrittenSpan.ToArray();
    }
}
