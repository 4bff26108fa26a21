namespace ReplicatedState.Runtime.Requests;

/// <summary>How a query has waited behind a <see cref="QueryBarrier"/>.</summary>
/// <param name="Index">The index that the state must have applied.</param>
/// <param name="ArrivedUs">When the query began to wait.</param>
/// <param name="DeadlineMs">When its attempt ends.</param>
internal readonly record struct BarrierWait(ulong Index, long ArrivedUs, long DeadlineMs);
