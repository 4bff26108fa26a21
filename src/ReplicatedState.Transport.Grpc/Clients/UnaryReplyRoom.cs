using Microsoft.AspNetCore.Http;
using ReplicatedState.Transport.Clients;

namespace ReplicatedState.Transport.Grpc.Clients;

/// <summary>Counts a large reply to a unary call in the <see cref="ReplyBudget"/>, until it is disposed once.</summary>
internal sealed class UnaryReplyRoom : IDisposable
{
    private readonly ClientAcceptor _acceptor;
    private readonly HttpContext _request;
    private readonly int _bytes;
    private readonly StallEviction _eviction;

    /// <param name="acceptor">Has the budget, and logs a caller that has stalled.</param>
    /// <param name="request">Is aborted if its caller stalls.</param>
    /// <param name="bytes">The reply's size.</param>
    public UnaryReplyRoom(ClientAcceptor acceptor, HttpContext request, int bytes)
    {
        (_acceptor, _request, _bytes) = (acceptor, request, bytes);
        ReplyBudget budget = acceptor.Replies;
        long takenAt = budget.Time.GetTimestamp();
        _eviction = new StallEviction(budget, () => budget.Time.GetElapsedTime(takenAt), request.Abort);
        budget.Add(bytes);
    }

    public void Dispose()
    {
        _eviction.Dispose();
        _acceptor.Replies.Add(-_bytes);
        if (_eviction.HasEvicted)
            _acceptor.ReportStalled($"{_request.Connection.RemoteIpAddress}:{_request.Connection.RemotePort}");
    }
}
