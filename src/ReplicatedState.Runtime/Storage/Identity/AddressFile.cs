using System.Buffers;
using System.Globalization;
using System.Text.Json;
using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Storage;

/// <summary>
/// Keeps the last addresses that the other members have named as their own: <c>addresses.json</c>. The cluster's records contain them too,
/// but a restarted node may first have to find a member that sends it the newest records.
/// </summary>
/// <remarks>
/// Nothing depends on the file being intact, because the node at an address has to identify itself. Used by one thread at a time.
/// </remarks>
internal sealed class AddressFile(IDisk disk, string path)
{
    private const int BytesMax = 1024 * 1024;
    private static readonly JsonWriterOptions Indented = new() { Indented = true };
    private SortedDictionary<RaftId, string>? _known;
    private bool _isUnwritten;

    /// <summary>The last known address of each member.</summary>
    public IReadOnlyDictionary<RaftId, string> Known => _known ??= Read();

    /// <summary>
    /// Saves the new addresses of the members that were heard. On a full disk, they are kept in memory for the time being.
    /// Removed members are left out of the next write.
    /// </summary>
    public void Learn(IEnumerable<KeyValuePair<RaftId, string>> heard, Func<RaftId, bool> isRemoved, bool mayWrite)
    {
        bool isNew = _isUnwritten;
        var known = new SortedDictionary<RaftId, string>(Known.Where(member => !isRemoved(member.Key)).ToDictionary());
        foreach ((RaftId node, string address) in heard)
        {
            isNew |= known.GetValueOrDefault(node) != address;
            known[node] = address;
        }

        _known = known;
        _isUnwritten = isNew && !mayWrite;
        if (!isNew || !mayWrite)
            return;
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, Indented))
        {
            json.WriteStartObject();
            foreach ((RaftId node, string address) in known)
                json.WriteString(node.ToString(), address);
            json.WriteEndObject();
        }

        disk.Replace(path, buffer.WrittenSpan);
    }

    private SortedDictionary<RaftId, string> Read()
    {
        var known = new SortedDictionary<RaftId, string>();
        if (!disk.FileExists(path))
            return known;
        using IStorageFile file = disk.Open(path, FileOpenMode.Existing);
        byte[] bytes = new byte[Math.Min(file.Length, BytesMax)];
        int read = file.Read(0, bytes);
        try
        {
            using JsonDocument document = JsonDocument.Parse(bytes.AsMemory(0, read));
            foreach (JsonProperty member in document.RootElement.EnumerateObject())
                known[new RaftId(ulong.Parse(member.Name, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture))] =
                    member.Value.GetString() ?? "";
        }
        catch (Exception error) when (error is JsonException or FormatException or InvalidOperationException or OverflowException)
        {
            known.Clear();
        }

        return known;
    }
}
