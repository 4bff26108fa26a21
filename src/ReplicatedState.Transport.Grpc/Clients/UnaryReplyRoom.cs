using Microsoft.AspNetCore.Http;
using ReplicatedState.Client.Wire;
using ReplicatedState.Transport.Clients;

namespace ReplicatedState.Transport.Grpc.Clients;

/// <summary>Counts a unary call's reply in the <see cref="ReplyBudget"/> until the request has ended. Any thread.</summary>
/// <param name="acceptor">Has the budget, and logs a caller that has stalled.</param>
/// <param name="request">Disposes this object when its response is written. The server reuses it afterwards.</param>
internal sealed class UnaryReplyRoom(ClientAcceptor acceptor, HttpContext request) : IDisposable
{
    private readonly Lock _gate = new();
    private int _bytes;
    private long _takenAt;
    private bool _isEvicted;
    private bool _isDisposed;

    private ReplyBudget Budget => acceptor.Replies;

    /// <summary>A stream always gets one page. Unary calls don't, because a connection has a hundred of them.</summary>
    public bool HasRoomFor(int resultBytes) =>
        resultBytes <= ClientProtocol.BatchSizeTarget || Budget.HasRoomFor(int.MaxValue, bytesOfStream: 0);

    public void Take(int bytes)
    {
        lock (_gate)
        {
            if (_isDisposed)
                return;
            (_bytes, _takenAt) = (bytes, Budget.Time.GetTimestamp());
            Budget.Add(bytes);
            Budget.Exhausted += EvictIfStalled;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            if (_bytes == 0)
                return;
            Budget.Exhausted -= EvictIfStalled;
            Budget.Add(-_bytes);
            _bytes = 0;
        }

        if (_isEvicted)
            acceptor.ReportStalled($"{request.Connection.RemoteIpAddress}:{request.Connection.RemotePort}");
    }

    private void EvictIfStalled()
    {
        lock (_gate)
        {
            if (_isDisposed || _isEvicted || Budget.Time.GetElapsedTime(_takenAt) < ReplyStream.StallTimeout)
                return;
            _isEvicted = true;
            request.Abort();
        }
    }
}
