using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>What a backup says about itself without its key, as JSON. Times are in Unix milliseconds.</summary>
/// <param name="Cluster">The cluster's GUID.</param>
/// <param name="Label">Its <c>cluster_id</c>.</param>
/// <param name="Node">The node that saved it.</param>
/// <param name="SavedAtMs">When the node began.</param>
/// <param name="IsStale">Whether it may lack writes that were acknowledged before that.</param>
/// <param name="KeyId">The id of the master key; null if it isn't encrypted.</param>
/// <param name="Groups">The machines.</param>
internal sealed record BackupSummary(
    Guid Cluster, string Label, string Node, long SavedAtMs, bool IsStale, string? KeyId, IReadOnlyList<SavedRange> Groups)
{
    public const string Extension = ".rsbackup";

    /// <summary>The cluster's epoch; null in a backup of an earlier release.</summary>
    public uint? Epoch { get; init; }

    /// <summary>Sorts by time, and is valid on every file system.</summary>
    internal string FileName => string.Create(
        CultureInfo.InvariantCulture,
        $"{DateTimeOffset.FromUnixTimeMilliseconds(SavedAtMs):yyyyMMdd'T'HHmmss.fff}Z-{Cluster.ToString()[..8]}{Extension}");

    /// <summary>The first moment that can be restored: no snapshot has a later command.</summary>
    internal long FromMs => Groups.Select(static group => group.FirstMs).DefaultIfEmpty().Max();

    /// <summary>The last moment that can be restored: no log lacks a command that was acknowledged before.</summary>
    internal long UntilMs => Math.Max(IsStale ? 0 : SavedAtMs, Groups.Select(static group => group.LastMs).DefaultIfEmpty().Min());

    /// <summary>The moment whose state it has. A stale backup is only as new as its last entry.</summary>
    internal long AsOfMs => IsStale ? Groups.Select(static group => group.LastMs).DefaultIfEmpty().Max() : SavedAtMs;

    /// <summary>False if the machines were saved at different moments, and no log bridges them.</summary>
    internal bool HasMoments => FromMs <= UntilMs;

    /// <summary>Reads the summary, and optionally checks every byte for damage.</summary>
    /// <exception cref="InvalidSnapshotException">It is no backup, is damaged, or is of a later release.</exception>
    public static BackupSummary Read(Stream stream, string path, bool checksAll)
    {
        var file = new StreamFile(stream, path);
        (ushort format, byte[] head) = BackupFormat.ReadHead(file);
        if (format == BackupFormat.Bare)
            return BackupFile.Read(stream, path).Summary;
        if (checksAll)
            BackupFormat.CheckContent(file, head.Length);
        return Decode(head, path);
    }

    public static BackupSummary Decode(byte[] bytes, string path)
    {
        try
        {
            return JsonSerializer.Deserialize(bytes, BackupJson.Default.BackupSummary) ?? throw new JsonException();
        }
        catch (JsonException error)
        {
            throw BackupFormat.Damaged(path, "its summary can't be decoded", error);
        }
    }

    public static string TimeOf(long unixMs) =>
        string.Create(CultureInfo.InvariantCulture, $"{DateTimeOffset.FromUnixTimeMilliseconds(unixMs):yyyy-MM-dd'T'HH:mm:ss.fff}Z");

    /// <summary>What this backup and an earlier one of its cluster can restore together. A forced recovery separates them.</summary>
    public BackupSummary After(BackupSummary earlier) => earlier.Epoch < Epoch ? this : this with
    {
        Groups = [.. Groups.Select(group => earlier.Groups.FirstOrDefault(group.Continues) is { } before
            ? group with { FirstIndex = before.FirstIndex, FirstMs = before.FirstMs }
            : group)],
    };

    /// <summary>Whether a machine's log goes further than in another backup of the cluster. No clock can mislead this.</summary>
    public bool IsAheadOf(BackupSummary other) =>
        Groups.Any(group => other.Groups.Any(same => same.Group == group.Group && same.LastIndex < group.LastIndex));

    /// <summary>Whether no forced recovery lies between the two. A backup that names no epoch can't tell.</summary>
    public bool SharesHistoryWith(BackupSummary other) => Epoch == (other.Epoch ?? 0);

    /// <summary>Whether this backup shows that another one of the same history lacks an entry up to a log time.</summary>
    public bool KnowsEntryBeyond(BackupSummary other, long untilMs) =>
        SharesHistoryWith(other)
        && Groups.Any(group => other.Groups.Any(same => same.Group == group.Group
            && ((same.LastIndex < group.FirstIndex && group.FirstMs <= untilMs)
                || (same.LastIndex < group.LastIndex && group.LastMs <= untilMs))));

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, BackupJson.Default.BackupSummary);
}

/// <summary>The indexes to which a backup can restore a machine, from its snapshot to the end of its log, and their log times.</summary>
internal sealed record SavedRange(uint Group, string Name, ulong FirstIndex, long FirstMs, ulong LastIndex, long LastMs)
{
    /// <summary>How many entries up to the snapshot were saved too. They connect it to an earlier backup.</summary>
    public ulong Trailing { get; init; }

    public static SavedRange At(string name, SnapshotHeader snapshot) =>
        new(snapshot.Group.Value, name, snapshot.Meta.Index, snapshot.Meta.LogTimeMs, snapshot.Meta.Index, snapshot.Meta.LogTimeMs);

    /// <summary>Whether the log follows, without a gap, on a range that begins earlier.</summary>
    public bool Continues(SavedRange earlier) =>
        earlier.Group == Group && earlier.FirstIndex < FirstIndex && earlier.LastIndex >= FirstIndex - Trailing;
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(BackupSummary))]
internal sealed partial class BackupJson : JsonSerializerContext;
