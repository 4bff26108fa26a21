using Microsoft.Extensions.Logging;
using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Telemetry;

/// <summary>Logs the steps of the Raft cores. It is always attached, so that a running node can begin to log them.</summary>
internal sealed partial class TransitionLog(ILogger logger) : ITraceSink
{
    /// <inheritdoc/>
    public void OnTransition(in Transition transition) =>
        Transition(transition.Group, transition.Kind, transition.Term, transition.Position.Index, transition.Peer);

    [LoggerMessage(15, LogLevel.Debug, "Group {Group}: {Step} in term {Term}, index {Index}, peer {Peer}")]
    private partial void Transition(GroupId group, TransitionKind step, ulong term, ulong index, RaftId peer);
}
