using ReplicatedState.Client.Calls;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Sessions;

/// <summary>
/// A client's sessions with one machine's group. Usually there is one, which the first command opens; more are opened while the windows of
/// the existing ones are full, and closed when they are unused.
/// </summary>
/// <param name="open">Opens a session with the group and returns its id.</param>
/// <param name="close">Closes a session that is used no more, unless it is abandoned first.</param>
/// <param name="time">The client's clock.</param>
internal sealed class SessionPool(Func<Task<ClientSession>> open, Func<ClientSession, Task> close, TimeProvider time)
{
    /// <summary>A further session is closed after it was unused for one to two of these.</summary>
    public static readonly TimeSpan TrimInterval = TimeSpan.FromSeconds(15);

    private const int SessionsMax = 64;

    /// <summary>Each session's last results stay in the group's state until it is closed, so large results get only a few.</summary>
    private const int BusySessions = 4;

    /// <summary>A node refuses calls beyond 8192 on a stream. This leaves some to queries.</summary>
    private const int CommandsMax = 8000;

    private static readonly TimeSpan UseResolution = TimeSpan.FromSeconds(1);

    private readonly ResultSizes _results = new();
    private readonly Lock _gate = new();
    private readonly List<ClientSession> _sessions = [];

    /// <summary>These must be abandoned too: in the client's next cluster, their ids may be another client's.</summary>
    private readonly List<ClientSession> _closing = [];
    private Task? _opening;

    /// <summary>Ends with the first attempt of the opening. A command that could do without the new session waits no longer.</summary>
    private TaskCompletionSource? _firstAttempt;
    private bool _hasOpeningFailed;
    private long _usedAt = time.GetTimestamp();

    /// <summary>Whether the client has moved during the opening. Its reply may then come from the former cluster.</summary>
    private bool _isOpeningAbandoned;

    /// <summary>Runs only while there are several sessions.</summary>
    private ITimer? _trimming;

    /// <summary>How many commands can be under way without being refused. Any thread.</summary>
    public int Capacity => Math.Min(CommandsMax, BusySessions * _results.Fitting);

    /// <summary>How long the last opening had run when it failed; zero if it hasn't failed.</summary>
    public TimeSpan FailedOpeningTook { get; private set; }

    /// <summary>Windows are narrow only while further sessions can be had. In a failover they would hold up all commands.</summary>
    private int Window => _sessions.Count < SessionsMax / 4 && !_hasOpeningFailed ? _results.Fitting : ClientSession.Window;

    /// <summary>
    /// Notes the start of a command. After a long pause it forgets the sessions, which the group is about to expire, or has expired. If the
    /// first attempt with such a session were lost, the refusal of the second would leave the outcome unknown.
    /// </summary>
    public void NoteUse(long now, TimeSpan pauseMax)
    {
        if (time.GetElapsedTime(Volatile.Read(ref _usedAt), now) < UseResolution)
            return;
        lock (_gate)
        {
            if (time.GetElapsedTime(_usedAt, now) >= pauseMax)
                _sessions.RemoveAll(static session => session.IsIdle);
            Volatile.Write(ref _usedAt, now);
        }
    }

    /// <summary>Takes a slot. Returns false if no session has room.</summary>
    public bool TryTake(out SessionSlot slot)
    {
        lock (_gate)
        {
            foreach (ClientSession session in _sessions)
            {
                if (!session.TryTake(out ulong sequence, Window))
                    continue;
                slot = new SessionSlot(session, sequence);
                return true;
            }
        }

        slot = default;
        return false;
    }

    /// <summary>Takes a slot, and opens a session if none has room. Concurrent callers share one opening.</summary>
    /// <exception cref="ConsensusException">No session could be opened. The command was not executed.</exception>
    public async ValueTask<SessionSlot> TakeAsync(CancellationToken cancellationToken)
    {
        SessionSlot slot;
        while (!TryTake(out slot))
            await WaitForOpeningAsync(cancellationToken).ConfigureAwait(false);
        return slot;
    }

    /// <summary>Waits for one opening, if no session has room. Others may take its slots first, or a move may void it.</summary>
    /// <remarks>Of several awaiters of one task, all but the first continue on the thread pool. A simulation can't allow that.</remarks>
    public Task WaitForOpeningAsync(CancellationToken cancellationToken) =>
        Opening().ContinueWith(ThrowIfFailed, cancellationToken, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

    /// <summary>Returns the slot of a call that has ended, with the size of its result if it has got one.</summary>
    public void Return(SessionSlot slot, int? resultBytes = null)
    {
        if (slot.Session is not { } session)
            return;
        lock (_gate)
        {
            if (resultBytes is { } bytes)
                _results.Add(bytes);
            session.Finish(slot.Sequence);
            if (!session.IsRetired || !session.IsIdle || !_sessions.Remove(session) || !session.WasFull)
                return;
            _closing.Add(session);
        }

        using (DetachedFlow.Enter())
            _ = CloseAsync(session);
    }

    /// <summary>Waits until all earlier commands of the slot's session have ended, but no longer than a delay.</summary>
    public Task WaitUntilFirstAsync(SessionSlot slot, RetryWait wait, TimeSpan delay, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (slot.Sequence == slot.Session!.AcknowledgedUpTo + 1)
                return Task.CompletedTask;
            slot.Session.EndWhenFirst(slot.Sequence, wait);
            return wait.WaitAsync(delay, cancellationToken);
        }
    }

    /// <summary>An attempt to open a session has failed.</summary>
    public void OnOpeningFailed()
    {
        TaskCompletionSource? attempt;
        lock (_gate)
            (attempt, _hasOpeningFailed) = (_firstAttempt, true);
        attempt?.TrySetResult();
    }

    /// <summary>Excludes a session from further calls, after the group refused it.</summary>
    public void Retire(ClientSession session, bool isFull)
    {
        lock (_gate)
        {
            // Commands take the first session with room. If that has expired, so have the idle ones, and each would cost a retry.
            if (!isFull && !session.IsRetired)
                _sessions.RemoveAll(other => other.Id > session.Id && other.IsIdle);
            (session.IsRetired, session.WasFull) = (true, isFull);
        }
    }

    /// <summary>Retires all sessions and returns them, so that they can be closed.</summary>
    public ClientSession[] TakeAll()
    {
        lock (_gate)
        {
            foreach (ClientSession session in _sessions)
                session.IsRetired = true;
            _closing.AddRange(_sessions);
            StopTrimming();
            return [.. _sessions];
        }
    }

    /// <summary>Forgets all sessions, because they belong to a cluster that the client has left.</summary>
    public void Abandon()
    {
        lock (_gate)
        {
            foreach (ClientSession session in _sessions.Concat(_closing))
                session.IsAbandoned = true;
            _sessions.Clear();
            _isOpeningAbandoned = true;
        }
    }

    private static void ThrowIfFailed(Task opening)
    {
        if (opening.Exception?.InnerException is ConsensusException shared)
            throw shared.Copy();
        opening.GetAwaiter().GetResult();
    }

    /// <summary>Closes the sessions that a burst has left, because their last results take room that all clients share.</summary>
    private void Trim()
    {
        List<ClientSession> unused;
        lock (_gate)
        {
            ClientSession? first = _sessions.Find(static session => !session.IsRetired);
            unused = _sessions.FindAll(session => session != first && session is { IsRetired: false, IsIdle: true, WasUsed: false });
            _sessions.RemoveAll(unused.Contains);
            _closing.AddRange(unused);
            _sessions.ForEach(static session => session.WasUsed = false);
            if (_sessions.Count(static session => !session.IsRetired) <= 1)
                StopTrimming();
        }

        unused.ForEach(session => _ = CloseAsync(session));
    }

    private async Task CloseAsync(ClientSession session)
    {
        await close(session).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // a session that stays open expires
        lock (_gate)
            _closing.Remove(session);
    }

    private void StartTrimming()
    {
        using (DetachedFlow.Enter())
            _trimming ??= time.CreateTimer(static pool => ((SessionPool)pool!).Trim(), this, TrimInterval, TrimInterval);
    }

    private void StopTrimming()
    {
        _trimming?.Dispose();
        _trimming = null;
    }

    private Task Opening()
    {
        TaskCompletionSource opened, attempted;
        bool isOptional;
        lock (_gate)
        {
            if (_sessions.Exists(session => session.HasRoom(Window)))
                return Task.CompletedTask; // an opening has ended since the caller looked
            isOptional = _sessions.Exists(static session => session.HasRoom(ClientSession.Window));
            if (_opening is { IsCompleted: false })
                return isOptional ? _firstAttempt!.Task : _opening;
            if (_sessions.Count >= SessionsMax)
                throw new OverloadedException(
                    $"The client has {SessionsMax} sessions with {ClientSession.Window} unanswered commands each, and can't open more: "
                    + "await replies before you send further commands.");
            opened = new TaskCompletionSource();
            (_opening, _isOpeningAbandoned) = (opened.Task, false);
            _firstAttempt = attempted = new TaskCompletionSource();
        }

        // Outside the lock: an opening takes the locks of endpoints, under which a move to another cluster calls Abandon.
        _ = OpenAsync(opened, attempted);
        return isOptional ? attempted.Task : opened.Task;
    }

    private async Task OpenAsync(TaskCompletionSource opened, TaskCompletionSource attempted)
    {
        long begin = time.GetTimestamp();
        try
        {
            // All callers share the opening, so the async-locals of one caller must not flow into it, and no caller's token cancels it.
            Task<ClientSession> opening;
            using (DetachedFlow.Enter())
                opening = open();
            ClientSession session = await opening.ConfigureAwait(false);
            lock (_gate)
            {
                if (!_isOpeningAbandoned)
                    _sessions.Add(session);
                (_hasOpeningFailed, FailedOpeningTook) = (false, TimeSpan.Zero);
                if (_sessions.Count > 1)
                    StartTrimming();
            }

            opened.SetResult();
            attempted.TrySetResult();
        }
        catch (Exception e)
        {
            FailedOpeningTook = time.GetElapsedTime(begin);
            OnOpeningFailed();
            opened.SetException(e);
            _ = opened.Task.Exception; // all waiting callers may have been cancelled, and it would be raised as unobserved
        }
    }
}
