using ReplicatedState.Events;
using ReplicatedState.Timers;

namespace ReplicatedState;

/// <summary>
/// The effects of a machine's commands besides its state: timers and events. Those of a running command take effect only if it doesn't
/// throw.
/// </summary>
/// <param name="definition">The machine's type.</param>
/// <param name="machine">The machine.</param>
internal sealed class CommandEffects(StateMachineDefinition definition, IStateMachine machine)
{
    /// <summary>The machine's type.</summary>
    public StateMachineDefinition Definition => definition;

    /// <summary>The machine; a migration or a restore replaces it.</summary>
    public IStateMachine Machine { get; set; } = machine;

    /// <summary>The timers.</summary>
    public TimerQueue Timers { get; init; } = new();

    /// <summary>The events.</summary>
    public EventLog Events { get; init; } = new();

    /// <summary>Makes the effects of the command at this index permanent, after it has run.</summary>
    public void Commit(ulong index, long timeMs)
    {
        Timers.Commit();
        Events.Commit(index, timeMs);
    }

    /// <summary>Discards the effects of the running command, after it has thrown. The state may still hold the ids of its timers.</summary>
    public void RollbackCommand(int behaviorLevel)
    {
        if (behaviorLevel >= BehaviorLevels.CheckedTimers)
            Timers.UseUpIds();
        Rollback();
    }

    /// <summary>Discards the effects of code whose changes of the state are discarded too.</summary>
    public void Rollback()
    {
        Timers.Rollback();
        Events.Rollback();
    }
}
