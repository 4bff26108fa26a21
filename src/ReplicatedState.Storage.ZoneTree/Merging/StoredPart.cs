namespace ReplicatedState.Storage.ZoneTree;

/// <summary>A part of the merged segment. Its rows and bytes include the entries that were compacted since it was written.</summary>
/// <remarks>ZoneTree keeps its first and its last row in memory. Together they have <see cref="OuterBytes"/>.</remarks>
internal readonly record struct StoredPart(long FirstKey, long LastKey, long Rows, long Bytes, long OuterBytes);
