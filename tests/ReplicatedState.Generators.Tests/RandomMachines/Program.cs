using System.Diagnostics;
using System.Globalization;

namespace ReplicatedState.Generators.Tests.RandomMachines;

/// <summary>
/// Runs random machines from seeds: <c>dotnet run -c Release --project tests/ReplicatedState.Generators.Tests -- --seeds N [--from
/// SEED]</c>
/// </summary>
internal static class Program
{
    /// <summary>Compiling several machines together takes less time.</summary>
    private const int SeedsAtOnce = 10;

    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(30);

    private static int Main(string[] args)
    {
        if (TestRunner.IsCalled(args))
            return TestRunner.Run(args);
        int seeds = 0;
        int from = 1;
        for (int i = 0; i + 1 < args.Length; i += 2)
        {
            if (!int.TryParse(args[i + 1], NumberStyles.None, CultureInfo.InvariantCulture, out int number))
                break;
            if (args[i] == "--seeds")
                seeds = number;
            else if (args[i] == "--from")
                from = number;
        }

        if (seeds == 0)
        {
            Console.Error.WriteLine("Usage: ReplicatedState.Generators.Tests --seeds N [--from SEED]");
            return 2;
        }

        var watch = Stopwatch.StartNew();
        TimeSpan nextProgress = ProgressEvery;
        var report = new Report { FirstOfKind = Console.WriteLine };
        for (int done = 0; done < seeds;)
        {
            int next = Math.Min(SeedsAtOnce, seeds - done);
            Batch.Run(from + done, next, report);
            done += next;
            if (watch.Elapsed < nextProgress)
                continue;
            nextProgress = watch.Elapsed + ProgressEvery;
            Console.WriteLine($"… {done} of {seeds} seeds, {report.Types} types, {report.Findings} findings");
        }

        Console.WriteLine(report);
        return report.Findings == 0 ? 0 : 1;
    }
}
