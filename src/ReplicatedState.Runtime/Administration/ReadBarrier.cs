using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Waits until this node has applied every write of a group that was acknowledged before.</summary>
/// <remarks>A watch that begins now is a linearizable read which runs no code of the machine, so it works for every machine.</remarks>
internal sealed class ReadBarrier : NodeRequest
{
    private readonly TaskCompletionSource<ulong> _applied = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Returns the index that the node has applied then.</summary>
    public static Task<ulong> PassAsync(IRequestSink calls, NodeContext node, string group, int timeoutMs)
    {
        var watch = new ArrayBufferWriter<byte>();
        new EventRequest(0, EventPosition.Now).Write(watch);
        var barrier = new ReadBarrier
        {
            Kind = RequestKind.Watch,
            Machine = group,
            Payload = Payload.Of(watch.WrittenSpan.ToArray()),
            DeadlineMs = node.Clock.MonotonicMs + timeoutMs,
        };
        calls.Submit(barrier);
        return barrier._applied.Task;
    }

    public override void Complete(in NodeReply reply)
    {
        if (reply.Status == ReplyStatus.Ok)
            _applied.SetResult(reply.Index);
        else if (reply.Status == ReplyStatus.MachineHalted)
            _applied.SetException(new AdministrationRefusedException(
                AdministrationRefusal.Rejected, $"The group '{Machine}' can't be saved on this node: {reply.Message}"));
        else
            _applied.SetException(new NoLeaderException(
                $"No leader confirmed that this node's state of '{Machine}' is recent: {reply.Message} "
                + "Ask the leader, or save what this node has (--allow-stale)."));
    }
}
