using MessagePack;
using ReplicatedState.Generators.Tests.Matrix;

namespace ReplicatedState.Generators.Tests.Releases;

/// <summary>Gives the same commands to the machines of two releases, and compares replies, hashes, snapshots and restores.</summary>
internal static class Differences
{
    private const int ValuesPerType = 4;
    private const byte Nil = 0xC0;

    /// <summary>The first difference of each kind.</summary>
    /// <param name="subject">The subject.</param>
    /// <param name="first">Its machine of the first release.</param>
    /// <param name="current">That of this build.</param>
    /// <param name="mutations">How many randomly changed encodings of each value are sent too.</param>
    public static IEnumerable<string> Of(Subject subject, IDrivenMachine first, IDrivenMachine current, int mutations) =>
        Commands(first, mutations)
            .SelectMany(sent => After(sent.Bytes, sent.IsChanged, subject, first, current)
                .Select(found => (found.Kind, Text: $"{found.Kind} of {Convert.ToHexString(sent.Bytes)}: {found.Detail}")))
            .DistinctBy(static found => found.Kind)
            .Select(static found => found.Text);

    private static IEnumerable<(string Kind, string Detail)> After(
        byte[] command, bool isChanged, Subject subject, IDrivenMachine first, IDrivenMachine current)
    {
        (bool wasAdmitted, bool isAdmitted) = (first.Admits(command), current.Admits(command));
        if (wasAdmitted && !isAdmitted && !isChanged)
            yield return ("the admission", "it is refused");
        if (!wasAdmitted && !isAdmitted)
            yield break;
        (Execution before, Execution now) = (first.Execute(command), current.Execute(command));
        if (before.ToString() != now.ToString())
        {
            yield return ("the outcome", $"{before} became {now}");
            yield break;
        }

        // A replica whose migration fails halts, so it doesn't continue with another state.
        if (first.ExecuteAroundMigration(command) is { } migrated
            && current.ExecuteAroundMigration(command) is var migratedNow
            && migrated.ToString() != migratedNow?.ToString())
            yield return ("a migration", $"{migrated} became {migratedNow?.ToString() ?? "a halt"}");
        if (before.Snapshot is not { } snapshot)
            yield break;

        // This build refuses to write some values that a restore would change.
        if (now.Snapshot is not null && !snapshot.SequenceEqual(now.Snapshot) && !subject.ChangesComparer)
            yield return ("the snapshot", $"{Convert.ToHexString(snapshot)} became {Convert.ToHexString(now.Snapshot)}");

        // A restore may be more exact than in the first release.
        (string restored, string restoredNow) = (first.Restore(snapshot), current.Restore(snapshot));
        if (restoredNow != restored && restoredNow != before.Hash)
            yield return ("a restore", $"{before.Hash} was restored as {restored}, which became {restoredNow}");
    }

    /// <summary>Commands that make values, and commands that carry them: unchanged, with nil in each place, and changed.</summary>
    private static IEnumerable<(byte[] Bytes, bool IsChanged)> Commands(IDrivenMachine first, int mutations)
    {
        var random = new Random(1);
        for (sbyte seed = 0; seed < ValuesPerType; seed++)
        {
            yield return (Subject.MakeFrom(seed), false);
            byte[] value = first.Execute(Subject.MakeFrom(seed)).Reply;
            yield return (Subject.Put(value), false);
            for (int at = 0; at < value.Length; at++)
            {
                if (EndOfValue(value, at) is { } end)
                    yield return (Subject.Put([.. value[..at], Nil, .. value[end..]]), true);
            }

            for (int i = 0; i < mutations; i++)
                yield return (Subject.Put(Mutations.Of(value, random)), true);
        }
    }

    private static int? EndOfValue(byte[] bytes, int start)
    {
        var reader = new MessagePackReader(bytes.AsMemory(start));
        try
        {
            reader.Skip();
            return start + (int)reader.Consumed;
        }
        catch (Exception error) when (error is EndOfStreamException or MessagePackSerializationException or OverflowException)
        {
            return null;
        }
    }
}
