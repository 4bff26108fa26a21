using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Options;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Translates a node's options, which are in milliseconds, into those of a Raft core, which are in ticks.</summary>
internal static class CoreSettings
{
    public const int HeartbeatTicks = 2;

    /// <summary>The settings of one group's core.</summary>
    public static CoreConfig For(NodeOptions options, RaftId self, GroupId group)
    {
        RaftOptions raft = options.Raft;
        int tickMs = raft.TickMs;
        int minTicks = TicksIn(raft.ElectionTimeoutMinMs, tickMs);
        return new CoreConfig
        {
            Self = self,
            Group = group,
            HeartbeatTicks = HeartbeatTicks,
            ElectionTicksMin = Math.Max(3, minTicks),
            ElectionTicksMax = Math.Max(Math.Max(3, minTicks), raft.ElectionTimeoutMaxMs / tickMs),
            PreVote = raft.PreVote,
            CheckQuorum = raft.CheckQuorum,
            MayCampaign = raft.MayCampaign,
            // The records change seldom. A restart that took the last change back would reopen a retired group, or hide a new one.
            StoresCommit = group == GroupId.System,
            Priority = raft.Priority,
            TickMs = tickMs,
            LeasePromiseMs = raft.LeasePromiseMs,
            MaxClockDriftPerMille = raft.MaxClockDriftPerMille,
            // A restarted node doesn't know which lease it promised before, so it waits for the longest possible one. This is rounded up,
            // plus two ticks: one for the first tick, which comes at once, and one for a tick that comes late.
            AbstainTicks = raft.LeasePromiseMs == 0 ? 0 : TicksIn(raft.LeasePromiseMs, tickMs) + 2,
            AppendEntriesMax = raft.MaxAppendEntries,
            AppendBytesMax = Math.Min(256 * 1024, options.Transport.MaxMessageSize / 2),
            UncommittedBytesMax = raft.BacklogBytes,
            UnappliedBytesMax = raft.BacklogBytes,
            CaughtUpEntriesMax = 128,
            KeepUpTicks = Math.Max(1, minTicks / 2),
            InflightMessagesMax = raft.DisablePipeline ? 1 : 32,
            InflightSmallMessagesMax = raft.DisablePipeline ? 1 : 512, // every turn of a round trip may send one
        };
    }

    private static int TicksIn(long ms, int tickMs) => (int)((ms + tickMs - 1) / tickMs);
}
