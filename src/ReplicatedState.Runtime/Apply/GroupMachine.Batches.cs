using System.Buffers;
using ReplicatedState.Batches;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Apply;

// A batch is one call: it is admitted, logged, remembered and answered as a whole, so a retry finds all of it executed or none. Within the
// batch, each command succeeds or fails on its own.
public sealed partial class GroupMachine
{
    private ArrayBufferWriter<byte> _batchReply = new();

    /// <summary>
    /// Runs the commands of a batch in order; the reply is then in <see cref="_batchReply"/>. False if one of them halted the machine.
    /// </summary>
    private bool TryRunBatch(in Entry entry, string caller, ReadOnlyMemory<byte> batch)
    {
        var commands = new BatchReader(batch);
        var reply = new BatchReplyWriter(Emptied(ref _batchReply), commands.Count);
        for (int ordinal = CommandContext.BatchOrdinal; commands.TryRead(out ReadOnlyMemory<byte> command); ordinal++)
        {
            if (!TryRun(entry, ordinal, timer: null, caller, command, out ReplyStatus status, out _))
                return false;
            Counts?.Add(ReadCommandId(command), status);
            if (status == ReplyStatus.Ok)
            {
                reply.AddResult(_reply.WrittenSpan);
                continue;
            }

            NodeReply refusal = new ReplicatedReply(status, _reply.WrittenSpan).ToNodeReply(entry.Index, entry.Term, localMessage: null);
            if (status == ReplyStatus.Rejected)
                reply.AddRejection(refusal.Code!, refusal.Message!);
            else
                reply.AddFailure(refusal.Code!);
        }

        reply.End();
        return true;
    }
}
