using MessagePack;
using ReplicatedState.Generators.Tests.Matrix;

namespace ReplicatedState.Generators.Tests.Releases;

/// <summary>Gives the same commands to the machines of two releases, and compares replies, hashes, snapshots and restores.</summary>
internal static class Differences
{
    private const int ValuesPerType = 4;
    private const byte Nil = 0xC0;

    /// <summary>The first difference of each kind.</summary>
    /// <param name="first">The machine of the first release.</param>
    /// <param name="current">That of this build.</param>
    /// <param name="mutations">How many randomly changed encodings of each value are sent too.</param>
    public static IEnumerable<string> Of(IDrivenMachine first, IDrivenMachine current, int mutations) => Commands(first, mutations)
        .Where(command => first.Admits(command) || current.Admits(command))
        .SelectMany(command => After(command, first, current).Select(found => (found.Kind, found.Detail, Command: command)))
        .DistinctBy(static found => found.Kind)
        .Select(static found => $"{found.Kind} after {Convert.ToHexString(found.Command)}: {found.Detail}");

    private static IEnumerable<(string Kind, string Detail)> After(byte[] command, IDrivenMachine first, IDrivenMachine current)
    {
        (Execution before, Execution now) = (first.Execute(command), current.Execute(command));
        if (before.ToString() != now.ToString())
        {
            yield return ("the outcome", $"{before} became {now}");
            yield break;
        }

        if (before.Snapshot is not { } snapshot)
            yield break;

        // This build refuses to write some values that a restore would change.
        if (now.Snapshot is not null && !snapshot.SequenceEqual(now.Snapshot))
            yield return ("the snapshot", $"{Convert.ToHexString(snapshot)} became {Convert.ToHexString(now.Snapshot)}");
        string restored = first.Restore(snapshot, forMigration: false);

        // A replica that can't restore halts, so it doesn't continue with another state.
        if (current.Restore(snapshot, forMigration: true) is var migrated
            && migrated != restored
            && restored != nameof(InvalidSnapshotException))
            yield return ("a migration", $"{restored} became {migrated}");

        // A restore may be more exact than in the first release.
        if (current.Restore(snapshot, forMigration: false) is var hash && hash != restored && hash != before.Hash)
            yield return ("a restore", $"{before.Hash} was restored as {restored}, which became {hash}");
    }

    /// <summary>Commands that make values, and commands that carry them: unchanged, with nil in each place, and changed.</summary>
    private static IEnumerable<byte[]> Commands(IDrivenMachine first, int mutations)
    {
        var random = new Random(1);
        for (sbyte seed = 0; seed < ValuesPerType; seed++)
        {
            yield return Subject.MakeFrom(seed);
            byte[] value = first.Execute(Subject.MakeFrom(seed)).Reply;
            yield return Subject.Put(value);
            for (int at = 0; at < value.Length; at++)
            {
                if (EndOfValue(value, at) is { } end)
                    yield return Subject.Put([.. value[..at], Nil, .. value[end..]]);
            }

            for (int i = 0; i < mutations; i++)
                yield return Subject.Put(Mutations.Of(value, random));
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
