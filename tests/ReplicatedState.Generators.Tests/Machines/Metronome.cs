namespace ReplicatedState.Generators.Tests.Machines;

/// <summary>A timer that schedules itself for ever.</summary>
[ReplicatedStateMachine("metronome")]
public sealed partial class Metronome
{
    [State] public int Beats { get; private set; }

    [Command]
    public void Beat(TimeSpan pause, CommandContext context)
    {
        context.Schedule(pause, MetronomeCommands.Beat(pause));
        Beats++;
    }
}
