using System.Buffers;
using Grpc.Core;
using ReplicatedState.Client.Wire;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Transport.Clients;

/// <summary>Passes the calls in the messages of one client stream to the node.</summary>
internal sealed class CallReceiver(
    IRequestSink node, IClock clock, ArrivalBudget arrivals, ReplyStream replies, ClientIdentity caller, int replySizeMax)
    : IPacedReceiver, IDisposable
{
    private ArrivalTurn? _turn;

    public async ValueTask WaitForTurnAsync(long length, CancellationToken cancellation) =>
        _turn ??= await arrivals.EnterAsync(length, cancellation).ConfigureAwait(false);

    public void Dispose() => EndTurn();

    /// <summary>Takes a <c>RequestBatch</c> of <c>client.proto</c>.</summary>
    /// <exception cref="InvalidDataException">The bytes aren't a valid message. None of its calls was submitted.</exception>
    public void OnMessage(in ReadOnlySequence<byte> message)
    {
        // Queries may run on this thread, and the calls behind them spend their time meanwhile.
        long receivedMs = clock.MonotonicMs;
        PayloadSlab slab = RequestReader.Copy(message, (int)message.Length);
        try
        {
            // The check creates no objects: a message can have millions of calls, far more than a stream admits.
            ReadOnlySpan<byte> bytes = slab.Bytes.AsSpan(0, (int)message.Length);
            int readBytes = 0;
            for (var batch = new ProtoReader(bytes); TryReadCall(ref batch, out ReadOnlySpan<byte> call);)
                readBytes += IsCommand(ClientRequestFields.Parse(call)) ? 0 : call.Length;

            // Commands move on to the log. A watch, or a query of a slow machine, would keep all their bytes while it waits.
            bool copiesReads = bytes.Length > AdmissionLimit.SmallBytesMax && readBytes < bytes.Length / 4;
            for (var batch = new ProtoReader(bytes); TryReadCall(ref batch, out ReadOnlySpan<byte> call);)
            {
                ClientRequestFields fields = ClientRequestFields.Parse(call);
                bool isCopied = copiesReads && !IsCommand(fields);
                Take(isCopied ? ReadCopy(fields, call) : StreamCall.Read(fields, slab, batch.Position - call.Length), receivedMs);
            }
        }
        finally
        {
            slab.Release();
            EndTurn();
        }
    }

    private void EndTurn()
    {
        _turn?.Dispose();
        _turn = null;
    }

    private static bool IsCommand(in ClientRequestFields fields) => fields.Kind == (ulong)RequestKind.Command;

    private static StreamCall ReadCopy(in ClientRequestFields fields, ReadOnlySpan<byte> call)
    {
        PayloadSlab own = RequestSlabs.Shared.Rent(call.Length);
        try
        {
            call.CopyTo(own.Bytes);
            return StreamCall.Read(fields, own, offset: 0);
        }
        finally
        {
            own.Release();
        }
    }

    private static bool TryReadCall(scoped ref ProtoReader batch, out ReadOnlySpan<byte> call)
    {
        for (call = default; batch.TryReadField(out int number); batch.Skip())
        {
            if (number != ClientProtocol.BatchItem)
                continue;
            call = batch.Bytes();
            return true;
        }

        return false;
    }

    private void Take(StreamCall call, long receivedMs)
    {
        call.Replies = replies;
        call.ReplySizeMax = replySizeMax;
        switch (replies.Admit(call.Kind == RequestKind.Watch, call.Id))
        {
            case Admission.Submit or Admission.Refuse when (byte)call.Kind == ClientProtocol.CancelKind:
                replies.Cancel(call.Cursor);
                call.Refuse(ReplyStatus.Ok, "");
                break;
            case Admission.Submit when replies.LacksRoomFor(call):
                call.Refuse(node, ReplyStatus.Overloaded, ClientProtocol.SlowClient);
                break;
            case Admission.Submit:
                call.Submit(node, caller, receivedMs);
                break;
            case Admission.Refuse:
                call.Refuse(node, ReplyStatus.Overloaded, replies.Refusal);
                break;
            default:
                call.Discard();
                throw new RpcException(new Status(StatusCode.ResourceExhausted, "The client sends calls without reading its replies."));
        }
    }
}
