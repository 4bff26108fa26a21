using System.Globalization;
using ReplicatedState.Testing.Replay;

namespace ReplicatedState.Testing.Determinism;

/// <summary>One condition under which the calls are executed again.</summary>
/// <param name="Name">Its description.</param>
/// <param name="Hint">The usual reasons for a difference.</param>
internal sealed record ProbeVariant(string Name, string Hint)
{
    /// <summary>The number of commands after which the machine is restored from its own snapshot; 0 for never.</summary>
    public int SnapshotEvery { get; private init; }

    /// <summary>Whether to use a foreign culture.</summary>
    public bool IsForeign { get; private init; }

    /// <summary>The environment of a separate process; null to stay in this process.</summary>
    public ProbeEnvironment? Process { get; private init; }

    public static IEnumerable<ProbeVariant> InProcess(int snapshotEvery) =>
    [
        new(
            "on a second machine",
            "the clock, random numbers, GUIDs, thread numbers, or static fields; take time and randomness from the CommandContext, "
            + "and keep state in [State] members"),
        new(
            string.Create(CultureInfo.InvariantCulture, $"on a machine that is restored from its snapshot every {snapshotEvery} commands"),
            "state outside of [State] members; the order of a Dictionary or HashSet, which is another one after a restore; "
            + "one object in two places of the state; an element that was changed within its set; a comparer that a command changed; "
            + "a concrete collection behind an interface; a constructor or setter that does more than assign, and has to run again; "
            + "a value that a constructor refuses; private state of a type of another project. "
            + "docs/testing.md says what to do about each") { SnapshotEvery = snapshotEvery },
        new("under another culture", "formatting, parsing, casing or comparison by the current culture; "
            + "pass CultureInfo.InvariantCulture or StringComparison.Ordinal") { IsForeign = true },
    ];

    public static IEnumerable<ProbeVariant> InProcesses =>
    [
        new(
            "in another process",
            "hash codes of strings or HashCode.Combine, which each process seeds anew, or the process, the environment or the machine")
        {
            Process = ProbeEnvironment.Same
        },
        new(
            "in a process with another time zone and the other globalization mode",
            "the local time zone, or comparison, casing or names by a culture's data, the invariant one's included; "
            + "use UTC and StringComparison.Ordinal") { Process = ProbeEnvironment.Other },
    ];

    /// <summary>The first difference, as a sentence; null if there is none.</summary>
    /// <param name="definition">The machine.</param>
    /// <param name="calls">The calls, with their outcomes of the first time.</param>
    /// <param name="outcomes">The outcomes of this time, up to a failed restore.</param>
    /// <param name="restoreFailure">Why the restore failed; null if none did.</param>
    public string? FirstDifference(StateMachineDefinition definition, ProbeCall[] calls, ProbeOutcome[] outcomes, string? restoreFailure)
    {
        for (int i = 0; i < outcomes.Length; i++)
        {
            ProbeOutcome right = calls[i].Outcome;
            bool answersDiffer = !right.Reply.Equals(outcomes[i].Reply);
            if (!answersDiffer && right.StateHash == outcomes[i].StateHash)
                continue;
            string what = answersDiffer
                ? $"answered {outcomes[i].Reply}, and {right.Reply} the first time"
                : "left another state than the first time, or other events or timers";
            return string.Create(
                CultureInfo.InvariantCulture,
                $"Executed again {Name}, call {i + 1}, {CallText.OfCall(definition, calls[i].Payload)}, {what}. Usual reasons: {Hint}.");
        }

        int last = outcomes.Length - 1;
        return restoreFailure is null
            ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"Executed again {Name}, after call {last + 1}, {CallText.OfCall(definition, calls[last].Payload)}, {restoreFailure}. "
                + $"Usual reasons: {Hint}.");
    }
}

/// <summary>The environment of a process that executes calls again.</summary>
internal enum ProbeEnvironment
{
    /// <summary>The environment of this process.</summary>
    Same,

    /// <summary>Another time zone, the other globalization mode.</summary>
    Other,
}
