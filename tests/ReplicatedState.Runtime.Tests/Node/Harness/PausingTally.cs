using MessagePack;
using ReplicatedState.Runtime.Tests.Apply.Harness;

namespace ReplicatedState.Runtime.Tests.Node.Harness;

/// <summary>
/// A tally that runs an action during a query, to test what can happen between the confirmation of a query and its reply.
/// </summary>
internal sealed class PausingTally : IReplicatedStateMachine<PausingTally>
{
    [ThreadStatic]
    private static Action? _pause;

    [ThreadStatic]
    private static Action? _commandPause;

    private readonly Tally _tally = Tally.Create();

    public static StateMachineManifest Manifest { get; } = new("pausing", 1, 0x7A14, Tally.Manifest.Commands, [], Tally.Manifest.State);

    public static Type ClientType => Tally.ClientType;

    public static PausingTally Create() => new();

    public static object CreateClient(IStateMachineChannel channel) => channel;

    public static int ValidateCommand(ref MessagePackReader command)
    {
        command.Skip();
        return 1;
    }

    /// <summary>Runs an action during the next query on this thread, after the query has read the state.</summary>
    public static void PauseOnce(Action pause) => _pause = pause;

    /// <summary>Runs an action during the next command on this thread.</summary>
    public static void PauseCommandOnce(Action pause) => _commandPause = pause;

    public void Apply(ref MessagePackReader command, CommandContext context, ref MessagePackWriter reply)
    {
        _tally.Apply(ref command, context, ref reply);
        Interlocked.Exchange(ref _commandPause, null)?.Invoke();
    }

    public void Query(ref MessagePackReader query, ref MessagePackWriter reply)
    {
        _tally.Query(ref query, ref reply);
        Action? pause = _pause;
        _pause = null;
        pause?.Invoke();
    }

    public void WriteSnapshot(ref MessagePackWriter writer, int version) => _tally.WriteSnapshot(ref writer, version);

    public void ReadSnapshot(ref MessagePackReader reader, int version) => _tally.ReadSnapshot(ref reader, version);

    public UInt128 ComputeStateHash(int version) => _tally.ComputeStateHash(version);
}
