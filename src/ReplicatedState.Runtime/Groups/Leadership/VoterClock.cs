using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>A voter's wall clock, as the leader knows it.</summary>
/// <param name="Voter">The voter.</param>
/// <param name="WallMs">The clock in Unix milliseconds: the last report, advanced by the leader's monotonic clock.</param>
/// <param name="ReportedAtMs">When that report arrived, by the leader's monotonic clock.</param>
/// <param name="RoundTripMs">How late that report can be: the clock is at most so much ahead of <paramref name="WallMs"/>.</param>
internal readonly record struct VoterClock(RaftId Voter, long WallMs, long ReportedAtMs, long RoundTripMs = 0);
