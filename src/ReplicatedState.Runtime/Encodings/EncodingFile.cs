using System.Buffers;
using System.Globalization;
using System.Text.Json;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Encodings;

/// <summary>
/// Keeps the encoding with which each machine last ran on this data directory: <c>encodings.json</c>. A binary with another encoding is new
/// to the data, and first compares itself with the other members.
/// </summary>
/// <remarks>
/// If the file is missing or can't be read, every binary counts as new to the data, which costs a moment. Any thread, except for
/// <see cref="Save"/>: one at a time.
/// </remarks>
internal sealed class EncodingFile
{
    private const int BytesMax = 1024 * 1024;
    private static readonly JsonWriterOptions Indented = new() { Indented = true };
    private readonly IDisk _disk;
    private readonly string _path;
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, Known> _encodings = new(StringComparer.Ordinal);

    /// <summary>Reads the file, if there is one.</summary>
    public EncodingFile(IDisk disk, string path)
    {
        _disk = disk;
        _path = path;
        if (disk.FileExists(path))
            Read();
    }

    /// <summary>Whether the machine last ran here with the encoding that it has in this binary.</summary>
    public bool IsKnown(StateMachineManifest manifest)
    {
        lock (_gate)
            return _encodings.TryGetValue(manifest.Name, out Known? known)
                && known.Version == manifest.Version
                && known.Hash == manifest.EncodingHash
                && known.Orders.SequenceEqual(MemberOrder.Of(manifest));
    }

    /// <summary>
    /// Why this binary would misread what the machine has written here: members of a type have changed places. Null if it wouldn't, or if
    /// that isn't known.
    /// </summary>
    public string? WhyMisread(StateMachineManifest manifest)
    {
        lock (_gate)
        {
            if (!_encodings.TryGetValue(manifest.Name, out Known? known))
                return null;
            foreach ((string type, string now) in MemberOrder.Of(manifest))
            {
                if (known.Orders.TryGetValue(type, out string? before) && MemberOrder.Moved(before, now) is { } moved)
                    return $"'{type}' {moved}";
            }

            return null;
        }
    }

    /// <summary>The highest id of a group in which the machine has run here; 0 if none is known.</summary>
    public uint NewestGroupOf(string machine)
    {
        lock (_gate)
            return _encodings.GetValueOrDefault(machine)?.NewestGroup ?? 0;
    }

    /// <summary>Notes that the machine runs here now. Written by the next <see cref="Save"/>.</summary>
    public void Learn(StateMachineManifest manifest, GroupId group = default)
    {
        lock (_gate)
            _encodings[manifest.Name] = new Known(
                manifest.Version, manifest.EncodingHash, MemberOrder.Of(manifest), Math.Max(group.Value, NewestGroupOf(manifest.Name)));
    }

    /// <summary>Forgets a machine that ran only in groups before its oldest one. Ids aren't reused, so those were retired.</summary>
    /// <returns>Whether there was one to forget.</returns>
    public bool ForgetRetired(string machine, uint oldestGroup)
    {
        lock (_gate)
            return NewestGroupOf(machine) is > 0 and var newest && newest < oldestGroup && _encodings.Remove(machine);
    }

    /// <summary>
    /// Forgets the machine's encoding, because the other members don't use it any more. Written by the next <see cref="Save"/>. The order
    /// of the members in the data isn't forgotten.
    /// </summary>
    public void Forget(string machine)
    {
        lock (_gate)
        {
            if (_encodings.TryGetValue(machine, out Known? known))
                _encodings[machine] = known with { Hash = 0 };
        }
    }

    /// <summary>Writes the file; durable when it returns.</summary>
    public void Save() => _disk.Replace(_path, Encode().WrittenSpan);

    private ArrayBufferWriter<byte> Encode()
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(buffer, Indented);
        json.WriteStartObject();
        lock (_gate)
        {
            foreach ((string machine, Known known) in _encodings)
            {
                json.WriteStartObject(machine);
                json.WriteNumber("version", known.Version);
                json.WriteString("encoding", known.Hash.ToString("x16", CultureInfo.InvariantCulture));
                json.WriteNumber("group", known.NewestGroup);
                json.WriteStartObject("members");
                foreach ((string type, string order) in known.Orders)
                    json.WriteString(type, order);
                json.WriteEndObject();
                json.WriteEndObject();
            }
        }

        json.WriteEndObject();
        return buffer;
    }

    private void Read()
    {
        using IStorageFile file = _disk.Open(_path, FileOpenMode.Existing);
        byte[] bytes = new byte[Math.Min(file.Length, BytesMax)];
        int read = file.Read(0, bytes);
        try
        {
            using JsonDocument document = JsonDocument.Parse(bytes.AsMemory(0, read));
            foreach (JsonProperty machine in document.RootElement.EnumerateObject())
            {
                ulong hash = ulong.Parse(
                    machine.Value.GetProperty("encoding").GetString()!, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
                var orders = new SortedDictionary<string, string>(StringComparer.Ordinal);
                foreach (JsonProperty type in machine.Value.GetProperty("members").EnumerateObject())
                    orders[type.Name] = type.Value.GetString()!;
                uint group = machine.Value.TryGetProperty("group", out JsonElement id) ? id.GetUInt32() : 0;
                _encodings[machine.Name] = new Known(machine.Value.GetProperty("version").GetInt32(), hash, orders, group);
            }
        }
        catch (Exception error) when (error is JsonException or FormatException or KeyNotFoundException or InvalidOperationException
            or OverflowException or ArgumentNullException)
        {
            _encodings.Clear();
        }
    }

    /// <summary>How a machine was encoded.</summary>
    /// <param name="Version">Its version.</param>
    /// <param name="Hash">The hash of the whole encoding.</param>
    /// <param name="Orders">The order of the members of each type.</param>
    /// <param name="NewestGroup">The highest id of its groups; 0 in the files of earlier releases.</param>
    private sealed record Known(int Version, ulong Hash, SortedDictionary<string, string> Orders, uint NewestGroup);
}
