using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Keeps commands out of the log that apply would refuse, or that a member couldn't take.</summary>
internal sealed class CommandChecks(
    ClusterGroup group, RaftCore core, GroupMachineSlot machine, GroupVersions versions, CommandLimit limit, Completions completions)
{
    /// <summary>Why the machine has no room for the result of a command; null if it has.</summary>
    public string? LackOfRoom(NodeRequest request) =>
        IsWindowFull(request)
            ? $"Session {request.Session} has too many calls under way; its client acknowledges some first, or opens another session."
            : AreKeysFull(request) ? ReplicatedReply.HistoryFull : null;

    /// <summary>Whether the command's session has too many calls under way. Apply would refuse the command, so it gets no entry.</summary>
    /// <remarks>The first unacknowledged command gets one: it can't wait for earlier ones, and needs apply's final refusal.</remarks>
    private bool IsWindowFull(NodeRequest request) =>
        request.Session != 0
        && request.Sequence - 1 != request.AcknowledgedUpTo
        && request.Kind == RequestKind.Command
        && machine.Machine is { } current
        && current.IsWindowFull(request.Session, request.Sequence, request.AcknowledgedUpTo);

    /// <summary>Whether apply would refuse the command's new idempotency key. Each retry would otherwise be replicated in vain.</summary>
    private bool AreKeysFull(NodeRequest request) =>
        request is { IdempotencyKey.IsEmpty: false, Session: 0, Kind: RequestKind.Command }
        && core.Role == RaftRole.Leader
        && machine.Machine is { } current
        && current.LacksRoomFor(request.IdempotencyKey.Span);

    /// <summary>
    /// Refuses commands of a version that isn't in effect. The cluster may still contain binaries that don't know them, so they must not
    /// enter the log.
    /// </summary>
    public void RefuseCommandsAhead(List<NodeRequest> calls)
    {
        int version = versions.InEffect.Machine;
        int kept = 0;
        for (int at = 0; at < calls.Count; at++)
        {
            // A refused call is back in its pool, and must not be read again.
            NodeRequest request = calls[at];
            if (request.Kind != RequestKind.Command || request.Since <= version)
                calls[kept++] = request;
            else if (request.Since <= versions.Ordered)
                completions.Refuse(
                    request, ReplyStatus.Overloaded, $"Version {versions.Ordered} of the machine '{group.Machine}' is being activated.");
            else
                completions.Refuse(request, ReplyStatus.UnknownCommand, NotInEffect(request.Since, version));
        }

        calls.RemoveRange(kept, calls.Count - kept);
    }

    private string NotInEffect(int since, int version) =>
        $"The command, or an argument of it, came with version {since} of the machine '{group.Machine}', "
        + $"and version {version} is in effect: an operator activates it once every node has a binary that knows it.";

    /// <summary>Refuses commands that are too long for one of the members, before they enter the log.</summary>
    public void RefuseLongCommands(List<NodeRequest> calls)
    {
        limit.Update(core.Status.Configuration);
        for (int at = calls.Count - 1; at >= 0; at--)
        {
            int bytes = calls[at].Payload.Length;
            if (bytes <= limit.BytesMax)
                continue;
            completions.Refuse(calls[at], ReplyStatus.PayloadTooLarge, limit.Refusal(bytes));
            calls.RemoveAt(at);
        }
    }
}
