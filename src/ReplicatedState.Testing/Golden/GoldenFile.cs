using System.Globalization;
using System.Text;

namespace ReplicatedState.Testing.Golden;

/// <summary>
/// The content of one file: commands with their answers, and the state after them as a snapshot and as a hash. A file without a behaviour
/// level has the oldest one.
/// </summary>
internal sealed record GoldenFile(int Version, int Level, IReadOnlyList<GoldenCommand> Commands, byte[] Snapshot, UInt128 StateHash)
{
    private const string KeysLine = "keys once";
    private const string Timers = "timers";

    /// <summary>The hash of the events and timers after each command; null in a file of a release that didn't write it.</summary>
    public UInt128? EffectsHash { get; init; }

    /// <summary>The hash of what the timers do that are set at the end; null without any, and in a file of an earlier release.</summary>
    public UInt128? TimersHash { get; init; }

    /// <summary>Whether its calls have idempotency keys that were honoured. Earlier releases recorded each repetition.</summary>
    public bool SkipsRepeatedKeys { get; init; }

    /// <summary>The files of older versions that existed when this one was written, and what their migration to its version gave.</summary>
    public IReadOnlyList<GoldenMigration> Migrations { get; init; } = [];

#pragma warning disable RS0030 // Text beside somebody's tests, under version control: nothing that has to outlive a power cut.
    public static bool Exists(string path) => File.Exists(path);

    public static Task WriteAsync(string path, GoldenFile file)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        return File.WriteAllTextAsync(path, file.ToText());
    }

    private static string[] ReadLines(string path) => File.ReadAllLines(path);
#pragma warning restore RS0030

    /// <exception cref="GoldenFileException">The text is no golden file.</exception>
    public static GoldenFile Read(string path)
    {
        try
        {
            return Parse(ReadLines(path));
        }
        catch (Exception error) when (error is FormatException or IndexOutOfRangeException or OverflowException)
        {
            throw new GoldenFileException($"{path} is no golden file: {error.Message}", error);
        }
    }

    /// <summary>The text of the file. Each line has a keyword and its values, with bytes in hexadecimal.</summary>
    public string ToText()
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"version {Version}\n");
        if (Level > BehaviorLevels.Oldest)
            text.Append(CultureInfo.InvariantCulture, $"level {Level}\n");
        foreach (GoldenCommand command in Commands)
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"command {command.Index} {command.NowMs} {command.Timer} {Convert.ToHexString(command.Payload)}\n");
            text.Append(CultureInfo.InvariantCulture, $"reply {command.Reply}\n");
        }

        text.Append(CultureInfo.InvariantCulture, $"snapshot {Convert.ToHexString(Snapshot)}\n");
        text.Append(CultureInfo.InvariantCulture, $"state {StateHash:X32}\n");
        if (EffectsHash is { } effects)
            text.Append(CultureInfo.InvariantCulture, $"effects {effects:X32}\n");
        if (TimersHash is { } timers)
            text.Append(CultureInfo.InvariantCulture, $"{Timers} {timers:X32}\n");
        if (SkipsRepeatedKeys)
            text.Append(KeysLine).Append('\n');
        foreach (GoldenMigration migration in Migrations)
            text.Append(CultureInfo.InvariantCulture, $"migrated {migration.Hash:X32} {migration.File}\n");
        return text.ToString();
    }

    /// <summary>
    /// The first difference to another recording of the same calls. Snapshots aren't compared, because unordered collections have no order
    /// in them.
    /// </summary>
    public string? FirstDifference(GoldenFile other)
    {
        for (int i = 0; i < Math.Max(Commands.Count, other.Commands.Count); i++)
        {
            if (i >= Commands.Count || i >= other.Commands.Count)
                return $"it has {Commands.Count} commands, and now there are {other.Commands.Count}";
            (GoldenCommand kept, GoldenCommand now) = (Commands[i], other.Commands[i]);
            if (!kept.Payload.AsSpan().SequenceEqual(now.Payload))
                return $"its command {kept.Index} is {Convert.ToHexString(kept.Payload)}, "
                    + $"and now command {now.Index} is {Convert.ToHexString(now.Payload)}";
            if (kept.Index != now.Index)
                return $"its command {kept.Index} is now call {now.Index}. If the test has gained or lost a query before it, undo that: "
                    + "queries count for the times and random values of commands";
            if (kept.Reply != now.Reply)
                return $"its command {kept.Index} was answered with '{kept.Reply}', and now is with '{now.Reply}'";
        }

        if (StateHash != other.StateHash)
            return "the commands lead to another state";
        if (EffectsHash is not null && EffectsHash != other.EffectsHash)
            return "the commands emit other events or set other timers";
        return TimersHash is null || TimersHash == other.TimersHash ? null : "the timers that the commands leave have other effects";
    }

    private static GoldenFile Parse(string[] lines)
    {
        int version = int.Parse(After("version", lines[0]), CultureInfo.InvariantCulture);
        bool hasLevel = lines[1].StartsWith("level ", StringComparison.Ordinal);
        int level = hasLevel ? int.Parse(After("level", lines[1]), CultureInfo.InvariantCulture) : BehaviorLevels.Oldest;
        var commands = new List<GoldenCommand>();
        int at = hasLevel ? 2 : 1;
        for (; lines[at].StartsWith("command ", StringComparison.Ordinal); at += 2)
        {
            string[] words = After("command", lines[at]).Split(' ');
            commands.Add(new GoldenCommand(
                ulong.Parse(words[0], CultureInfo.InvariantCulture),
                long.Parse(words[1], CultureInfo.InvariantCulture),
                ulong.Parse(words[2], CultureInfo.InvariantCulture),
                Convert.FromHexString(words[3]),
                After("reply", lines[at + 1])));
        }

        byte[] snapshot = Convert.FromHexString(After("snapshot", lines[at]));
        string[] rest = [.. lines.Skip(at + 3).Select(static line => line.Trim())];
        string? timers = Array.Find(rest, static line => line.StartsWith(Timers, StringComparison.Ordinal));
        return new GoldenFile(version, level, commands, snapshot, HashAfter("state", lines[at + 1]))
        {
            EffectsHash = string.IsNullOrWhiteSpace(lines.ElementAtOrDefault(at + 2)) ? null : HashAfter("effects", lines[at + 2]),
            TimersHash = timers is null ? null : HashAfter(Timers, timers),
            SkipsRepeatedKeys = rest.Contains(KeysLine),
            Migrations = [.. rest.Except(["", KeysLine, timers ?? ""]).Select(ParseMigration)],
        };
    }

    private static GoldenMigration ParseMigration(string line)
    {
        string[] words = After("migrated", line).Split(' ', 2);
        return new GoldenMigration(words[1], UInt128.Parse(words[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture));
    }

    private static UInt128 HashAfter(string keyword, string line) =>
        UInt128.Parse(After(keyword, line), NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private static string After(string keyword, string line) =>
        line.StartsWith(keyword + ' ', StringComparison.Ordinal)
            ? line[(keyword.Length + 1)..]
            : throw new FormatException($"'{keyword}' is expected, and the line is '{line}'");
}
