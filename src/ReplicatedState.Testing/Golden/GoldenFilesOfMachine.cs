using System.Buffers;
using MessagePack;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Testing.Determinism;
using ReplicatedState.Testing.Golden;
using ReplicatedState.Testing.Replay;
using ReplicatedState.Timers;

namespace ReplicatedState.Testing;

/// <summary>Records what a machine writes, and compares every later build of it with that.</summary>
/// <remarks>
/// Set the environment variable REPLICATEDSTATE_WRITE_GOLDEN to 1 to write the files of the machine's current version. Don't change them
/// any more after that version was released: a build that can't read them can't read the users' data either.
/// </remarks>
/// <typeparam name="TMachine">The class with <see cref="ReplicatedStateMachineAttribute"/>.</typeparam>
public sealed class GoldenFiles<TMachine>
    where TMachine : class, IReplicatedStateMachine<TMachine>
{
    private const string Switch = "REPLICATEDSTATE_WRITE_GOLDEN";
    private readonly StateMachineDefinition _definition = StateMachineDefinition.Of<TMachine>();
    private readonly string _directory;

    internal GoldenFiles(string directory)
    {
        ArgumentException.ThrowIfNullOrEmpty(directory);
        _directory = directory;
    }

    /// <summary>Replaces the environment variable, which tests that run beside each other would share.</summary>
    internal bool? Writes { get; init; }

    /// <summary>
    /// Asserts that the commands among the calls are encoded, executed and answered as in the file of the current version, or writes that
    /// file. A new file also records how the files of older versions are migrated. The answers to queries aren't recorded.
    /// </summary>
    /// <param name="name">The file's name, without an extension.</param>
    /// <param name="calls">Makes the calls; they are executed at once, on one machine, and answered.</param>
    /// <typeparam name="TClient">The machine's generated client interface.</typeparam>
    /// <exception cref="GoldenFileException">The file is missing, or the build writes or does something else.</exception>
    public async Task KeepAsync<TClient>(string name, Func<TClient, Task> calls)
        where TClient : class
    {
        ArgumentNullException.ThrowIfNull(calls);
        string path = Path.Combine(_directory, $"v{_definition.Manifest.Version}", name + ".golden");
        bool writes = Writes ?? Environment.GetEnvironmentVariable(Switch) == "1";
        GoldenFile? kept = !writes && GoldenFile.Exists(path) ? GoldenFile.Read(path) : null;
        int level = kept?.Level ?? BehaviorLevels.Newest;
        var recording = new ProbeRecording(_definition, level) { IgnoresKeys = kept is { SkipsRepeatedKeys: false } };
        await calls((TClient)TMachine.CreateClient(new ProbeChannel(recording))).ConfigureAwait(false);
        GoldenFile written = Record(recording.Finish(), level);
        if (writes || kept?.TimersHash is not null)
            written = written with { TimersHash = HashOfTimers(written) };
        if (writes)
        {
            written = written with { SkipsRepeatedKeys = recording.HasKeys, Migrations = MigrateOlderFiles() };
            await GoldenFile.WriteAsync(path, written).ConfigureAwait(false);
        }

        if (!GoldenFile.Exists(path))
            throw new GoldenFileException($"There is no {path}; write it with {Switch}=1.");
        if (GoldenFile.Read(path).FirstDifference(written) is { } difference)
            throw new GoldenFileException(
                $"{path} is no longer what version {_definition.Manifest.Version} of '{_definition.Manifest.Name}' writes: {difference}. "
                + "Where that version was released, the change needs a version of its own.");
    }

    /// <summary>
    /// Asserts for every file that its commands are executed and answered as before, that its snapshot is read as the same state, and that
    /// both lead to the same state in the current version. Migrations must give what the files of later versions have recorded. Returns the
    /// paths of the files.
    /// </summary>
    /// <exception cref="GoldenFileException">There is no file, or this build can't read one as before.</exception>
    public IReadOnlyList<string> AssertUnderstood()
    {
        string[] paths = FilesUnder(_directory);
        if (paths.Length == 0)
            throw new GoldenFileException($"There are no golden files under {_directory}; write them with KeepAsync and {Switch}=1.");
        foreach (string path in paths)
        {
            if (Use(path, file => Misunderstanding(file) ?? ChangedMigration(file)) is { } misunderstanding)
                throw new GoldenFileException($"{path}: {misunderstanding}.");
        }

        return paths;
    }

    private static string[] FilesUnder(string directory) => Directory.Exists(directory)
        ? [.. Directory.GetFiles(directory, "*.golden", SearchOption.AllDirectories).Order(StringComparer.Ordinal)]
        : [];

    /// <summary>Runs the machine's code on a file, and names the file if that code throws.</summary>
    private static T Use<T>(string path, Func<GoldenFile, T> use)
    {
        GoldenFile file = GoldenFile.Read(path);
        using InvariantCultureScope culture = InvariantCultureScope.Enter();
        try
        {
            return use(file);
        }
        catch (Exception error) when (error is not GoldenFileException)
        {
            throw new GoldenFileException($"{path}: {error.Message}", error);
        }
    }

    private GoldenMigration[] MigrateOlderFiles() =>
    [
        .. Enumerable.Range(_definition.Manifest.OldestVersion, _definition.Manifest.Version - _definition.Manifest.OldestVersion)
            .SelectMany(version => FilesUnder(Path.Combine(_directory, $"v{version}")))
            .Select(path => new GoldenMigration(
                Path.GetRelativePath(_directory, path).Replace(Path.DirectorySeparatorChar, '/'),
                Use(path, older => HashAfterMigration(older, _definition.Manifest.Version)))),
    ];

    private string? ChangedMigration(GoldenFile file)
    {
        foreach ((string name, UInt128 hash) in file.Migrations)
        {
            // The file of a dropped version is deleted, and reported as long as it isn't.
            string path = Path.Combine(_directory, name);
            if (!GoldenFile.Exists(path) || GoldenFile.Read(path).Version < _definition.Manifest.OldestVersion)
                continue;
            if (Use(path, older => HashAfterMigration(older, file.Version)) != hash)
                return $"the migration of {name} to version {file.Version} gives another state, or other events or timers, than it did";
        }

        return null;
    }

    private UInt128 HashAfterMigration(GoldenFile file, int target)
    {
        MachineReplica replica = Execute(file.Commands, file.Version, file.Level, out _, out _);
        (ulong index, long nowMs) = file.Commands is [.., var last] ? (last.Index, last.NowMs) : (0, VirtualClock.StartWallMs);
        UInt128 effects = 0;
        for (int version = file.Version + 1; version <= target; version++)
        {
            replica.Migrate(version, ProbeRecording.StampOf(++index, nowMs, timer: null, version, file.Level));
            effects = (effects * 31) + replica.ComputeEffectsHash();
        }

        return replica.Machine.ComputeStateHash(target) ^ effects;
    }

    private GoldenFile Record(IReadOnlyList<ProbeCall> calls, int level)
    {
        using InvariantCultureScope culture = InvariantCultureScope.Enter();
        int version = _definition.Manifest.Version;
        GoldenCommand[] commands = [.. calls.Where(static call => !call.IsQuery).Select(GoldenCommand.Of)];
        IStateMachine machine = Execute(commands, version, level, out _, out UInt128 effects).Machine;
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(bytes);
        machine.WriteSnapshot(ref writer, version);
        writer.Flush();
        return new GoldenFile(version, level, commands, bytes.WrittenSpan.ToArray(), machine.ComputeStateHash(version))
        {
            EffectsHash = effects,
        };
    }

    private string? Misunderstanding(GoldenFile file)
    {
        if (file.Version > _definition.Manifest.Version)
            return $"it is of version {file.Version}, and this build has version {_definition.Manifest.Version}";
        if (file.Version < _definition.Manifest.OldestVersion)
            return $"it is of version {file.Version}, and this build's OldestVersion is {_definition.Manifest.OldestVersion}; delete it";
        if (file.Level > BehaviorLevels.Newest)
            return $"it is of behaviour level {file.Level}, and this release of ReplicatedState knows level {BehaviorLevels.Newest}";
        IStateMachine lived = Execute(file.Commands, file.Version, file.Level, out string? difference, out UInt128 effects).Machine;
        if (difference is not null)
            return difference;
        if (lived.ComputeStateHash(file.Version) != file.StateHash)
            return "its commands lead to another state than they did";
        if (file.EffectsHash is { } kept && kept != effects)
            return "its commands emit other events or set other timers than they did";
        if (file.TimersHash is { } fired && fired != HashOfTimers(file))
            return "the timers that its commands leave have other effects than they had";
        IStateMachine restored = _definition.Create();
        var reader = new MessagePackReader(file.Snapshot);
        restored.ReadSnapshot(ref reader, file.Version);
        if (restored.ComputeStateHash(file.Version) != file.StateHash)
            return "its snapshot is read as another state than was written";
        return Migrated(lived, file) == Migrated(restored, file)
            ? null
            : "its commands and its snapshot lead to different states of the present version";
    }

    /// <summary>Fires the timers that the commands leave; null if there are none. Snapshot and migrations keep them unfired.</summary>
    private UInt128? HashOfTimers(GoldenFile file)
    {
        using InvariantCultureScope culture = InvariantCultureScope.Enter();
        (int version, int level, IReadOnlyList<GoldenCommand> commands, _, _) = file;
        MachineReplica replica = Execute(commands, version, level, out _, out _);
        if (replica.Timers.NextDueMs == long.MaxValue)
            return null;
        (ulong index, long nowMs) = (commands[^1].Index, commands[^1].NowMs);
        UInt128 effects = 0;
        for (int fired = 0; ProbeRecording.FiresAnother(fired, replica.Timers); fired++)
        {
            nowMs = Math.Max(nowMs, replica.Timers.NextDueMs);
            ScheduledCall due = replica.Timers.NextDue(nowMs, replica.Timers.LastId)!;
            replica.Apply(due.Command.ToArray(), ProbeRecording.StampOf(++index, nowMs, new TimerId(due.Id), version, level));
            effects = (effects * 31) + replica.ComputeEffectsHash();
        }

        return replica.Machine.ComputeStateHash(version) ^ effects;
    }

    private UInt128 Migrated(IStateMachine machine, GoldenFile from)
    {
        var context = new CommandContext { Effects = new CommandEffects(_definition, machine) };
        for (int version = from.Version + 1; version <= _definition.Manifest.Version; version++)
        {
            context.Begin(ProbeRecording.StampOf(index: 0, nowMs: 0, timer: null, version, from.Level));
            machine = context.Effects.Machine = StateMigration.Run(_definition, machine, version, context);
        }

        return machine.ComputeStateHash(_definition.Manifest.Version);
    }

    private MachineReplica Execute(
        IReadOnlyList<GoldenCommand> commands, int version, int level, out string? difference, out UInt128 effects)
    {
        difference = null;
        effects = 0;
        var replica = new MachineReplica(_definition);
        foreach (GoldenCommand command in commands)
        {
            string reply = GoldenCommand.Describe(replica.Apply(command.Payload, command.StampAt(version, level)));
            effects = (effects * 31) + replica.ComputeEffectsHash();
            if (reply != command.Reply)
                difference ??= $"its command {command.Index} is answered with '{reply}', and was with '{command.Reply}'";
        }

        return replica;
    }
}
