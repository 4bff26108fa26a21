namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>Collects the figures of all rounds, and prints their medians as Markdown.</summary>
internal sealed class Table(Cluster[] columns)
{
    private readonly List<(string Row, string Format, Cluster Column, double Value)> _figures = [];

    public void Add(string row, Cluster column, double value, string format = "F0") => _figures.Add((row, format, column, value));

    public void Print()
    {
        Console.WriteLine($"| | {string.Join(" | ", columns.Select(column => column.Name))} |");
        Console.WriteLine($"|---|{string.Concat(columns.Select(_ => "--:|"))}");
        foreach (var row in _figures.GroupBy(figure => (figure.Row, figure.Format)))
        {
            IEnumerable<string> cells = columns
                .Select(column => row.Where(figure => figure.Column == column).Select(figure => figure.Value).Order().ToArray())
                .Select(values => values.Length == 0 ? "" : values[values.Length / 2].ToString(row.Key.Format, null));
            Console.WriteLine($"| {row.Key.Row} | {string.Join(" | ", cells)} |");
        }
    }
}
