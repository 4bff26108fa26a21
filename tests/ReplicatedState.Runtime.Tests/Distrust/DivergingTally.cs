using System.Buffers;
using MessagePack;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Serialization;

namespace ReplicatedState.Runtime.Tests.Distrust;

/// <summary>
/// A tally that diverges when a test says so, like a machine that isn't deterministic. Its properties are static, so tests that use it must
/// not run in parallel.
/// </summary>
internal sealed class DivergingTally : IReplicatedStateMachine<DivergingTally>
{
    private readonly Tally _tally = Tally.Create();

    /// <summary>An amount that it adds to every command.</summary>
    public static long Divergence { get; set; }

    /// <summary>An amount that it adds to the state only, so that replies stay equal.</summary>
    public static long HiddenDivergence { get; set; }

    /// <summary>How many of the next hashes run out of memory, on any node.</summary>
    public static int FailingHashes { get; set; }

    public static StateMachineManifest Manifest => Tally.Manifest;

    public static Type ClientType => Tally.ClientType;

    public static DivergingTally Create() => new();

    public static object CreateClient(IStateMachineChannel channel) => channel;

    public static int ValidateCommand(ref MessagePackReader command)
    {
        command.Skip();
        return 1;
    }

    public void Apply(ref MessagePackReader command, CommandContext context, ref MessagePackWriter reply)
    {
        uint id = CallFormat.ReadHeader(ref command, out _);
        Assert.Equal(1u, id);
        string name = command.ReadString()!;
        long amount = command.ReadInt64();
        var nothing = new MessagePackWriter(new ArrayBufferWriter<byte>());
        if (HiddenDivergence != 0)
            Add("silent", HiddenDivergence, context, ref nothing);
        Add(name, amount + Divergence, context, ref reply);
    }

    private void Add(string name, long amount, CommandContext context, ref MessagePackWriter reply)
    {
        var command = new MessagePackReader(Tally.Add(name, amount));
        _tally.Apply(ref command, context, ref reply);
    }

    public void Query(ref MessagePackReader query, ref MessagePackWriter reply) => _tally.Query(ref query, ref reply);

    public void WriteSnapshot(ref MessagePackWriter writer, int version) => _tally.WriteSnapshot(ref writer, version);

    public void ReadSnapshot(ref MessagePackReader reader, int version) => _tally.ReadSnapshot(ref reader, version);

    public UInt128 ComputeStateHash(int version) =>
        FailingHashes-- > 0 ? throw new InsufficientMemoryException() : _tally.ComputeStateHash(version);
}
