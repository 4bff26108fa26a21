namespace ReplicatedState;

/// <summary>
/// Makes a partial class a replicated state machine. The source generator adds its codecs, dispatch, snapshots and typed client.
/// </summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class ReplicatedStateMachineAttribute(string name) : Attribute
{
    /// <summary>The name of the machine in logs, metrics, snapshots and on the wire. Keep it when you rename the class.</summary>
    public string Name { get; } = name;

    /// <summary>The version of the commands, parameters and state that this source declares; 1 or more. The default is 1.</summary>
    public int Version { get; set; } = 1;

    /// <summary>
    /// The oldest version that this source can still run, from 1 to <see cref="Version"/>. The default is 1. Raise it before you delete the
    /// migration to that version. A node whose data is older then takes the state from another node, instead of replaying its log.
    /// </summary>
    public int OldestVersion { get; set; } = 1;

    /// <summary>
    /// Whether queries may run beside each other and beside a snapshot, so that reads can use several cores. They never run beside a
    /// command. Whatever they change, such as a <see cref="TransientAttribute"/> cache, must be safe for that. The default is false.
    /// </summary>
    public bool ConcurrentQueries { get; set; }
}
