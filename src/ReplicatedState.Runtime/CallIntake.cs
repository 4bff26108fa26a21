using System.Buffers;
using System.Collections.Immutable;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime;

/// <summary>Takes clients' calls: admits them to their group, or refuses them before they can reach a log. Any thread.</summary>
internal sealed class CallIntake(NodeParts parts) : IRequestSink
{
    private const int NamesShownMax = 10;

    private readonly NodeContext _node = parts.Node;

    /// <summary>Takes a call. It ends with a reply in any case.</summary>
    public void Submit(NodeRequest request)
    {
        if (request.Kind == RequestKind.Page)
            parts.Cursors.Answer(request);
        else if (parts.Groups.Find(request.Machine) is { } replica)
            Admit(replica, request);
        else
            RefuseUnknown(request);
    }

    /// <summary>Passes an admitted call, or a barrier, to the group's shard.</summary>
    public void Post(GroupReplica replica, NodeRequest request)
    {
        if (!replica.Shard.TryPost(replica, request))
            replica.Parts.Completions.Refuse(
                request,
                _node.IsStopped ? ReplyStatus.NodeStopped : ReplyStatus.Overloaded,
                _node.IsStopped ? _node.StopSentence : "The group's queue is full.");
    }

    /// <summary>Refuses a call that wasn't admitted.</summary>
    public static void Refuse(NodeRequest request, ReplyStatus status, string message)
    {
        request.ReleasePayload();
        request.Complete(new NodeReply { Status = status, Message = message });
    }

    /// <summary>Counts a call that wasn't admitted. An unknown machine's name is no label, or callers could add series at will.</summary>
    public void CountRefused(NodeRequest request, ReplyStatus status)
    {
        GroupReplica? replica = parts.Groups.Find(request.Machine);
        parts.Metrics.CountError(replica?.Description.Name ?? "", status);
        replica?.Parts.Completions.Statistics.CountRefused(request.Kind, status);
    }

    private void Reject(NodeRequest request, ReplyStatus status, string message)
    {
        CountRefused(request, status);
        Refuse(request, status, message);
    }

    private void Admit(GroupReplica replica, NodeRequest request)
    {
        // Only the nodes themselves change members and groups. A client that could change them could break the cluster.
        if (replica.Id == GroupId.System && request.Kind is not (RequestKind.Query or RequestKind.Watch))
        {
            Reject(
                request,
                ReplyStatus.UnknownMachine,
                $"The group '{SystemMachine.MachineName}' belongs to the cluster itself and takes no calls but queries.");
            return;
        }

        if (replica.Id != GroupId.System && parts.Supervisor.Superseded is { } superseded)
        {
            Reject(request, ReplyStatus.NoLeader, superseded);
            return;
        }

        // A removed node's state never changes again, so a client that got answers here would stay behind for good.
        if (request.Kind is RequestKind.Query or RequestKind.Watch && replica.Id != GroupId.System && parts.Supervisor.IsRemoved)
        {
            Reject(request, ReplyStatus.NoLeader, $"Node '{_node.Options.Name}' isn't a member of the cluster, and answers no queries.");
            return;
        }

        // A session's id is a log index, which the successor of a retired machine gives to another client.
        if (request is { Session: not 0, Consistency.Token.Group: not 0 and var group } && group != replica.Id.Value)
        {
            Reject(request, ReplyStatus.SessionExpired, $"The session belongs to group {group}, and the machine is group {replica.Id}.");
            return;
        }

        if (request.Kind is RequestKind.Command && !IsAcceptable(replica, request))
            return;
        if (!replica.Parts.Completions.TryAdmit(request))
            RefuseTooMany(replica, request);
        else if (replica.Parts.Incoming.TryAnswerAtOnce(request))
            return;
        else if (parts.Admission.TryCharge(request))
            Post(replica, request);
        else
            RefuseLarge(replica, request);
    }

    /// <summary>A client would send a large command to a follower next, only to be redirected here.</summary>
    private void RefuseLarge(GroupReplica replica, NodeRequest request)
    {
        bool stays = request.Kind == RequestKind.Command && replica.LastStatus.Role == RaftRole.Leader && _node.Options.Raft.CheckQuorum;
        replica.Parts.Completions.Shed(request, "Too many bytes of large calls wait on this node.", stays ? ReplyCodes.LeaderBusy : null);
    }

    /// <summary>Refuses commands that can't be decoded or replicated, because they must never enter a log.</summary>
    private bool IsAcceptable(GroupReplica replica, NodeRequest request)
    {
        if (request.Payload.Length > _node.Options.CommandBytesMax)
        {
            Reject(
                request,
                ReplyStatus.PayloadTooLarge,
                $"The command has {request.Payload.Length} bytes; at most {_node.Options.CommandBytesMax} are accepted "
                + "(transport.max_message_size).");
            return false;
        }

        var header = new CommandHeader { Session = request.Session, IdempotencyKey = request.IdempotencyKey.Span, Caller = request.Caller };
        if (header.Flaw is { } flaw)
        {
            Reject(request, ReplyStatus.InvalidCommand, flaw);
            return false;
        }

        request.Since = 1;
        if (parts.Machines.DefinitionOf(replica.Description.Machine) is not { } definition)
            return true;
        try
        {
            // Constructors and setters of arguments must judge them as they will on every replica.
            using InvariantCultureScope culture = InvariantCultureScope.Enter();
            var command = new ReadOnlySequence<byte>(request.Payload.Memory);
            request.Since = definition.ValidateCommand(command, replica.LastStatus.BehaviorLevel);
            request.CommandId = GroupMachine.ReadCommandId(request.Payload.Memory);
            return true;
        }
        catch (ConsensusException) when (replica.LastStatus.HaltReason is { } reason)
        {
            // This binary may lack the version in effect, so another node must judge the command.
            Reject(request, ReplyStatus.MachineHalted, reason);
        }
        catch (UnknownCommandException unknown)
        {
            RejectUnknown(request, ReplyStatus.UnknownCommand, unknown.Message);
        }
        catch (InvalidCommandException invalid)
        {
            RejectUnknown(request, ReplyStatus.InvalidCommand, invalid.Message); // an argument may be of a later version
        }

        return false;
    }

    private void RefuseTooMany(GroupReplica replica, NodeRequest request)
    {
        string what = request.Kind == RequestKind.Watch ? "watches" : "calls";
        string why = $"{_node.Options.PendingRequestsMax} {what} are under way on this node.";
        replica.Parts.Completions.WarnOfOverload(why);
        Refuse(request, ReplyStatus.Overloaded, why);
    }

    private void RefuseUnknown(NodeRequest request)
    {
        bool expected = request.Machine is null
            ? parts.Machines.Registrations.Count > 0
            : parts.Machines.Registrations.Any(machine => machine.Name == request.Machine);
        if (request.Machine is null && parts.View.State.Groups.Count > 1)
            Reject(request, ReplyStatus.UnknownMachine, "The cluster hosts several machines, so a call must name one.");
        else if (expected)
            Reject(request, ReplyStatus.NoLeader, WhyNotRunYet());
        else
            RejectUnknown(request, ReplyStatus.UnknownMachine, $"The cluster hosts no machine '{request.Machine}'.{HostedNames()}");
    }

    private string HostedNames()
    {
        ImmutableSortedDictionary<string, ClusterGroup> groups = parts.View.State.Groups;
        string names = string.Join(", ", groups.Keys.Take(NamesShownMax).Select(static name => $"'{name}'"));
        string rest = groups.Count > NamesShownMax ? $", and {groups.Count - NamesShownMax} more" : "";
        return groups.IsEmpty ? "" : $" It has {names}{rest}.";
    }

    /// <summary>A node that is out of touch may have missed a new machine or version. Its refusal would end every call for those.</summary>
    private void RejectUnknown(NodeRequest request, ReplyStatus status, string message)
    {
        bool isOutOfTouch = parts.Supervisor is { IsRemoved: true } or { Superseded: not null }
            || parts.Groups.Find(GroupId.System)?.Status is null or { Leader.IsNone: true } or { IsLeaderSilent: true };
        if (isOutOfTouch)
            Reject(request, ReplyStatus.NoLeader, $"Node '{_node.Options.Name}' hears no leader, so this may be out of date: {message}");
        else
            Reject(request, status, message);
    }

    private string WhyNotRunYet()
    {
        if (parts.View.State.ClusterId is null)
            return parts.Supervisor.WaitReason ?? "The node hasn't read the cluster's records yet.";

        if (parts.Groups.Find(GroupId.System)?.Status.LeaderName is not { } leader)
            return $"Node '{_node.Options.Name}' knows no leader of the group '{SystemMachine.MachineName}', and needs one to start the "
                + "machine. Check that a majority of the voters runs, and that this node reaches them.";
        return $"The cluster doesn't run the machine yet. The leader of the group '{SystemMachine.MachineName}' ({leader}) "
            + "begins it when its binary has the machine, and it reaches a majority of the recorded voters.";
    }
}
