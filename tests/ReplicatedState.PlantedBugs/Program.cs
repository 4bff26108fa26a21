using System.Diagnostics;

namespace ReplicatedState.Simulation;

/// <summary>
/// Looks for planted bugs. The program of ReplicatedState.Simulation starts it with its own arguments, because only this program's copy of
/// the product contains the bugs.
/// </summary>
internal static class Program
{
    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(10);

    private static int Main(string[] args)
    {
        if (TestRunner.IsCalled(args))
            return TestRunner.Run(args);
        CommandLine command = CommandLine.Parse(args);
        if (command.AllMutants)
            return BugTable.Print(command);
        PlantedBug bug = command.Bug ?? throw new ArgumentException("This program looks for planted bugs: --mutant NAME or --mutants.");
        return command.Exhaustive ? Planted.With(bug.Name, () => ExhaustiveRun.Print(command)) : Hunt(bug, command);
    }

    /// <summary>Looks for a planted bug. Returns 0 if it was found, else 1.</summary>
    private static int Hunt(PlantedBug bug, CommandLine command)
    {
        var watch = Stopwatch.StartNew();
        TimeSpan nextProgress = ProgressEvery;
        BugHunt hunt = BugHunt.Run(bug, command.From, command.Seeds, command.Threads, done =>
        {
            if (watch.Elapsed < nextProgress)
                return;
            nextProgress = watch.Elapsed + ProgressEvery;
            Console.WriteLine($"… {done} of {command.Seeds} seeds, {bug.Name} not caught yet");
        });
        if (hunt.Caught is { } caught)
        {
            Console.WriteLine($"caught {bug.Name} in seed {caught.Seed}, the {Ordinal(hunt.Seeds)}, by {hunt.Invariant}");
            Console.WriteLine($"  {caught.Violation}");
            Console.WriteLine(
                "  replay: dotnet run -c Release --project tests/ReplicatedState.Simulation -- --seeds 1 --from "
                + $"{caught.Seed} --mutant {bug.Name}");
        }
        else
        {
            Console.WriteLine($"{bug.Name} was not caught in {hunt.Seeds} seeds");
        }

        Console.WriteLine($"seeds: {hunt.Seeds} violations: {(hunt.Caught is null ? 0 : 1)}");
        return hunt.Caught is null ? 1 : 0;
    }

    private static string Ordinal(int number) => (number % 100, number % 10) switch
    {
        (11 or 12 or 13, _) => $"{number}th",
        (_, 1) => $"{number}st",
        (_, 2) => $"{number}nd",
        (_, 3) => $"{number}rd",
        _ => $"{number}th",
    };
}
