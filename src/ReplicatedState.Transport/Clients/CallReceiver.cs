using System.Buffers;
using Grpc.Core;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Transport.Clients;

/// <summary>Passes the calls in the messages of one client stream to the node.</summary>
internal sealed class CallReceiver(IRequestSink node, IClock clock, ReplyStream replies, ClientIdentity caller, int replySizeMax)
    : IMessageReceiver
{
    private readonly CallBatch _batch = new();

    public void OnMessage(in ReadOnlySequence<byte> message)
    {
        _batch.Read(message);
        while (_batch.TryTake(out StreamCall? call))
        {
            call.Replies = replies;
            call.ReplySizeMax = replySizeMax;
            switch (replies.Admit(call.Kind == RequestKind.Watch))
            {
                case Admission.Submit or Admission.Refuse when (byte)call.Kind == ClientProtocol.CancelKind:
                    replies.Cancel(call.Cursor);
                    call.Refuse(ReplyStatus.Ok, "");
                    break;
                case Admission.Submit when call.Kind == RequestKind.Command && replies.RefusesCommands:
                    call.Refuse(node, ReplyStatus.Overloaded, ClientProtocol.SlowClient);
                    break;
                case Admission.Submit:
                    call.Submit(node, caller, clock);
                    break;
                case Admission.Refuse:
                    call.Refuse(node, ReplyStatus.Overloaded, replies.Refusal);
                    break;
                default:
                    call.Discard();
                    _batch.Discard();
                    throw new RpcException(new Status(StatusCode.ResourceExhausted, "The client sends calls without reading its replies."));
            }
        }
    }
}
