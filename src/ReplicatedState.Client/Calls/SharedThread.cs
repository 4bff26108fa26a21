using System.Runtime.CompilerServices;

namespace ReplicatedState.Client.Calls;

/// <summary>
/// One event can end many calls on its thread: the end of a session's opening, the end of a wait for a leader, or the client's
/// disposal. A caller that blocked there would hold up the others, and whoever caused the event.
/// </summary>
internal static class SharedThread
{
    /// <summary>Continues on the thread pool. Calls in virtual time stay on the thread that moves it, so that runs repeat.</summary>
    public static ConfiguredTaskAwaitable LeaveAsync(TimeProvider time) =>
        Task.CompletedTask.ConfigureAwait(time == TimeProvider.System ? ConfigureAwaitOptions.ForceYielding : ConfigureAwaitOptions.None);
}
