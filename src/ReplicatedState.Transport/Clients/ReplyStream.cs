using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Transport.Clients;

/// <summary>
/// The replies of one client stream. One loop writes them in batches, in the order in which the node completes the calls. Safe for
/// concurrent use.
/// </summary>
/// <param name="unansweredMax">The most unanswered calls; further calls are refused. As many watches may wait besides.</param>
/// <param name="members">
/// Returns the addresses of the members, to which the client can switch if this node fails. The first reply contains them, and the next one
/// after each change.
/// </param>
/// <param name="queuedBytesMax">With this many bytes waiting, large results of reads are refused.</param>
/// <param name="budget">The same for all streams together; null for no limit.</param>
/// <remarks>
/// A call counts as unanswered until its reply was passed to the network. So a client that doesn't read its replies gets refusals, and then
/// its stream is closed. This, and limits of bytes, bound the memory that replies take.
/// </remarks>
internal sealed class ReplyStream(
    int unansweredMax, Func<string>? members = null, long queuedBytesMax = ReplyStream.UsualBytesMax, ReplyBudget? budget = null)
{
    /// <summary>The limit of waiting bytes in a heap that is large enough.</summary>
    public const long UsualBytesMax = 32 * 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly OutgoingBatches _outgoing = new(ClientProtocol.BatchSizeTarget);
    private readonly WakeSignal _signal = new(isDeferred: true);
    private string _sentMembers = "";
    private int _writingBytes;
    private long _countedBytes;
    private long _progressAt;
    private int _unanswered;
    private int _watches;
    private bool _endsWhenAnswered;
    private bool _endsWhenWritten;
    private volatile bool _ended;
    private volatile HashSet<ulong>? _cancelled;

    /// <summary>Why a call beyond the limit is refused.</summary>
    public string Refusal => $"More than {unansweredMax} calls of the stream are unanswered.";

    /// <summary>How long a stream that holds more than a batch has finished no write. Takes no lock.</summary>
    public TimeSpan StalledFor => budget is not null && Volatile.Read(ref _countedBytes) > ClientProtocol.BatchSizeTarget
        ? budget.Time.GetElapsedTime(Volatile.Read(ref _progressAt))
        : TimeSpan.Zero;

    private long QueuedBytes
    {
        get
        {
            lock (_gate)
                return _outgoing.QueuedBytes;
        }
    }

    /// <summary>
    /// One stream's limit drops no pages or results of commands. Further calls are refused instead: new paged queries first, so that the
    /// results that were begun can be finished.
    /// </summary>
    public bool LacksRoomFor(NodeRequest call) => call switch
    {
        { Kind: RequestKind.Command } or { Kind: RequestKind.Page, Page: > 0 } => QueuedBytes >= 2 * queuedBytesMax,
        { Kind: RequestKind.Query, InPages: true } => !HasRoomFor(resultBytes: 0),
        _ => false,
    };

    /// <inheritdoc cref="ReplyBudget.AdmitsCommand"/>
    public bool AdmitsCommand() => budget?.AdmitsCommand(Volatile.Read(ref _countedBytes)) != false;

    /// <inheritdoc cref="ReplyBudget.HasRoomForCommand"/>
    public bool HasRoomForCommand() => budget?.HasRoomForCommand(Volatile.Read(ref _countedBytes)) != false;

    /// <summary>Counts a call as unanswered, and decides what happens to it.</summary>
    /// <param name="isWatch">Whether it is a watch, which mostly waits. It takes no command's place until <see cref="EndWatch"/>.</param>
    /// <param name="id">The call's id. A cancellation that came too late for an earlier call with that id doesn't count for it.</param>
    public Admission Admit(bool isWatch = false, ulong id = 0)
    {
        lock (_gate)
        {
            _cancelled?.Remove(id);
            _unanswered++;
            if (isWatch)
                _watches++;
            int calls = _unanswered - _watches;
            if (calls <= unansweredMax && (!isWatch || _watches <= unansweredMax))
                return Admission.Submit;

            // A burst of calls may be read before the loop that writes the refusals gets a thread, so their number proves nothing.
            return calls <= 2L * unansweredMax || _outgoing.QueuedBytes < queuedBytesMax ? Admission.Refuse : Admission.CloseStream;
        }
    }

    /// <summary>Notes that a watch is answered. Its reply counts like any other.</summary>
    public void EndWatch()
    {
        lock (_gate)
            _watches--;
    }

    /// <summary>Notes that the client has cancelled a call. This is only a hint, so too many of them are dropped.</summary>
    public void Cancel(ulong id)
    {
        lock (_gate)
        {
            // The ids of calls that were answered before their cancellation arrived stay until then.
            if (_cancelled is null || _cancelled.Count >= unansweredMax)
                _cancelled = [];
            _cancelled.Add(id);
        }
    }

    /// <summary>Whether the client has cancelled a call, or has left.</summary>
    public bool IsUnwanted(ulong id)
    {
        if (_ended || _cancelled is null)
            return _ended;
        lock (_gate)
            return _cancelled.Contains(id);
    }

    /// <summary>Queues the reply to a read. While too many bytes wait, a large one becomes a refusal, and the client asks again.</summary>
    public void WriteRepeatable(ulong id, in NodeReply reply)
    {
        if (reply.Body.Length > ClientProtocol.SmallResultMax && !HasRoomFor(reply.Body.Length))
            Write(id, new NodeReply { Status = ReplyStatus.Overloaded, Message = ClientProtocol.SlowClient });
        else
            Write(id, reply);
    }

    /// <summary>Queues the reply of a counted call. Called by threads of the node.</summary>
    public void Write(ulong id, in NodeReply reply)
    {
        try
        {
            lock (_gate)
                Append(id, reply);
        }
        catch
        {
            // Probably memory is short. The client's attempt times out, and the stream must not wait for this reply at its end.
            lock (_gate)
                _unanswered--;
            throw;
        }
        finally
        {
            _signal.Set();
        }
    }

    /// <summary>Reports that the client sends no more calls: <see cref="RunAsync"/> returns when the last one is answered.</summary>
    public void EndWhenAnswered()
    {
        lock (_gate)
            _endsWhenAnswered = true;
        _signal.Set();
    }

    /// <summary>Reports that the node stops: <see cref="RunAsync"/> returns when the queued replies are written.</summary>
    public void EndWhenWritten()
    {
        lock (_gate)
            _endsWhenWritten = true;
        _signal.Set();
    }

    /// <summary>Drops all queued and further replies, because the client no longer reads them.</summary>
    public void End()
    {
        lock (_gate)
        {
            _ended = true;
            _outgoing.Clear();
            Count();
        }

        _signal.Set();
    }

    /// <summary>Writes replies until the stream ends or the client disconnects.</summary>
    public async Task RunAsync(IMessageStream writer, CancellationToken cancellationToken)
    {
        try
        {
            while (TryTake(out WireMessage? message))
            {
                if (message is null)
                {
                    await _signal.WaitAsync().ConfigureAwait(false);
                    continue;
                }

                using (message)
                {
                    await writer.WriteAsync(message, cancellationToken).ConfigureAwait(false);
                    lock (_gate)
                    {
                        (_unanswered, _writingBytes) = (_unanswered - message.Items, 0);
                        Count(hasWritten: true);
                    }
                }
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or InvalidOperationException)
        {
            // The client disconnected, or the node stops. The reading side fails for the same reason and reports it.
            End();
        }
    }

    /// <summary>Takes the next message to write; null if there is none.</summary>
    internal WireMessage? Take()
    {
        lock (_gate)
            return _outgoing.Take();
    }

    private bool HasRoomFor(int resultBytes)
    {
        lock (_gate)
            return _outgoing.QueuedBytes < queuedBytesMax && budget?.HasRoomFor(resultBytes, _countedBytes) != false;
    }

    private void Append(ulong id, in NodeReply reply)
    {
        if (_ended)
            return;
        _cancelled?.Remove(id);
        bool hasRoom = reply.Body.Length <= ClientProtocol.ResultWithMembersMax;
        string? newMembers = hasRoom && members?.Invoke() is { } known && known != _sentMembers ? known : null;
        int size = NodeReplyCodec.Measure(id, reply, newMembers);
        var writer = new ProtoWriter(_outgoing.Append(ProtoWriter.SizeOfFrame(size)));
        writer.Frame(ClientProtocol.BatchItem, size);
        NodeReplyCodec.Write(ref writer, id, reply, newMembers);
        _sentMembers = newMembers ?? _sentMembers;
        Count();
    }

    /// <summary>Tells the budget what this stream holds. A few small replies don't count, so most calls don't touch it.</summary>
    private void Count(bool hasWritten = false)
    {
        long held = _outgoing.QueuedBytes + _writingBytes;
        long counted = _ended || held <= ClientProtocol.SmallResultMax ? 0 : held;
        if (budget is not null && counted > 0 && (hasWritten || _countedBytes == 0))
            Volatile.Write(ref _progressAt, budget.Time.GetTimestamp());
        if (counted != _countedBytes)
            budget?.Add(counted - _countedBytes);
        Volatile.Write(ref _countedBytes, counted);
    }

    private bool TryTake(out WireMessage? message)
    {
        lock (_gate)
        {
            message = _outgoing.Take();
            _writingBytes = message?.Length ?? 0;
            return message is not null || !(_ended || _endsWhenWritten || (_endsWhenAnswered && _unanswered == 0));
        }
    }
}
