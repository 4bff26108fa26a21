using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace ReplicatedState.Cli.Output;

/// <summary>Prints results on standard output, as text or JSON. Everything else goes to standard error.</summary>
internal sealed class Printer(bool isJson)
{
    /// <summary>JSON must be UTF-8, and Windows consoles write a code page. There, everything but ASCII is escaped.</summary>
    private static readonly JsonSerializerOptions OneLine = new(JsonSerializerOptions.Default)
    {
        Encoder = Console.Out.Encoding.CodePage == Encoding.UTF8.CodePage ? JavaScriptEncoder.UnsafeRelaxedJsonEscaping : null,
    };

    private static readonly JsonSerializerOptions Indented = new(OneLine) { WriteIndented = true };

    public bool IsJson => isJson;

    /// <summary>Prints a result; one of a series takes one line of JSON.</summary>
    public void Print(JsonNode json, Action<TextWriter> text, bool inSeries = false)
    {
        if (isJson)
            Console.Out.WriteLine(json.ToJsonString(inSeries ? OneLine : Indented));
        else
            text(Console.Out);
    }

    public void Print(JsonNode json, string sentence) => Print(json, to => to.WriteLine(Plain(sentence)));

    public static string Indent(JsonNode json) => json.ToJsonString(Indented);

    public static void Tell(string message) => Console.Error.WriteLine(Plain(message));

    /// <summary>Messages and names can hold text of the application's users, which must not control the terminal.</summary>
    public static string Plain(string text) => string.Concat(text.Select(static letter => char.IsControl(letter) ? ' ' : letter));

    public static string Size(long bytes) => bytes switch
    {
        < 1 << 10 => $"{bytes} B",
        < 1 << 20 => $"{bytes / 1024.0:0.0} KiB",
        < 1 << 30 => $"{bytes / 1024.0 / 1024:0.0} MiB",
        _ => $"{bytes / 1024.0 / 1024 / 1024:0.0} GiB",
    };
}
