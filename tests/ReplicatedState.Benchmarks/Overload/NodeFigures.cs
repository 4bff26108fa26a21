namespace ReplicatedState.Benchmarks;

/// <summary>A node's readiness, lag and resident memory at the end of a row.</summary>
internal readonly record struct NodeFigures(bool IsReady, long BehindMs, long MiB);
