namespace ReplicatedState.AspNetCore.Health;

/// <summary>What the background checks have found so far.</summary>
/// <param name="Streak">Checks in a row that contradict the verdict.</param>
/// <param name="Unhealthy">Why the node is unhealthy; null while it is healthy.</param>
/// <param name="Stalls">Checks in a row at which the Raft loop stood still.</param>
internal sealed record HealthHistory(int Streak = 0, string? Unhealthy = null, int Stalls = 0)
{
    /// <summary>The history after one more check, which has passed if <paramref name="failure"/> is null.</summary>
    public HealthHistory After(string? failure, bool isStalled, HealthSection options)
    {
        bool contradicts = (failure is null) != (Unhealthy is null);
        bool waits = contradicts && Streak + 1 < (failure is null ? options.HealthyThreshold : options.UnhealthyThreshold);
        return new HealthHistory(waits ? Streak + 1 : 0, waits ? Unhealthy : failure, isStalled ? Stalls + 1 : 0);
    }
}
