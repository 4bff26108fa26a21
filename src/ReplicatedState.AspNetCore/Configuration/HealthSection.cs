namespace ReplicatedState.AspNetCore;

/// <summary>How the node checks itself in the background: keys <c>health.*</c>.</summary>
public sealed class HealthSection
{
    /// <summary>Whether it does. If not, every probe is answered from the state of that moment alone. Default: true.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>The time between two checks. Default: 10 s.</summary>
    public TimeSpan CheckInterval { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>For how long the Raft loop or a write to the log may hang before the node isn't ready. Default: 5 s.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>After how many failed checks in a row the node is unhealthy. Default: 3.</summary>
    public int UnhealthyThreshold { get; set; } = 3;

    /// <summary>After how many passed checks in a row it is healthy again. Default: 2.</summary>
    public int HealthyThreshold { get; set; } = 2;
}
