using MessagePack;
using ReplicatedState.Runtime.Tests.Apply.Harness;

namespace ReplicatedState.Runtime.Tests.Node.Harness;

/// <summary>
/// A tally that calls a hook for each call, on the thread that executes it, so that a test can delay it. The hook is static, so only one
/// test class may use it.
/// </summary>
internal sealed class HookedTally : IReplicatedStateMachine<HookedTally>
{
    private static readonly byte[] Speak = Tally.Speak();
    private readonly Tally _tally = new() { Name = Manifest.Name };

    /// <summary>Gets "apply", "query" or "write". For <see cref="Tally.Speak()"/>, "speak" or "report" follows.</summary>
    public static Action<string>? Hook { get; set; }

    public static StateMachineManifest Manifest { get; } = new("hooked", 1, 0x7A13, Tally.Manifest.Commands, [], Tally.Manifest.State);

    public static Type ClientType => Tally.ClientType;

    public static HookedTally Create() => new();

    public static object CreateClient(IStateMachineChannel channel) => channel;

    public static int ValidateCommand(ref MessagePackReader command)
    {
        command.Skip();
        return 1;
    }

    public void Apply(ref MessagePackReader command, CommandContext context, ref MessagePackWriter reply)
    {
        Hook?.Invoke("apply");
        if (command.Sequence.FirstSpan.SequenceEqual(Speak))
            Hook?.Invoke("speak");
        _tally.Apply(ref command, context, ref reply);
    }

    public void Query(ref MessagePackReader query, ref MessagePackWriter reply)
    {
        Hook?.Invoke("query");
        if (query.Sequence.FirstSpan.SequenceEqual(Speak))
            Hook?.Invoke("report");
        _tally.Query(ref query, ref reply);
    }

    public bool WriteEvent<TEvent>(TEvent value, int version, ref MessagePackWriter writer, out uint id) =>
        _tally.WriteEvent(value, version, ref writer, out id);

    public void WriteSnapshot(ref MessagePackWriter writer, int version)
    {
        Hook?.Invoke("write");
        _tally.WriteSnapshot(ref writer, version);
    }

    public void ReadSnapshot(ref MessagePackReader reader, int version) => _tally.ReadSnapshot(ref reader, version);

    public UInt128 ComputeStateHash(int version) => _tally.ComputeStateHash(version);
}
