using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Tells the headrooms of a leader's machine and of its shard how far the voters lag, and how fast they are.</summary>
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
        long nowMs = core.Clock.MonotonicMs;
        _appended = (_appended.Calls + calls, _appended.Bytes + bytes);
        machine.OnAppended(calls * ApplyMs, nowMs);
        commits.Headroom.OnAppended(commits.Limit.MsFor(bytes, nowMs), nowMs);
    }

    /// <summary>Measures the voters when the headrooms are due. The shard judges its own after the ticks of all groups.</summary>
    public void Look(long nowMs)
    {
        if (!machine.IsDue(nowMs))
            return;
        if (_appended.Calls > 0)
            _entryBytes = _appended.Bytes / _appended.Calls;
        if (core.Role != RaftRole.Leader)
            _members.Clear();
        double commitMs = commits.Limit.MsFor(_entryBytes, nowMs);

        // An earlier time that other workers can't explain was a pause, or that of other commands.
        double presentMs = apply.EntryUs / 1000;
        _applyMsMin = _fullLoadMs = Math.Clamp(machine.IsKept ? _fullLoadMs : 0, presentMs, presentMs * Math.Max(1, workers.Count));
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
            _applyMsMin = Math.Min(_applyMsMin, 1 / entriesPerMs);
            machine.Add(voter, lag * _fullLoadMs, entriesPerMs * _fullLoadMs);
            commits.Headroom.Add(voter, lag * commitMs, entriesPerMs * commitMs);
        }

        (_lookedAtMs, _appended) = (nowMs, default);
        machine.Judge(nowMs);
    }
}
