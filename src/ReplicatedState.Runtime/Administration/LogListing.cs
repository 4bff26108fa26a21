using System.Text;
using System.Text.Json;
using MessagePack;
using ReplicatedState.Batches;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Serialization;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Describes a group's entries for people. It needs no machine: a command whose name isn't known is shown by its id.</summary>
internal sealed class LogListing(ILogStore store, GroupId group, IReadOnlyDictionary<uint, string> commands, bool withArguments)
{
    private const int EntriesMax = 1000;
    private const long BytesMax = 4 * 1024 * 1024;

    /// <summary>Adds entries to a page that has the log's bounds: from an index on, or from the last <paramref name="count"/>.</summary>
    /// <exception cref="LogReadException">An entry is missing or damaged.</exception>
    public LogPage Fill(LogPage bounds, ulong? from, int count)
    {
        ulong first = Math.Max(bounds.FirstIndex, from ?? bounds.LastIndex + 1 - Math.Min((ulong)count, bounds.LastIndex));
        if (first > bounds.LastIndex)
            return bounds;
        var entries = new Entry[Math.Min((ulong)Math.Min(count, EntriesMax), bounds.LastIndex - first + 1)];
        return bounds with { Entries = [.. entries.Take(store.Read(group, first, entries, BytesMax)).Select(Describe)] };
    }

    private LogPageEntry Describe(Entry entry) => new(
        entry.Index,
        entry.Term,
        DateTimeOffset.FromUnixTimeMilliseconds(entry.LogTimeMs),
        JsonNamingPolicy.SnakeCaseLower.ConvertName(entry.Kind.ToString()),
        entry.Payload.Length,
        ContentOf(entry));

    private string ContentOf(Entry entry)
    {
        try
        {
            switch (entry.Kind)
            {
                case EntryKind.Config:
                    return ConfigurationCodec.Decode(entry.Payload.Span).ToString();
                case EntryKind.Version:
                    EffectiveVersion version = EffectiveVersion.Decode(VersionPayload.Read(entry.Payload.Span));
                    return $"machine version {version.Machine}, behaviour level {version.Level}";
                case EntryKind.Command:
                    CommandEnvelope envelope = CommandEnvelope.Read(entry.Payload.Memory);
                    var reader = new MessagePackReader(envelope.Command);
                    string call = BatchFormat.IsBatch(reader) ? ReadBatch(ref reader) : ReadCall(ref reader);
                    return envelope.Caller.IsEmpty ? call : $"{call} by {Encoding.UTF8.GetString(envelope.Caller)}";
                default:
                    return "";
            }
        }
        catch (Exception error) when (error is InvalidCommandException || CallFormat.IsDecodingError(error))
        {
            // Such an entry may be the very one that the operator looks for.
            return $"can't be decoded: {error.Message}";
        }
    }

    private string ReadBatch(ref MessagePackReader reader)
    {
        string[] calls = new string[BatchFormat.ReadHeader(ref reader)];
        for (int i = 0; i < calls.Length; i++)
            calls[i] = ReadCall(ref reader);
        return $"batch [{string.Join(", ", calls)}]";
    }

    private string ReadCall(ref MessagePackReader reader)
    {
        uint id = CallFormat.ReadHeader(ref reader, out int count);
        var text = new StringBuilder(commands.GetValueOrDefault(id) ?? (id < 0x8000_0000 ? $"{id}" : $"0x{id:X8}"));
        if (withArguments)
        {
            ValueText.AppendItems(ref reader, count, text.Append('('));
            return text.Append(')').ToString();
        }

        for (int i = 0; i < count; i++)
            ValueFormat.Skip(ref reader);
        return text.ToString();
    }
}
