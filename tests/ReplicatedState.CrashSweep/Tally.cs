using System.Diagnostics;

namespace ReplicatedState.CrashSweep;

/// <summary>Runs the points of one seed after the other, and prints progress, failures and the totals.</summary>
internal sealed class Tally(string store, TextWriter output)
{
    private const int FailuresShownMax = 20;
    private readonly Dictionary<Outcome, int> _outcomes = Enum.GetValues<Outcome>().ToDictionary(outcome => outcome, _ => 0);
    private readonly SortedDictionary<string, int> _faults = new(StringComparer.OrdinalIgnoreCase);
    private int _points;
    private int _failures;

    private string Totals => $"points: {_points} lost: {_outcomes[Outcome.Lost]} torn: {_outcomes[Outcome.Torn]} "
        + $"refused: {_outcomes[Outcome.Refused]} wrong: {_outcomes[Outcome.Wrong]}";

    /// <summary>Returns the exit code: 1 if a point failed.</summary>
    public int Run(Func<ulong, IEnumerable<Point>> sweep, ulong firstSeed, int points)
    {
        var silence = Stopwatch.StartNew();
        for (ulong seed = firstSeed; _points < points; seed++)
        {
            foreach ((int index, Point point) in sweep(seed).Take(points - _points).Index())
            {
                _points++;
                _outcomes[point.Outcome]++;
                _faults[point.Fault] = _faults.GetValueOrDefault(point.Fault) + 1;
                if (point.IsFailure && ++_failures <= FailuresShownMax)
                {
                    output.WriteLine($"{point.Outcome} after {point.Fault} {point.Detail}");
                    output.WriteLine($"Replay: --store {store} --seed {seed} --points {index + 1}");
                }

                if (silence.Elapsed.TotalSeconds >= 10)
                {
                    output.WriteLine($"{100L * _points / points} %, seed {seed}, {Totals}");
                    silence.Restart();
                }
            }
        }

        output.WriteLine($"{store}: {string.Join(", ", _faults.Select(fault => $"{fault.Key} {fault.Value}"))}");
        output.WriteLine(Totals);
        return _failures == 0 ? 0 : 1;
    }
}
