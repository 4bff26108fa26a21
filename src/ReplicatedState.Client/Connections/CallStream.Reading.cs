using System.Buffers;
using System.Text;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Connections;

// Replies: each ends its call, and some tell of the node and its cluster.
internal sealed partial class CallStream
{
    private const int KeptResultBytesMin = ClientProtocol.BatchSizeTarget / 2;
    private string? _unconfirmedMembers;
    private volatile bool _hasHeldUpCall;

    /// <summary>Asks for another node, unless this one is blameless: the calls of a replaced stream still time out one by one.</summary>
    public void AvoidNode()
    {
        if (_hasHeldUpCall)
            _isNodeUnavailable = true;
    }

    void IMessageReceiver.OnMessage(in ReadOnlySequence<byte> message)
    {
        using WireMessage? joined = message.IsSingleSegment ? null : WireMessage.Copy(message);
        var batch = new ProtoReader(joined is null ? message.FirstSpan : joined.Bytes);
        while (batch.TryReadField(out int number))
        {
            if (number != ClientProtocol.BatchItem)
            {
                batch.Skip();
                continue;
            }

            ClientReplyFields fields = ClientReplyFields.Parse(batch.Bytes());
            if (!fields.Members.IsEmpty)
                NoteMembers(Encoding.UTF8.GetString(fields.Members), isConfirmed: false);

            // A large result at the end of a joined message keeps that memory, instead of a second copy.
            bool keepsMemory = fields.Body.Length >= KeptResultBytesMin && batch.Position == joined?.Length;

            // The copy can fail for lack of memory. That ends the stream, and with it only the calls that are still pending.
            EndpointReply reply = fields.ToReply(keepsMemory ? joined : null);

            // The transport's own answer to a cancellation has no index. A large result wouldn't have named a change.
            if (_unconfirmedMembers is { } members && Refusal.IsResult(reply.Status) && reply.Index != 0
                && fields.Body.Length <= ClientProtocol.ResultWithMembersMax)
                NoteMembers(members, isConfirmed: true);
            if (_isToUnjoinedNode && Refusal.IsResult(reply.Status) && reply.Index != 0)
                _hasNodeJoined = true;
            PendingReply? pending;
            LateResult? late;
            bool mayRetire;
            lock (_gate)
            {
                pending = Remove(fields.Id);
                late = pending is null && _timedOut.Remove(fields.Id, out (LateResult Late, long) command) ? command.Late : null;
                NoteReply(fields.Id, reply, pending);
                if (reply.Cursor != 0 && pending is { Kind: ClientCallKind.Query or ClientCallKind.Page })
                    NoteResult(reply.Cursor, pending.Kind);
                mayRetire = _lingering is not null && pending is { InPages: true };
            }

            if (mayRetire)
                Retire();
            if (reply.Status is ReplyStatus.NoLeader or ReplyStatus.StaleRead or ReplyStatus.NodeStopped or ReplyStatus.MachineHalted)
                _isNodeUnavailable = true;
            else if (reply.Status == ReplyStatus.DeadlineExceeded)
                _hasHeldUpCall = true;
            else if (reply is { Status: ReplyStatus.NotLeader, LeaderAddress: { } leader })
                _isMisdirected |= leader.Equals(Address, StringComparison.OrdinalIgnoreCase);

            if (pending is not null)
                pending.Settle(reply);
            else if (late is not null)
                late.Offer(reply);
            else
                reply.Body.Dispose(); // the caller cancelled the call, or the attempt timed out
        }
    }

    void IMessageReceiver.OnPartOfMessage()
    {
        lock (_gate)
            NotePartOfReply();
    }

    private void NoteMembers(string addresses, bool isConfirmed)
    {
        _unconfirmedMembers = isConfirmed ? null : addresses;
        _onMembers?.Invoke(new NamedMembers(addresses, isConfirmed));
    }
}
