namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Notices that log time is far ahead of the voters' median, after most clocks were wrong together. The clocks themselves agree by then.
/// </summary>
/// <param name="patienceMs">How long the lead must last. A new leader hasn't heard all clocks yet.</param>
internal sealed class LogTimeLead(long patienceMs)
{
    /// <summary>A smaller lead is gone within two minutes.</summary>
    private const long LeadMsMax = 60_000;

    private long? _sinceMs;

    /// <summary>The lead in milliseconds, from when it is reported until the clocks have caught up; otherwise null.</summary>
    public long? AlarmMs { get; private set; }

    /// <summary>True if the alarm has begun or ended.</summary>
    /// <param name="leadMs">The log time of the last entry, less the median.</param>
    /// <param name="nowMs">The monotonic clock.</param>
    public bool Look(long leadMs, long nowMs)
    {
        bool wasOn = AlarmMs is not null;
        _sinceMs = leadMs > LeadMsMax ? _sinceMs ?? nowMs : null;
        bool isOn = wasOn ? leadMs > 0 : nowMs - _sinceMs >= patienceMs;
        AlarmMs = isOn ? leadMs : null;
        return isOn != wasOn;
    }

    /// <summary>Forgets everything, because this node doesn't lead any more.</summary>
    public void Clear() => (_sinceMs, AlarmMs) = (null, null);
}
