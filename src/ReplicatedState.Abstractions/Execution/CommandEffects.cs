using ReplicatedState.Events;
using ReplicatedState.Timers;

namespace ReplicatedState;

/// <summary>
/// The effects of a machine's commands besides its state: timers and events. Those of a running command take effect only if it doesn't
/// throw.
/// </summary>
/// <param name="machineName">The machine's name.</param>
/// <param name="machine">The machine.</param>
internal sealed class CommandEffects(string machineName, IStateMachine machine)
{
    public CommandEffects(StateMachineDefinition definition, IStateMachine machine)
        : this(definition.Manifest.Name, machine) => Definition = definition;

    /// <summary>The machine's name.</summary>
    public string MachineName => machineName;

    /// <summary>The machine's type. Null under the runtime of an earlier release, which may run with this assembly.</summary>
    public StateMachineDefinition? Definition { get; }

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
