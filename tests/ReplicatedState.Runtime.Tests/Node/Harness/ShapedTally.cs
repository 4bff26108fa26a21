using MessagePack;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;

namespace ReplicatedState.Runtime.Tests.Node.Harness;

/// <summary>A version of the machine's source that differs only in the encoding of one type.</summary>
internal interface ISourceShape
{
    static abstract int Members { get; }

    static virtual int Version => 1;

    static virtual string Order => "";

    /// <summary>What hashing the state throws; null if it has a hash.</summary>
    static virtual Exception? HashFailure => null;
}

internal sealed class EndlessState : ISourceShape
{
    public static int Members => 7;

    public static Exception HashFailure => new InsufficientExecutionStackException();
}

internal sealed class HugeState : ISourceShape
{
    public static int Members => 7;

    public static Exception HashFailure => new InsufficientMemoryException();
}

internal sealed class SevenMembers : ISourceShape
{
    public static int Members => 7;
}

internal sealed class EightMembers : ISourceShape
{
    public static int Members => 8;
}

/// <summary>Two members of the same type. A swap of them doesn't change the bytes.</summary>
internal sealed class NetAndTax : ISourceShape
{
    public static int Members => 2;

    public static string Order => "Net Tax";
}

internal sealed class TaxAndNet : ISourceShape
{
    public static int Members => 2;

    public static string Order => "Tax Net";
}

/// <summary>The same encoding as a new machine version.</summary>
internal sealed class EightMembersOfVersionTwo : ISourceShape
{
    public static int Members => 8;

    public static int Version => 2;
}

/// <summary>A tally whose manifest describes the encoding of its types.</summary>
internal sealed class ShapedTally<TSource> : IReplicatedStateMachine<ShapedTally<TSource>>
    where TSource : ISourceShape
{
    private readonly Tally _tally = new();

    public static StateMachineManifest Manifest { get; } = Tally.ManifestOf(TSource.Version) with
    {
        EncodingHash = 0xE0 + (ulong)TSource.Members,
        Shapes =
        [
            new ManifestShape("command Add", 2, 1),
            new ManifestShape("state Totals", 1, 10 + (ulong)TSource.Members),
            new ManifestShape("Reservation", TSource.Members, (ulong)TSource.Members)
        ],
        Orders = TSource.Order.Length == 0 ? [] : [new ManifestOrder("Reservation", TSource.Order)],
    };

    public static Type ClientType => typeof(IStateMachineChannel);

    public static MachineRegistration[] Machines =>
        [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<ShapedTally<TSource>>())];

    public static ShapedTally<TSource> Create() => new();

    public static object CreateClient(IStateMachineChannel channel) => channel;

    public static int ValidateCommand(ref MessagePackReader command)
    {
        command.Skip();
        return 1;
    }

    public void Apply(ref MessagePackReader command, CommandContext context, ref MessagePackWriter reply) =>
        _tally.Apply(ref command, context, ref reply);

    public void Query(ref MessagePackReader query, ref MessagePackWriter reply) => _tally.Query(ref query, ref reply);

    public void WriteSnapshot(ref MessagePackWriter writer, int version) => _tally.WriteSnapshot(ref writer, version);

    public void ReadSnapshot(ref MessagePackReader reader, int version) => _tally.ReadSnapshot(ref reader, version);

    public UInt128 ComputeStateHash(int version) =>
        TSource.HashFailure is { } failure ? throw failure : _tally.ComputeStateHash(version);
}
