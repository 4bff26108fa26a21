using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Administration;

/// <summary>A call that succeeds when this node has applied every write of a group that was acknowledged before.</summary>
/// <remarks>A watch that begins now is a linearizable read which runs no code of the machine, so it works for every machine.</remarks>
internal sealed class ReadBarrier : NodeRequest
{
    private readonly ReplyHandler _onReply;

    public ReadBarrier(string? group, long deadlineMs, ReplyHandler onReply)
    {
        var watch = new ArrayBufferWriter<byte>();
        new EventRequest(0, EventPosition.Now).Write(watch);
        (Kind, Machine, Payload, DeadlineMs) = (RequestKind.Watch, group, Payload.Of(watch.WrittenSpan.ToArray()), deadlineMs);
        _onReply = onReply;
    }

    public delegate void ReplyHandler(in NodeReply reply);

    internal override bool IsBoundToReplica => true;

    /// <summary>Passes a barrier for a backup, and returns the index that the node has applied then.</summary>
    public static Task<ulong> PassAsync(IRequestSink calls, string group, long deadlineMs)
    {
        var applied = new TaskCompletionSource<ulong>(TaskCreationOptions.RunContinuationsAsynchronously);
        calls.Submit(new ReadBarrier(group, deadlineMs, (in reply) =>
        {
            if (reply.Status == ReplyStatus.Ok)
                applied.SetResult(reply.Index);
            else if (reply.Status == ReplyStatus.MachineHalted)
                applied.SetException(new AdministrationRefusedException(
                    AdministrationRefusal.Rejected, $"The group '{group}' can't be saved on this node: {reply.Message}"));
            else
                applied.SetException(new NoLeaderException(
                    $"No leader confirmed that this node's state of '{group}' is recent: {reply.Message} "
                    + "Ask the leader, or save what this node has (rsctl backup create --allow-stale)."));
        }));
        return applied.Task;
    }

    public override void Complete(in NodeReply reply) => _onReply(reply);
}
