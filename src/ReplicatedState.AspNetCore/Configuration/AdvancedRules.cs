namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Checks the keys <c>advanced.*</c>.</summary>
internal static class AdvancedRules
{
    public const long MemoryMin = 64L * 1024 * 1024;

    public static void Validate(ConsensusOptions options, ConfigurationReport report)
    {
        AdvancedSection advanced = options.Advanced;
        if (advanced.MaxMemoryUsage is not 0 and < MemoryMin)
            report.Refuse(
                $"advanced.max_memory_usage: {ByteSize.Format(advanced.MaxMemoryUsage)} is less than {ByteSize.Format(MemoryMin)}, "
                + "which entries on their way need; 0 means half of the heap");
        if (advanced.CompactionInterval < TimeSpan.Zero)
            report.Refuse("advanced.compaction_interval must not be negative");
        if (advanced.GcInterval < TimeSpan.Zero)
            report.Refuse("advanced.gc_interval must not be negative");
        if (advanced.ReleaseMemoryAfter is { Ticks: not 0 and (< TimeSpan.TicksPerSecond or > TimeSpan.TicksPerDay) })
            report.Refuse("advanced.release_memory_after must be between 1s and 1d; 0 means never");
        if (!advanced.EnableAutoSnapshot)
            report.Warn("advanced.enable_auto_snapshot: false lets the log grow until an operator orders a snapshot");
        if (!advanced.EnableAutoCompaction)
            report.Warn("advanced.enable_auto_compaction: false lets the log grow until an operator orders a snapshot");
        if (!advanced.EnableReadIndex && LeaseRules.PromiseOf(options) > TimeSpan.Zero)
            report.Warn("advanced.enable_read_index: false makes every query wait for an entry of the log, so leases have no use");
    }
}
