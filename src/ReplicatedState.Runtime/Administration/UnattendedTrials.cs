using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Administration;

/// <summary>
/// The trials of versions that are activated automatically. A trial that fails is repeated after a while, because the state has changed by
/// then. Owned by the supervisor.
/// </summary>
internal sealed class UnattendedTrials(NodeLog log, VersionOrders versions)
{
    private const int RepeatAfterMs = 60_000;

    /// <summary>A trial that nobody has asked for this long is void: the activation was put off, and the state has moved on.</summary>
    private const int StaleAfterMs = 10_000;

    /// <summary>Each trial copies a state. With many shards, hundreds of instances would do that at once.</summary>
    private const int MigratingMax = 16;

    private readonly Dictionary<string, Attempt> _attempts = new(StringComparer.Ordinal);
    private readonly HashSet<VersionTrial> _migrating = [];

    /// <summary>Whether a version may be activated. Begins a trial if there is none.</summary>
    public bool HasPassed(ClusterGroup group, int version, long nowMs)
    {
        if (!_attempts.TryGetValue(group.Name, out Attempt? last)
            || last.Trial.Version != version
            || nowMs >= (last.RepeatAtMs ?? last.AskedAtMs + StaleAfterMs))
            _attempts[group.Name] = last = new Attempt(versions.NewTrial(group, version), ReportAtMs: nowMs + RepeatAfterMs);
        last.AskedAtMs = nowMs;

        if (!Advance(last.Trial, nowMs))
        {
            if (nowMs < last.ReportAtMs || last.Trial.AwaitsTurn)
                return false;
            _attempts[group.Name] = last with { ReportAtMs = nowMs + RepeatAfterMs };
            log.VersionDelayed(version, group.Machine, group.Name, last.Trial.Delay);
            return false;
        }

        if (last.Trial.Failure is not { } failure)
            return true;
        if (last.RepeatAtMs is null)
        {
            _attempts[group.Name] = last with { RepeatAtMs = nowMs + RepeatAfterMs };
            log.VersionNotActivated(version, group.Machine, group.Name, failure);
        }

        return false;
    }

    private bool Advance(VersionTrial trial, long nowMs)
    {
        _migrating.RemoveWhere(static other => !other.Migrates);
        bool hasEnded = trial.Advance(nowMs, mayMigrate: _migrating.Count < MigratingMax);
        if (trial.Migrates)
            _migrating.Add(trial);
        return hasEnded;
    }

    private sealed record Attempt(VersionTrial Trial, long ReportAtMs, long? RepeatAtMs = null)
    {
        public long AskedAtMs { get; set; }
    }
}
