namespace ReplicatedState.Runtime.Administration;

/// <summary>A part of a group's log on one node, for people.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="FirstIndex">The first entry that the log still has.</param>
/// <param name="LastIndex">The last entry of the log.</param>
/// <param name="CommitIndex">The last entry that the node knows to be committed.</param>
/// <param name="Entries">The entries that were read, in their order.</param>
public sealed record LogPage(string Group, ulong FirstIndex, ulong LastIndex, ulong CommitIndex, IReadOnlyList<LogPageEntry> Entries);

/// <summary>One entry of a <see cref="LogPage"/>.</summary>
/// <param name="Index">Its index.</param>
/// <param name="Term">Its term.</param>
/// <param name="Time">Its log time.</param>
/// <param name="Kind">Its kind in snake case, such as <c>command</c>.</param>
/// <param name="Bytes">The size of its payload.</param>
/// <param name="Content">The command and its caller, the configuration or the version; empty for other kinds.</param>
public sealed record LogPageEntry(ulong Index, ulong Term, DateTimeOffset Time, string Kind, int Bytes, string Content);
