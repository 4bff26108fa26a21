namespace ReplicatedState.Runtime.Scheduling;

/// <summary>An actor whose turns may run on the thread that wakes it. See <see cref="Handoff"/>.</summary>
/// <remarks>A turn on another thread must not stop an actor: it might wait for itself.</remarks>
internal interface IHandoffActor : IActor
{
    /// <summary>Whether another thread may run its turns.</summary>
    bool AllowsHandoff { get; }

    /// <summary>Whether a turn waits for the disk.</summary>
    bool Blocks { get; }
}
