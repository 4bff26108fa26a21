using System.Text;
using System.Text.Json;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Reads JSON, with comments and trailing commas, as <c>appsettings.json</c> may have them.</summary>
internal static class JsonSettings
{
    /// <summary>Returns the content of a file; null if it has none.</summary>
    /// <exception cref="InvalidConfigurationException">The text isn't valid; the message names the line and the cause.</exception>
    public static SettingNode? Read(string file, string text)
    {
        if (string.IsNullOrWhiteSpace(text))
            return null;
        byte[] utf8 = Encoding.UTF8.GetBytes(text);
        var reader = new Utf8JsonReader(
            utf8, new JsonReaderOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true, MaxDepth = 32 });
        try
        {
            reader.Read();
            SettingNode content = ReadNode(ref reader, utf8);
            reader.Read(); // refuses what follows
            return content;
        }
        catch (JsonException error) when (error.Message.Contains("JSON literal", StringComparison.Ordinal))
        {
            // This exception quotes the rest of the file, secrets included.
            throw ConfigurationText.Mistake(file, (int)(error.LineNumber ?? 0) + 1, "write true, false or null, or put the text in quotes");
        }
        catch (JsonException error)
        {
            // The exception counts lines from 0, and repeats them in its message.
            string cause = error.Message.Split(" LineNumber:")[0].TrimEnd('.');
            throw ConfigurationText.Mistake(file, (int)(error.LineNumber ?? 0) + 1, cause, error);
        }
        catch (InvalidOperationException error)
        {
            throw ConfigurationText.Mistake(file, LineOf(reader, utf8), "a text has an escape that is no Unicode character", error);
        }
    }

    private static SettingNode ReadNode(ref Utf8JsonReader reader, byte[] utf8)
    {
        int line = LineOf(reader, utf8);
        switch (reader.TokenType)
        {
            case JsonTokenType.StartObject:
                var entries = new List<SettingEntry>();
                while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
                {
                    (int keyLine, string key) = (LineOf(reader, utf8), reader.GetString()!);
                    reader.Read();
                    entries.Add(new SettingEntry(keyLine, key, ReadNode(ref reader, utf8)));
                }

                return new SettingMap(line, entries, []);
            case JsonTokenType.StartArray:
                var items = new List<SettingNode>();
                while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                    items.Add(ReadNode(ref reader, utf8));
                return new SettingList(line, items);
            case JsonTokenType.Null:
                return new SettingText(line, null);
            case JsonTokenType.String:
                return new SettingText(line, reader.GetString());
            default:
                return new SettingText(line, Encoding.UTF8.GetString(reader.ValueSpan));
        }
    }

    private static int LineOf(in Utf8JsonReader reader, byte[] utf8) =>
        utf8.AsSpan(0, (int)reader.TokenStartIndex).Count((byte)'\n') + 1;
}
