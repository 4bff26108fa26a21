using System.Globalization;
using System.Xml.Linq;

namespace ReplicatedState.AspNetCore.Tests.Documentation;

/// <summary>Draws four rows of the comparison's table as bars.</summary>
internal static class PerformanceChart
{
    private const int PanelWidth = 430, PanelHeight = 200, LabelWidth = 170, BarWidthMax = 190, LineHeight = 23;
    private static readonly XNamespace Svg = "http://www.w3.org/2000/svg";

    private static readonly (string Row, string Title, string Better)[] Panels =
    [
        ("writes, unary, 256", "Writes a second", "256 clients, unary calls; more is better"),
        ("linearizable, unary, 256", "Linearizable reads a second", "256 clients, unary calls; more is better"),
        ("idle, % of a core", "CPU at rest", "% of a core, three nodes; less is better"),
        ("MiB at the peak", "Memory at the peak", "MiB, largest node; less is better"),
    ];

    private static readonly (string Column, string Label, bool IsOwn)[] Systems =
    [
        ("grpc", "ReplicatedState, default", true),
        ("journal", "with TCP and journal", true),
        ("native", "the same, Native AOT", true),
        ("dotnext", "DotNext ¹", false),
        ("kommander", "Kommander ²", false),
        ("etcd", "etcd", false),
    ];

    /// <summary>Returns the SVG picture for a Markdown page.</summary>
    public static string Draw(string page)
    {
        string[][] table =
        [
            .. from line in page.Split('\n') where line.StartsWith('|') select line.Split('|', StringSplitOptions.TrimEntries)
        ];
        const int width = 2 * PanelWidth, height = (2 * PanelHeight) + 34;
        var picture = new XElement(
            Svg + "svg",
            Attributes(("width", width), ("height", height), ("font-family", "sans-serif"), ("font-size", 13), ("fill", "#1f2328")),
            new XElement(Svg + "rect", Attributes(("width", width), ("height", height), ("fill", "#fff"))),
            Panels.Select((panel, place) => new XElement(
                Svg + "g",
                Attributes(("transform", $"translate({place % 2 * PanelWidth} {place / 2 * PanelHeight})")),
                Text(16, 26, panel.Title, ("font-weight", "bold")),
                Text(16, 43, panel.Better, ("fill", "#59636e")),
                Bars([.. Systems.Select(system => table.Single(row => row[1] == panel.Row)[Array.IndexOf(table[0], system.Column)])]))),
            Text(
                16,
                height - 12,
                "¹ Its followers answer before they sync.   ² Its reads reuse a confirmation of leadership for 500 ms.",
                ("fill", "#59636e")));
        return picture.ToString().ReplaceLineEndings("\n") + "\n";
    }

    private static IEnumerable<XElement> Bars(string[] figures)
    {
        double[] values = [.. figures.Select(static figure => double.Parse(figure, CultureInfo.InvariantCulture))];
        for (int i = 0; i < Systems.Length; i++)
        {
            int top = 54 + (i * LineHeight), length = (int)Math.Round(BarWidthMax * values[i] / values.Max());
            string colour = Systems[i].IsOwn ? "#0969da" : "#afb8c1";
            yield return Text(LabelWidth + 8, top + 13, Systems[i].Label, ("text-anchor", "end"));
            yield return new XElement(
                Svg + "rect", Attributes(("x", LabelWidth + 16), ("y", top), ("width", length), ("height", 17), ("fill", colour)));
            yield return Text(LabelWidth + 22 + length, top + 13, figures[i]);
        }
    }

    private static XElement Text(int x, int y, string text, params (string Name, object Value)[] style) =>
        new(Svg + "text", Attributes([("x", x), ("y", y), .. style]), text);

    private static IEnumerable<XAttribute> Attributes(params (string Name, object Value)[] pairs) =>
        pairs.Select(static pair => new XAttribute(pair.Name, pair.Value));
}
