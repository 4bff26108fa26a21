namespace ReplicatedState.Cli.Output;

/// <summary>Aligned columns without borders or wrapping, so that grep and awk can read them.</summary>
internal sealed class Table(params string[] headings)
{
    private readonly List<string[]> _rows = [headings];

    public void Add(params object?[] cells) =>
        _rows.Add([.. cells.Select(static cell => cell?.ToString() is { Length: > 0 } text ? Printer.Plain(text) : "-")]);

    public void Write(TextWriter to)
    {
        int[] widths = [.. _rows[0].Select((_, column) => _rows.Max(row => row[column].Length))];
        foreach (string[] row in _rows)
            to.WriteLine(string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd());
    }
}
