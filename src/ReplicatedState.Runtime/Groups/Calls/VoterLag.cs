using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Tells the headrooms of a leader's machine and of its node how far the voters lag, and how fast they are.</summary>
/// <remarks>
/// Groups that share cores become quicker when they get fewer commands, and would use up the headroom. So while it is kept, an entry counts
/// with the time that it took under the full load, or with the voters' time if that is less.
/// </remarks>
internal sealed class VoterLag(RaftCore core, ApplyLoop apply, ApplyWorkers workers, Headroom machine, CommitTurns commits)
{
    private readonly Dictionary<RaftId, (ulong Applied, ulong AtLastLook)> _members = [];
    private (long Calls, long Bytes) _appended;
    private long _entryBytes;
    private long _lookedAtMs;
    private double _entryMsAtLastLook;
    private double _fullLoadMs;
    private double _applyMsMin;

    /// <summary>Whether the machine's headroom is kept.</summary>
    public bool SlowsMachine => machine.IsKept;

    /// <summary>The number of commands that the machine's headroom lets follow now.</summary>
    public long Room => machine.RoomFor(ApplyMs, core.Clock.MonotonicMs);

    private double ApplyMs => Math.Max(apply.EntryUs / 1000, _applyMsMin);

    /// <inheritdoc cref="ApplyLag.OnClaim"/>
    public void OnClaim(RaftId member, ulong index)
    {
        (ulong applied, ulong atLastLook) = _members.GetValueOrDefault(member);
        _members[member] = (Math.Max(applied, index), atLastLook);
    }

    /// <summary>The core has accepted a batch of calls.</summary>
    public void OnAppended(int calls, long bytes)
    {
        _appended = (_appended.Calls + calls, _appended.Bytes + bytes);
        machine.OnAppended(calls * ApplyMs, core.Clock.MonotonicMs);
    }

    /// <summary>Measures the voters when the headrooms are due. The node judges its own two ticks later.</summary>
    public void Look(long nowMs)
    {
        if (!machine.IsDue(nowMs))
            return;
        if (_appended.Calls > 0)
            _entryBytes = _appended.Bytes / _appended.Calls;
        if (core.Role != RaftRole.Leader)
            _members.Clear();
        double applyMs = _applyMsMin = MsUnderFullLoad();
        foreach (RaftId voter in core.Status.Configuration.Voters)
        {
            if (!_members.TryGetValue(voter, out var known))
                continue;

            // A voter that restarts applies from its snapshot again, so its next claims may be lower.
            _members[voter] = (0, known.Applied);
            if (known.AtLastLook == 0 || known.Applied < known.AtLastLook)
                continue;
            double lag = (double)core.Status.Applied - known.Applied;
            double entriesPerMs = (double)(known.Applied - known.AtLastLook) / Math.Max(1, nowMs - _lookedAtMs);
            double voterMs = Math.Min(applyMs, 1 / entriesPerMs);
            _applyMsMin = Math.Min(_applyMsMin, voterMs);
            machine.Add(voter, lag * voterMs, entriesPerMs * applyMs);
            commits.AddLag(voter, lag * _entryBytes, entriesPerMs * _entryBytes);
        }

        (_lookedAtMs, _appended) = (nowMs, default);
        machine.Judge(nowMs);
    }

    /// <summary>The longest time of an entry since the headroom is kept, but not that of a pause or of earlier commands.</summary>
    private double MsUnderFullLoad()
    {
        double entryMs = apply.EntryUs / 1000;
        double lastingMs = Math.Min(entryMs, _entryMsAtLastLook);
        _entryMsAtLastLook = entryMs;
        _fullLoadMs = Math.Clamp(machine.IsKept ? _fullLoadMs : 0, lastingMs, entryMs * Math.Max(1, workers.Count));
        return Math.Max(_fullLoadMs, entryMs);
    }
}
