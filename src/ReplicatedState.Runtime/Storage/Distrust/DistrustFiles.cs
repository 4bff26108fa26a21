using System.Buffers;
using System.Globalization;
using System.Text.Json;
using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Storage;

/// <summary>
/// The records of what isn't trusted in a data directory: a file for each group in quarantine, and one if the disk was restored from an
/// older copy or has lost synced writes.
/// </summary>
/// <remarks>
/// A file is written under another name, synced and renamed, so a crash leaves it complete or not at all. Its existence is what counts: an
/// unreadable file is treated as the worst that it could say. One user at a time.
/// </remarks>
internal sealed class DistrustFiles(IDisk disk, string path)
{
    private const int BytesMax = 64 * 1024;
    private const string Extension = ".json";
    private static readonly JsonWriterOptions Indented = new() { Indented = true };

    /// <summary>The path of a group's record, whether it exists or not.</summary>
    public string PathOf(GroupId group) =>
        Path.Combine(path, string.Create(CultureInfo.InvariantCulture, $"group-{group.Value}{Extension}"));

    /// <summary>The path of the record of lost entries, whether it exists or not.</summary>
    public string LostEntriesPath => Path.Combine(path, "lost-entries" + Extension);

    /// <summary>Why this directory must not be used any more; null if it may be used.</summary>
    public string? LostEntries => disk.FileExists(LostEntriesPath)
        ? Read(LostEntriesPath).Sentence ?? $"This disk holds less than this node acknowledged. {Advice.ReplaceNode}"
        : null;

    /// <summary>The recorded quarantines.</summary>
    public IReadOnlyList<QuarantineRecord> ReadAll()
    {
        var records = new List<QuarantineRecord>();
        if (!disk.DirectoryExists(path))
            return records;
        foreach (string name in disk.ListFiles(path).Order(StringComparer.Ordinal))
        {
            if (!name.StartsWith("group-", StringComparison.Ordinal)
                || !name.EndsWith(Extension, StringComparison.Ordinal)
                || !uint.TryParse(
                    name.AsSpan(6, name.Length - 6 - Extension.Length), NumberStyles.None, CultureInfo.InvariantCulture, out uint group))
                continue;
            (ulong index, string? sentence) = Read(Path.Combine(path, name));
            records.Add(new QuarantineRecord(
                new GroupId(group),
                index,
                sentence ?? $"The state of group {group} was found to be wrong; {Path.Combine(path, name)}, which said how, is damaged."));
        }

        return records;
    }

    /// <summary>Records a quarantine; durable when it returns.</summary>
    public void Keep(QuarantineRecord record) => Write(PathOf(record.Group), record.Index, record.Sentence);

    /// <summary>Deletes the record of a quarantine; durable when it returns.</summary>
    public void Release(GroupId group)
    {
        if (!disk.FileExists(PathOf(group)))
            return;
        disk.Delete(PathOf(group));
        disk.SyncDirectory(path);
    }

    /// <summary>Records that the directory must not be used again; durable when it returns.</summary>
    public void KeepLostEntries(string sentence) => Write(LostEntriesPath, 0, sentence);

    private (ulong Index, string? Sentence) Read(string file)
    {
        using IStorageFile opened = disk.Open(file, FileOpenMode.Existing);
        byte[] bytes = new byte[Math.Min(opened.Length, BytesMax)];
        int read = opened.Read(0, bytes);
        try
        {
            using JsonDocument document = JsonDocument.Parse(bytes.AsMemory(0, read));
            return (document.RootElement.GetProperty("index").GetUInt64(), document.RootElement.GetProperty("sentence").GetString());
        }
        catch (Exception error) when (error is JsonException or FormatException or KeyNotFoundException or InvalidOperationException)
        {
            return default;
        }
    }

    private void Write(string file, ulong index, string sentence)
    {
        if (!disk.DirectoryExists(path))
        {
            disk.CreateDirectory(path);
            disk.SyncDirectory(Path.GetDirectoryName(path)!);
        }

        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, Indented))
        {
            json.WriteStartObject();
            json.WriteNumber("index", index);
            json.WriteString("sentence", sentence);
            json.WriteEndObject();
        }

        disk.Replace(file, buffer.WrittenSpan);
    }
}
