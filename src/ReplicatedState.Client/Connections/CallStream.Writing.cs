using Grpc.Core;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Connections;

// Encodes calls into batches, and writes those to the stream.
internal sealed partial class CallStream
{
    private ulong Append(in ClientRequest request)
    {
        // The id is used up only when the call has its memory. After a gap in the ids, a call that was sent could end as not sent.
        ulong id = _lastId + 1;
        int size = ClientRequestCodec.Measure(id, request);
        var writer = new ProtoWriter(_outgoing.Append(ProtoWriter.SizeOfFrame(size)));
        writer.Frame(ClientProtocol.BatchItem, size);
        ClientRequestCodec.Write(ref writer, id, request);
        return _lastId = id;
    }

    private async Task WriteAsync(IDialledStream writer)
    {
        try
        {
            while (true)
            {
                WireMessage? message;
                bool isLast;
                lock (_gate)
                {
                    if (IsClosed)
                        return;
                    message = TakeWanted();
                    isLast = _retired;

                    // Under the lock, because a taken call counts as sent: the stream's end would leave its outcome unknown.
                    if (message?.Length > _messageSizeMax)
                    {
                        using (message)
                            Refuse(message);
                        continue;
                    }
                }

                if (message is null && isLast)
                {
                    await writer.CompleteAsync().ConfigureAwait(false);
                    return;
                }

                if (message is null)
                {
                    await _signal.WaitAsync().ConfigureAwait(false);
                    continue;
                }

                using (message)
                {
                    if (message.Length > 0)
                        await writer.WriteAsync(message).ConfigureAwait(false);
                }
            }
        }
        catch (Exception e)
        {
            // A write can notice the stream's end, or the node's refusal, before the read does. If it lacks the node's message, the read
            // ends the stream.
            if (e is not RpcException { Status.Detail.Length: 0 })
                End(ConnectionFailure.Reason(e), RefusalOf(e));
        }
    }

    /// <summary>Takes the next message without the calls that have ended in the queue: they were reported as not sent.</summary>
    private WireMessage? TakeWanted()
    {
        if (_lastAbandoned <= _outgoing.TakenThrough)
            return _outgoing.Take();
        using WireMessage? all = _outgoing.Take();
        if (all is null)
            return null;
        WireMessage wanted = WireMessage.Rent(all.Length);
        var batch = new ProtoReader(all.Bytes);
        for (int start = 0; batch.TryReadField(out _); start = batch.Position)
        {
            ClientRequestFields call = ClientRequestFields.Parse(batch.Bytes());
            if (call.Kind == ClientProtocol.CancelKind || _pending.ContainsKey(call.Id))
                all.Bytes[start..batch.Position].CopyTo(wanted.Append(batch.Position - start));
        }

        return wanted;
    }

    /// <summary>
    /// Refuses a message that is larger than the node accepts. Such a message contains a single call, because calls are never batched up to
    /// that size.
    /// </summary>
    private void Refuse(WireMessage message)
    {
        var batch = new ProtoReader(message.Bytes);
        batch.TryReadField(out _);
        Remove(ClientRequestFields.Parse(batch.Bytes()).Id)?.Settle(new EndpointReply
        {
            Status = ReplyStatus.PayloadTooLarge,
            Message = $"The encoded call has {message.Length} bytes; "
                + $"the node accepts at most {_messageSizeMax - ClientRequestCodec.OverheadMax} (transport.max_message_size).",
        });
    }
}
