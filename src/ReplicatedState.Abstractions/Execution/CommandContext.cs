using System.Buffers;
using ReplicatedState.Serialization;

namespace ReplicatedState;

/// <summary>What a command can read and do besides its arguments and the state. All values are equal on every replica.</summary>
/// <remarks>Not safe for concurrent use, and valid only during the call: the runtime reuses the object for the next command.</remarks>
public sealed class CommandContext
{
    /// <summary>The ordinal of a batch's first command; the other commands count up from it. Ordinals of timers never reach it.</summary>
    internal const int BatchOrdinal = 1 << 30;

    private static readonly TimeSpan AfterMax = TimeSpan.FromDays(36_525);
    private readonly DeterministicRandom _random = new();
    private bool _seeded;
    private int _ordinal;
    private UInt128 _seed;

    /// <summary>The log time. The leader stamps it from the median of the voters' clocks; it never goes back.</summary>
    public DateTimeOffset Now { get; private set; }

    /// <summary>The log index of the command's entry.</summary>
    public ulong Index { get; private set; }

    /// <summary>The term of the command's entry.</summary>
    public ulong Term { get; private set; }

    /// <summary>The machine version in effect at this index.</summary>
    public int MachineVersion { get; private set; }

    /// <summary>
    /// The behaviour level at which the library executes the entry: 1 is the behaviour of the first release.
    /// <c>IClusterAdmin.ActivateBehaviorLevelAsync</c> raises it. For generated code; machines don't need it.
    /// </summary>
    public int BehaviorLevel { get; private set; } = BehaviorLevels.Newest;

    /// <summary>
    /// The sender of the command, as authenticated by the node that accepted it; "anonymous" without authentication. For a command that a
    /// timer runs, the sender of the command that set the timer.
    /// </summary>
    public string Caller { get; private set; } = "anonymous";

    /// <summary>
    /// The timer that runs the command; null if a client sent it. A command that only timers may run should reject calls where this is
    /// null.
    /// </summary>
    public TimerId? Timer { get; private set; }

    /// <summary>
    /// A source of random numbers that are equal on every replica. Don't use them for secrets: they can be predicted from the group's
    /// state.
    /// </summary>
    public Random Random
    {
        get
        {
            SeedOnce();
            return _random;
        }
    }

    /// <summary>Creates a version 4 GUID that is equal on every replica and different for every call.</summary>
    public Guid NewGuid()
    {
        SeedOnce();
        Span<byte> bytes = stackalloc byte[16];
        _random.NextBytes(bytes);
        bytes[6] = (byte)((bytes[6] & 0x0F) | 0x40);
        bytes[8] = (byte)((bytes[8] & 0x3F) | 0x80);
        return new Guid(bytes, bigEndian: true);
    }

    /// <summary>
    /// Schedules a command to be executed once, later in log time. The timer survives leader changes and crashes. The command runs before
    /// the first log entry whose time is at least <see cref="Now"/> + <paramref name="after"/>; if no such entry arrives, the leader
    /// appends one. It never runs early. It runs late by up to a heartbeat interval and a commit, and by more while the group has no
    /// leader.
    /// </summary>
    /// <param name="after">
    /// The delay from <see cref="Now"/>, rounded up to whole milliseconds; 0 to 100 years. With zero, the command runs before the next
    /// entry.
    /// </param>
    /// <param name="command">
    /// A command from the generated class <c>{Machine}Commands</c>. Its result is dropped; an exception that it throws is written to the
    /// node's log, up to 100 a minute for all commands of the machine.
    /// </param>
    /// <returns>The timer's id, for <see cref="Cancel"/>.</returns>
    /// <remarks>
    /// Timers fire in the order of their due time, and at equal due times in the order in which they were set. If the command that sets a
    /// timer throws, the timer is not set. At most 256 timers fire before one entry, so commands can overtake a larger backlog.
    /// </remarks>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="after"/> is negative or longer than 100 years.</exception>
    /// <exception cref="ArgumentException">
    /// <paramref name="command"/> is the default value, belongs to another machine, or, from behaviour level 4 on, has an argument that a
    /// client couldn't send.
    /// </exception>
    /// <exception cref="CommandRejectedException">
    /// The machine already has 65 536 timers, or 16 MiB of commands in them (<c>too_many_timers</c>).
    /// </exception>
    /// <exception cref="InvalidOperationException">
    /// A later machine version than the one in effect introduces the command, or no command is running.
    /// </exception>
    public TimerId Schedule(TimeSpan after, MachineCommand command)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(after, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(after, AfterMax);
        if (command.Bytes.IsEmpty)
            throw new ArgumentException(
                "There is no command to schedule; the generated class of the machine's commands makes one.", nameof(command));
        CommandEffects effects = RunningEffects;
        if (command.Machine != effects.MachineName)
            throw new ArgumentException(
                $"The command '{command.Name}' is one of the machine '{command.Machine}', and this is '{effects.MachineName}'.",
                nameof(command));
        if (command.Since > MachineVersion)
            throw new InvalidOperationException(
                $"The command '{command.Name}' came with machine version {command.Since}, and version {MachineVersion} is in effect.");
        if (BehaviorLevel >= BehaviorLevels.CheckedTimers && effects.Definition is { } definition)
            RequireDecodable(command, definition);
        long afterMs = (after.Ticks + TimeSpan.TicksPerMillisecond - 1) / TimeSpan.TicksPerMillisecond;
        return effects.Timers.Set(Now.ToUnixTimeMilliseconds() + afterMs, Caller, command.Bytes, BehaviorLevel);
    }

    /// <summary>
    /// Emits an event. The generated client's <c>Watch{Event}Async</c> returns it to every watcher once, in log order. If the command
    /// throws, none of its events is emitted.
    /// </summary>
    /// <param name="value">The event, of a type that the machine declares with <see cref="EmitsAttribute{TEvent}"/>.</param>
    /// <remarks>
    /// Events are replicated state: they survive crashes, and every replica returns the same ones. A machine keeps its last 65 536 events,
    /// or the last 16 MiB. An event that a later machine version than the one in effect introduces is not emitted.
    /// </remarks>
    /// <exception cref="ArgumentNullException"><paramref name="value"/> is null.</exception>
    /// <exception cref="CommandRejectedException">
    /// The command has emitted more than 4 096 events, or more than 1 MiB (<c>too_many_events</c>).
    /// </exception>
    /// <exception cref="InvalidOperationException">The machine declares no event of the type, or no command is running.</exception>
    public void Emit<TEvent>(TEvent value)
        where TEvent : notnull
    {
        ArgumentNullException.ThrowIfNull(value);
        CommandEffects effects = RunningEffects;
        effects.Events.Emit(effects.Machine, MachineVersion, value);
    }

    /// <summary>Cancels a timer. If the command that cancels it throws, the timer stays set.</summary>
    /// <returns>False if the timer has fired, was already cancelled, or never existed.</returns>
    /// <exception cref="InvalidOperationException">No command is running.</exception>
    public bool Cancel(TimerId timer) => RunningEffects.Timers.Cancel(timer);

    /// <summary>Receives the timers and events of the commands that run with this context.</summary>
    internal CommandEffects? Effects { get; set; }

    private CommandEffects RunningEffects =>
        Effects
        ?? throw new InvalidOperationException("Timers are set and cancelled, and events emitted, by commands that a runtime executes.");

    /// <summary>A timer whose command can't be decoded would halt every replica when it fires.</summary>
    private void RequireDecodable(MachineCommand command, StateMachineDefinition definition)
    {
        try
        {
            definition.ValidateCommand(new ReadOnlySequence<byte>(command.Bytes), LevelOrigins.ForExecution(BehaviorLevel));
        }
        catch (Exception error) when (error is InvalidCommandException or UnknownCommandException)
        {
            throw new ArgumentException($"The command '{command.Name}' can't be scheduled: {error.Message}", nameof(command), error);
        }
    }

    /// <summary>
    /// Prepares the context for one command. <paramref name="ordinal"/> distinguishes the commands of one log entry: 0 is the entry's own
    /// command, timers that fire before it count from 1, and the commands of a batch from <see cref="BatchOrdinal"/>.
    /// </summary>
    internal void Begin(
        UInt128 groupSecret,
        ulong index,
        ulong term,
        int ordinal,
        long logTimeMs,
        int machineVersion,
        string caller,
        TimerId? timer = null,
        int behaviorLevel = BehaviorLevels.Newest)
    {
        Now = DateTimeOffset.FromUnixTimeMilliseconds(logTimeMs);
        Index = index;
        Term = term;
        MachineVersion = machineVersion;
        BehaviorLevel = behaviorLevel;
        Caller = caller;
        Timer = timer;
        _ordinal = ordinal;
        _seed = groupSecret ^ new UInt128(index, (ulong)ordinal);
        _seeded = false;
    }

    /// <summary>For the runtime of b74f02a: its package may be installed beside a newer version of this assembly.</summary>
    [Obsolete("Name the behaviour level.", error: true)]
    internal void Begin(
        UInt128 groupSecret, ulong index, ulong term, int ordinal, long logTimeMs, int machineVersion, string caller, TimerId? timer) =>
        Begin(groupSecret, index, term, ordinal, logTimeMs, machineVersion, caller, timer, BehaviorLevels.Oldest);

    /// <summary>Whether this is a trial run, whose effects are discarded.</summary>
    internal bool IsTrial { get; set; }

    /// <summary>All values that the context gives to the command, so that the same command can be executed again.</summary>
    internal CommandStamp Stamp => new(_seed, Index, Term, Now, MachineVersion, Caller, _ordinal, Timer, BehaviorLevel);

    /// <summary>Prepares the context for executing a command again with the values of an earlier execution.</summary>
    internal void Begin(in CommandStamp stamp)
    {
        (_seed, Index, Term, Now, MachineVersion, Caller, _ordinal, Timer, BehaviorLevel) = stamp;
        _seeded = false;
    }

    private void SeedOnce()
    {
        if (_seeded)
            return;
        _random.Reseed(_seed, BehaviorLevel);
        _seeded = true;
    }
}
