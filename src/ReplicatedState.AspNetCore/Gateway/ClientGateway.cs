using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Transport.Clients;

namespace ReplicatedState.AspNetCore.Gateway;

/// <summary>Serves the clients that come through <c>advertise_client</c>, and can't reach the addresses for peers. Any thread.</summary>
/// <remarks>
/// If the leader advertises another address than this node, the client is redirected there. Otherwise the client can't choose the leader,
/// and this node forwards the call. It does that as a member, so no call is forwarded twice.
/// </remarks>
internal sealed class ClientGateway(ReplicatedNode node, NodeConfiguration configuration, CallForwarder forwarder) : IClientGateway
{
    /// <summary>Each unary call names its address, nearly always the same one, and comparing addresses allocates.</summary>
    private volatile Tuple<string?, IRequestSink>? _lastDialled;

    public string MemberAddresses => node.ClientAddresses?.All ?? "";

    public int MemberCount => node.ClientAddresses?.MemberCount ?? 0;

    NodeIdentity? IRequestSink.Identity => ((IRequestSink)node).Identity;

    void IRequestSink.CountRefused(NodeRequest request, ReplyStatus status) => ((IRequestSink)node).CountRefused(request, status);

    public IRequestSink SinkFor(string? dialled, bool isMember)
    {
        if (isMember)
            return node;
        if (_lastDialled is not { } last || last.Item1 != dialled)
            _lastDialled = last = new(dialled, IsSame(dialled, configuration.Addresses.AdvertisedPeer) ? node : this);
        return last.Item2;
    }

    public void Submit(NodeRequest request)
    {
        if (request.Kind == RequestKind.Page && forwarder.HolderOf(request.Cursor) is { } holder)
        {
            forwarder.Forward(request, holder);
            return;
        }

        request.Payload.Retain(); // the node releases its reference, and the call may be forwarded after that
        node.Submit(LocalAttempt.Of(this, request));
    }

    private static bool IsSame(string? address, string other) =>
        Uri.TryCreate($"http://{address}", UriKind.Absolute, out Uri? first)
        && Uri.TryCreate($"http://{other}", UriKind.Absolute, out Uri? second)
        && (first.IdnHost, first.Port) == (second.IdnHost, second.Port);

    private void OnReply(NodeRequest request, in NodeReply reply)
    {
        string? redirect = null;
        if (reply is { Status: ReplyStatus.NotLeader, LeaderName: { } leader, LeaderAddress: { } peerAddress })
        {
            redirect = node.ClientAddresses?.Of(leader);
            if (redirect is null || redirect.Equals(configuration.Options.AdvertiseClient, StringComparison.OrdinalIgnoreCase))
            {
                forwarder.Forward(request, peerAddress);
                return;
            }
        }

        request.Payload.Release();
        request.Complete(reply with { LeaderAddress = redirect });
    }

    /// <summary>A copy of a client's call for this node, whose reply goes to the gateway. Instances are pooled.</summary>
    private sealed class LocalAttempt : NodeRequest
    {
        private const int PooledMax = 4096;

        private ClientGateway? _gateway;
        private NodeRequest? _call;

        internal override bool IsAbandoned => _call!.IsAbandoned;

        internal override bool HasRoomForLargeResult => _call!.HasRoomForLargeResult;

        internal override bool IsThroughGateway => true;

        public static LocalAttempt Of(ClientGateway gateway, NodeRequest call) =>
            (ObjectPool<LocalAttempt>.Take() ?? new LocalAttempt()).Fill(gateway, call);

        public override void Complete(in NodeReply reply)
        {
            _gateway!.OnReply(_call!, reply);
            (_gateway, _call, IdempotencyKey) = (null, null, default);
            ObjectPool<LocalAttempt>.Return(this, PooledMax);
        }

        private LocalAttempt Fill(ClientGateway gateway, NodeRequest call)
        {
            (_gateway, _call) = (gateway, call);
            (Kind, Machine, Payload, DeadlineMs) = (call.Kind, call.Machine, call.Payload, call.DeadlineMs);
            (Session, Sequence, AcknowledgedUpTo) = (call.Session, call.Sequence, call.AcknowledgedUpTo);
            (IdempotencyKey, Caller, TraceParent) = (call.IdempotencyKey, call.Caller, call.TraceParent);
            (Consistency, InPages, Cursor, Page) = (call.Consistency, call.InPages, call.Cursor, call.Page);
            (ReplySizeMax, GraceMs) = (call.ReplySizeMax, call.GraceMs);
            return this;
        }
    }
}
