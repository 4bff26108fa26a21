using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Connections;

// Calls that end without a reply: their callers cancel them, or their deadlines pass.
internal sealed partial class CallStream
{
    private const string Overdue = "the node didn't answer in time";
    private const string Congested = "a large reply was still arriving; on this link, the call needs a longer ";
    private static readonly TimeSpan SlowReply = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SweepInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan SweepIntervalMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan SilenceRepeat = TimeSpan.FromMilliseconds(500);
    private static readonly Action<object?, CancellationToken> OnCancelled = static (state, token) =>
    {
        var pending = (PendingReply)state!;
        (pending.Owner as CallStream)?.Cancel(pending, token);
    };

    private static readonly Action<object?, CancellationToken> OnWithdrawn = static (state, _) =>
    {
        var pending = (PendingReply)state!;
        (pending.Owner as CallStream)?.Withdraw(pending);
    };

    private readonly List<ulong> _overdue = [];

    /// <summary>The attempts of commands that have timed out without a reply, and when their calls end.</summary>
    private readonly Dictionary<ulong, (LateResult Late, long Until)> _timedOut = [];

    /// <summary>The machines whose calls were given up during the silence. Calls with short deadlines then add up to a long one.</summary>
    private readonly HashSet<string?> _missingReplies = [];

    private readonly ITimer _sweep;
    private long _silentAt;
    private long _sweepAt = long.MaxValue;
    private bool _sweepsSoon;
    private int _watches;
    private int _abandoned;
    private ulong _lastAbandoned;

    /// <summary>The lowest id that has got a result since the last sweep; 0 if a slow reply, which all calls wait for, has grown.</summary>
    private ulong _firstServed = ulong.MaxValue;

    /// <summary>From when the reply that is arriving counts as slow; null between replies.</summary>
    private long? _slowReplyAt;

    /// <summary>Whether a call waits for what the node should do at once. On an open stream, a watch only waits for an event.</summary>
    private bool AwaitsReply => _pending.Count > (IsOpening ? 0 : _watches);

    /// <summary>Whether another leader would help a call.</summary>
    private bool IsHeldUp(PendingReply pending) => pending.Kind switch
    {
        ClientCallKind.Page => false, // only this node has the result
        ClientCallKind.Watch => IsOpening,
        ClientCallKind.CloseSession => !IsOpening, // a search asks its questions this way, also at dead nodes
        _ => true,
    };

    private void SetDeadline(PendingReply pending, in ClientRequest request)
    {
        (long now, long timeout) = (_time.GetTimestamp(), TicksOf(request.Timeout));
        pending.Deadline = request.Timeout > TimeSpan.Zero ? now + timeout : long.MaxValue;
        pending.Renewal = (timeout, now + TicksOf(request.TimeoutInQueue));
    }

    private void Add(PendingReply pending)
    {
        if (!AwaitsReply && _missingReplies.Count == 0)
            RestartSilence();
        _pending.Add(pending.Id, pending);
        if (pending.Kind == ClientCallKind.Watch)
            _watches++;
        if (!_sweepsSoon && (AwaitsReply || pending.Deadline < _sweepAt))
            PlanSweep(pending.Deadline);
    }

    private PendingReply? Remove(ulong id)
    {
        if (_pending.Remove(id, out PendingReply? pending) && pending.Kind == ClientCallKind.Watch)
            _watches--;
        return pending;
    }

    /// <summary>Watches alone need no sweep before their first deadline, so a client that only watches stays at rest.</summary>
    private void PlanSweep(long firstDeadline)
    {
        long soon = After(SweepInterval);
        _sweepsSoon = AwaitsReply || firstDeadline <= soon;
        _sweepAt = _sweepsSoon ? soon : Math.Min(firstDeadline, After(SweepIntervalMax));
        _sweep.Change(SweepInterval + _time.GetElapsedTime(soon, _sweepAt), Timeout.InfiniteTimeSpan);
    }

    /// <summary>Tells the node to drop a call that still waits. No call waits for the reply, which is a refusal on older nodes.</summary>
    private bool TryWithdraw(PendingReply pending)
    {
        if (pending.Kind is not (ClientCallKind.Command or ClientCallKind.Query or ClientCallKind.Watch) || _retired)
            return false;
        Append(new ClientRequest { Kind = (ClientCallKind)ClientProtocol.CancelKind, Cursor = pending.Id });
        return true;
    }

    private bool IsWaiting(PendingReply pending) =>
        _pending.TryGetValue(pending.Id, out PendingReply? found) && ReferenceEquals(found, pending);

    private void Withdraw(PendingReply pending)
    {
        lock (_gate)
        {
            if (!IsWaiting(pending) || !TryWithdraw(pending))
                return;
        }

        _signal.Set();
    }

    private void Cancel(PendingReply pending, CancellationToken token)
    {
        bool wasSent, isWithdrawn;
        lock (_gate)
        {
            if (!IsWaiting(pending))
                return;
            Remove(pending.Id);
            NoteAbandoned(pending);
            wasSent = WasSent(pending);
            _hasHeldUpCall |= pending.Kind == ClientCallKind.Query; // some callers limit a query by its token alone
            isWithdrawn = wasSent && TryWithdraw(pending);
        }

        if (isWithdrawn)
            _signal.Set();
        if (wasSent)
            pending.SettleCancelled(token);
        else
            pending.SettleCancelledUnsent(token);
    }

    private bool WasSent(PendingReply pending) => pending.Id <= _outgoing.TakenThrough;

    /// <summary>Frees unsent calls that nobody waits for. While a node doesn't read, callers with short deadlines pile them up.</summary>
    private void NoteAbandoned(PendingReply pending)
    {
        bool wasSent = WasSent(pending);
        _lastAbandoned = Math.Max(_lastAbandoned, pending.Id);
        if ((wasSent || IsOpening) && pending.Kind != ClientCallKind.Watch && IsHeldUp(pending))
            _missingReplies.Add(pending.Machine);

        // A search passes all waiting calls, so it is made only after a share of them has ended.
        if (wasSent || ++_abandoned <= _pending.Count / 4)
            return;
        _abandoned = 0;
        _outgoing.DropUnwanted(_pending);
    }

    private void NoteReply(ulong id, in EndpointReply reply, PendingReply? pending)
    {
        _slowReplyAt = null;

        // The node's transport answers a withdrawal by itself, even if the node hangs. Older releases refuse it.
        if (pending is null && reply is { Status: ReplyStatus.Ok or ReplyStatus.InvalidCommand, Index: 0, Body.Bytes.IsEmpty: true })
            return;
        RestartSilence();
        if (Refusal.IsResult(reply.Status) && pending?.Kind != ClientCallKind.Watch)
            _firstServed = Math.Min(_firstServed, id);
    }

    /// <summary>Only a slow reply renews the attempts. On a fast link, other machines' replies must not hide one that hangs.</summary>
    private void NotePartOfReply()
    {
        RestartSilence();
        if (_time.GetTimestamp() >= (_slowReplyAt ??= After(SlowReply)))
            _firstServed = 0;
    }

    /// <summary>Restarts the measurement of the node's silence: it has sent data, or no reply was awaited until now.</summary>
    private void RestartSilence()
    {
        _silentAt = After(Silence.Threshold);
        _missingReplies.Clear();
    }

    private Silence DescribeSilence()
    {
        HashSet<string?> waiting = [.. _missingReplies, .. MachinesOf(IsHeldUp)];
        HashSet<string?> stuck =
            IsOpening ? waiting : [.. MachinesOf(static pending => pending.Kind is ClientCallKind.Command or ClientCallKind.OpenSession)];

        // A slow query would silence one node after the other. If this node is really lost, the pings show that.
        return new Silence(_pending.Values.Any(static pending => pending.MayBeSlow) ? stuck : waiting, stuck);

        IEnumerable<string?> MachinesOf(Func<PendingReply, bool> counts) =>
            _pending.Values.Where(counts).Select(static pending => pending.Machine);
    }

    /// <summary>A machine that hangs never answers them.</summary>
    private void ForgetEndedCommands(long now)
    {
        foreach ((ulong id, (_, long until)) in _timedOut)
        {
            if (until <= now)
                _timedOut.Remove(id);
        }
    }

    private long After(TimeSpan time) => _time.GetTimestamp() + TicksOf(time);

    private long TicksOf(TimeSpan time) => (long)Math.Min(time.TotalSeconds * _time.TimestampFrequency, long.MaxValue / 2);

    private void Sweep()
    {
        Silence? silence = null;
        bool retires, isUnused;
        lock (_gate)
        {
            long now = _time.GetTimestamp();
            long firstDeadline = long.MaxValue;
            foreach ((ulong id, PendingReply pending) in _pending)
            {
                // The call waits in a queue that moves. Another attempt would only put a copy at its end.
                if (id > _firstServed)
                    pending.Deadline = Math.Max(pending.Deadline, Math.Min(now + pending.Renewal.By, pending.Renewal.Until));
                if (pending.Deadline <= now)
                    _overdue.Add(id);
                else
                    firstDeadline = Math.Min(firstDeadline, pending.Deadline);
            }

            bool isCongested = now >= _slowReplyAt && now < _silentAt;
            foreach (ulong id in _overdue)
            {
                PendingReply pending = Remove(id)!;
                NoteAbandoned(pending);
                _hasHeldUpCall = true;
                if (pending.Late is { } late && WasSent(pending))
                    _timedOut[id] = (late, pending.Renewal.Until);
                string why = !isCongested ? Overdue
                    : pending.Kind is ClientCallKind.Page or ClientCallKind.Watch ? Congested + "AttemptTimeout"
                    : Congested + "CallTimeout";
                pending.Settle(WasSent(pending) ? EndpointReply.Lost(why) : EndpointReply.NotSent(why));
            }

            _overdue.Clear();
            ForgetEndedCommands(now);
            _firstServed = ulong.MaxValue;
            if ((AwaitsReply || _missingReplies.Count > 0) && now >= _silentAt)
                (silence, _silentAt) = (DescribeSilence(), After(SilenceRepeat));
            (_sweepsSoon, _sweepAt) = (false, long.MaxValue);
            if (_pending.Count > 0)
                PlanSweep(firstDeadline);
            retires = !_retired && _lingering is not null && !IsNeededForPages;
            _retired |= retires;
            isUnused = _retired && _pending.Count == 0;
        }

        if (silence is not null)
            _onSilence(silence.Value);

        // The node ends a retired stream after its last reply, which a machine that hangs never gives.
        if (isUnused)
            End("the stream was replaced");
        else if (retires)
            _signal.Set(); // the writer tells the node that no more calls come
    }
}
