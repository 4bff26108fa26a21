using System.Buffers;
using MessagePack;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Serialization;

namespace ReplicatedState.Runtime.Tests.Node.Harness;

/// <summary>How a binary reads the state that another one wrote.</summary>
internal interface IReadingBinary
{
    static abstract bool ReadsAll { get; }
}

internal sealed class Strict : IReadingBinary
{
    public static bool ReadsAll => false;
}

/// <summary>A binary with corrected types.</summary>
internal sealed class Corrected : IReadingBinary
{
    public static bool ReadsAll => true;
}

/// <summary>Names for which the state of a <see cref="FragileTally{TBinary}"/> can't be saved or restored correctly.</summary>
internal static class Fragile
{
    /// <summary>While it has a total, the state can't be written.</summary>
    public const string Unwritable = "unwritable";

    /// <summary>While it has a total, the state can be written but not read.</summary>
    public const string Unreadable = "unreadable";

    /// <summary>While it has a total, the state is restored with another value.</summary>
    public const string Changing = "changing";

    /// <summary>While it has a total, the state has an address that is written inexactly. A restore doesn't depend on it.</summary>
    public const string Inexact = "inexact";

    /// <summary>While it has a total, the state is too large for every snapshot to be read back.</summary>
    public const string Large = "large";
}

/// <summary>A tally whose snapshots are faulty while one of the names in <see cref="Fragile"/> has a total.</summary>
internal sealed class FragileTally<TBinary> : IReplicatedStateMachine<FragileTally<TBinary>>
    where TBinary : IReadingBinary
{
    private readonly Tally _tally = new();
    private long _fragile = 7;

    public static StateMachineManifest Manifest { get; } =
        Tally.Manifest with
        {
            State =
            [
                new ManifestMember(0xB1, "Totals", 1, "map"),
                new ManifestMember(0xB2, "Fragile", 1, "long"),
                new ManifestMember(0xB3, "Last", 1, "long")
            ]
        };

    public static Type ClientType => Tally.ClientType;

    public static FragileTally<TBinary> Create() => new();

    public static object CreateClient(IStateMachineChannel channel) => channel;

    public static int ValidateCommand(ref MessagePackReader command)
    {
        command.Skip();
        return 1;
    }

    public void Apply(ref MessagePackReader command, CommandContext context, ref MessagePackWriter reply) =>
        _tally.Apply(ref command, context, ref reply);

    public void Query(ref MessagePackReader query, ref MessagePackWriter reply) => _tally.Query(ref query, ref reply);

    public void WriteSnapshot(ref MessagePackWriter writer, int version)
    {
        writer.WriteMapHeader(3);
        writer.Write(0xB1u);
        _tally.WriteSnapshot(ref writer, version);
        writer.Write(0xB2u);
        if (_tally.TotalOfName(Fragile.Unwritable) > 0)
            throw new NotSupportedException("A collection has a comparer that no snapshot can carry.");
        writer.Write(_fragile);
        writer.Write(0xB3u);
        writer.WriteArrayHeader(2);
        writer.Write(new byte[_tally.TotalOfName(Fragile.Large) > 0 ? 17 << 20 : 0]);
        ScalarFormat.Write(ref writer, new Uri(_tally.TotalOfName(Fragile.Inexact) > 0 ? "a\ud83d" : "a\ud83d\ude00", UriKind.Relative));
    }

    public void ReadSnapshot(ref MessagePackReader reader, int version)
    {
        Assert.Equal(3, reader.ReadMapHeader());
        Assert.Equal(0xB1u, reader.ReadUInt32());
        _tally.ReadSnapshot(ref reader, version);
        Assert.Equal(0xB2u, reader.ReadUInt32());
        if (_tally.TotalOfName(Fragile.Unreadable) > 0 && !TBinary.ReadsAll)
            throw SnapshotFormat.Undecodable("fragile", "Fragile", new OverflowException("A balance is never negative."));
        _fragile = reader.ReadInt64() + (_tally.TotalOfName(Fragile.Changing) > 0 ? 1 : 0);
        Assert.Equal(0xB3u, reader.ReadUInt32());
        reader.Skip();
    }

    public UInt128 ComputeStateHash(int version) => _tally.ComputeStateHash(version) + (UInt128)_fragile;
}
