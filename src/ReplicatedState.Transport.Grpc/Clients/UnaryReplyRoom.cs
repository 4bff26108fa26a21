using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using ReplicatedState.Transport.Clients;

namespace ReplicatedState.Transport.Grpc.Clients;

/// <summary>Counts a large reply to a unary call in the <see cref="ReplyBudget"/>, until it is disposed once.</summary>
internal sealed class UnaryReplyRoom : IDisposable
{
    private static readonly ConditionalWeakTable<object, StrongBox<long>> BytesByConnection = [];

    private readonly ClientAcceptor _acceptor;
    private readonly HttpContext _request;
    private readonly int _bytes;
    private readonly StrongBox<long> _bytesOfConnection;
    private readonly StallEviction _eviction;

    /// <param name="acceptor">Has the budget, and logs a caller that has stalled.</param>
    /// <param name="request">Is aborted if its caller stalls.</param>
    /// <param name="connection">Is the same for all calls of a connection.</param>
    /// <param name="bytes">The reply's size.</param>
    public UnaryReplyRoom(ClientAcceptor acceptor, HttpContext request, object connection, int bytes)
    {
        (_acceptor, _request, _bytes) = (acceptor, request, bytes);
        _bytesOfConnection = BytesByConnection.GetOrCreateValue(connection);
        ReplyBudget budget = acceptor.Replies;
        long takenAt = budget.Time.GetTimestamp();
        _eviction = new StallEviction(budget, () => budget.Time.GetElapsedTime(takenAt), request.Abort);
        Count(bytes);
    }

    /// <summary>What the calls of a connection hold together. In the budget, they count like one stream.</summary>
    public static long BytesOf(object connection) =>
        BytesByConnection.TryGetValue(connection, out StrongBox<long>? bytes) ? Interlocked.Read(ref bytes.Value) : 0;

    public void Dispose()
    {
        _eviction.Dispose();
        Count(-_bytes);
        if (_eviction.HasEvicted)
            _acceptor.ReportStalled($"{_request.Connection.RemoteIpAddress}:{_request.Connection.RemotePort}");
    }

    private void Count(int bytes)
    {
        Interlocked.Add(ref _bytesOfConnection.Value, bytes);
        _acceptor.Replies.Add(bytes);
    }
}
