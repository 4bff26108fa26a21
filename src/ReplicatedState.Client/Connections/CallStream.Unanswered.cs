using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Connections;

// Calls that end without a reply: their callers cancel them, or their deadlines pass.
internal sealed partial class CallStream
{
    private static readonly TimeSpan SweepInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan SilenceThreshold = TimeSpan.FromSeconds(1);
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
    private readonly ITimer _sweep;
    private long _silentAt;
    private bool _sweeping;
    private int _abandoned;

    /// <summary>Tells the node that it needn't run a query. No call waits for the reply, which is a refusal on older nodes.</summary>
    private bool TryWithdraw(PendingReply pending)
    {
        if (pending.Kind != ClientCallKind.Query || _retired)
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
        bool isWithdrawn;
        lock (_gate)
        {
            if (!IsWaiting(pending))
                return;
            _pending.Remove(pending.Id);
            NoteAbandoned(pending.Id);
            isWithdrawn = TryWithdraw(pending);
        }

        if (isWithdrawn)
            _signal.Set();
        pending.SettleCancelled(token);
    }

    /// <summary>Frees unsent calls that nobody waits for. While a node doesn't read, callers with short deadlines pile them up.</summary>
    private void NoteAbandoned(ulong id)
    {
        // A search passes all waiting calls, so it is made only after a share of them has ended.
        if (id <= _outgoing.TakenThrough || ++_abandoned <= _pending.Count / 4)
            return;
        _abandoned = 0;
        _outgoing.DropUnwanted(_pending);
    }

    /// <summary>Restarts the measurement of the node's silence: it has sent data, or no call was waiting until now.</summary>
    private void RestartSilence() => _silentAt = After(SilenceThreshold);

    private long After(TimeSpan time) => _time.GetTimestamp() + (long)(time.TotalSeconds * _time.TimestampFrequency);

    private void Sweep()
    {
        bool isSilent = false;
        lock (_gate)
        {
            long now = _time.GetTimestamp();
            foreach ((ulong id, PendingReply pending) in _pending)
            {
                if (pending.Deadline <= now)
                    _overdue.Add(id);
                else
                    isSilent |= pending.Kind != ClientCallKind.Watch; // a watch waits for an event, so silence is normal
            }

            isSilent &= now >= _silentAt;
            if (isSilent)
                _silentAt = After(SilenceRepeat);

            foreach (ulong id in _overdue)
            {
                _pending.Remove(id, out PendingReply? pending);
                NoteAbandoned(id);
                // The call's bytes may still be queued and be sent later, so only Lost is correct.
                pending!.Settle(EndpointReply.Lost("the node didn't answer in time"));
            }

            _overdue.Clear();
            _sweeping = _pending.Count > 0 && !IsClosed;
            if (_sweeping)
                _sweep.Change(SweepInterval, Timeout.InfiniteTimeSpan);
        }

        if (isSilent)
            _onSilence();
    }
}
