using System.Globalization;

namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>Compares each system's speed with one system's, turn by turn, and prints the ratios as Markdown.</summary>
/// <remarks>Turns that are seconds apart see nearly the same machine, so their ratios vary much less than the rounds do.</remarks>
internal sealed class Ratios(Cluster[] clusters, string baseline)
{
    private readonly List<(Step Row, Cluster Column, double Logarithm)> _ratios = [];

    /// <summary>Adds one turn of every system that serves the step.</summary>
    public void Add(Step step, Dictionary<Cluster, Load> turns)
    {
        if (turns.FirstOrDefault(turn => turn.Key.Name == baseline).Value is not { Calls: > 0 } compared)
            return;
        // A turn without an answer counts as one call, so that a stall lowers the mean and doesn't vanish from it.
        foreach ((Cluster cluster, Load load) in turns.Where(turn => turn.Key.Name != baseline))
            _ratios.Add((step, cluster, Math.Log((load with { Calls = Math.Max(1, load.Calls) }).PerSecond / compared.PerSecond)));
    }

    public void Print()
    {
        Cluster[] columns = [.. clusters.Where(cluster => _ratios.Exists(ratio => ratio.Column == cluster))];
        if (columns.Length == 0)
            return;
        Console.WriteLine($"\n| ÷ {baseline} | {string.Join(" | ", columns.Select(column => column.Name))} |");
        Console.WriteLine($"|---|{string.Concat(columns.Select(_ => "--:|"))}");
        foreach (IGrouping<Step, (Step Row, Cluster Column, double Logarithm)> row in _ratios.GroupBy(ratio => ratio.Row))
        {
            IEnumerable<string> cells =
                columns.Select(column => Describe([.. row.Where(ratio => ratio.Column == column).Select(ratio => ratio.Logarithm)]));
            Console.WriteLine($"| {row.Key} | {string.Join(" | ", cells)} |");
        }
    }

    /// <summary>The geometric mean and its standard error.</summary>
    private static string Describe(double[] logarithms)
    {
        if (logarithms.Length == 0)
            return "";
        double mean = logarithms.Average();
        double error = Math.Sqrt(logarithms.Average(value => Math.Pow(value - mean, 2)) / (logarithms.Length - 1));
        string spread = logarithms.Length > 1 ? string.Create(CultureInfo.InvariantCulture, $" ±{Math.Exp(mean) * error:F2}") : "";
        return string.Create(CultureInfo.InvariantCulture, $"{Math.Exp(mean):F2}{spread}");
    }
}
