using System.Globalization;

#pragma warning disable CA1305, CA1310, CA5394, CA1308, CA2211, RS0030 // each machine here has a bug on purpose

namespace ReplicatedState.Testing.Tests.Machines;

/// <summary>Returns a number formatted with the current culture.</summary>
[ReplicatedStateMachine("culture")]
public sealed partial class CultureHazard
{
    [State] private double _sum;

    [Command]
    public string Do(string name, int number) => (_sum += number / 4.0).ToString();
}

/// <summary>Stores the order of a dictionary.</summary>
[ReplicatedStateMachine("dictionary")]
public sealed partial class DictionaryHazard
{
    [State] private readonly Dictionary<string, int> _numbers = new(StringComparer.Ordinal);

    [Command]
    public string Do(string name, int number)
    {
        if (!_numbers.Remove(name))
            _numbers.Add(name, number);
        return string.Join(' ', _numbers.Keys);
    }
}

/// <summary>Stores the order of a set.</summary>
[ReplicatedStateMachine("set")]
public sealed partial class SetHazard
{
    [State] private readonly HashSet<string> _names = new(StringComparer.Ordinal);

    [Command]
    public string Do(string name, int number)
    {
        if (!_names.Remove(name))
            _names.Add(name);
        return string.Join(' ', _names);
    }
}

/// <summary>Returns the hash code of a text.</summary>
[ReplicatedStateMachine("hash")]
public sealed partial class HashHazard
{
    [State] private int _hash;

    [Command]
    public void Do(string name, int number) => _hash ^= name.GetHashCode(StringComparison.Ordinal);
}

/// <summary>Emits the hash code of a text.</summary>
[ReplicatedStateMachine("event")]
[Emits<int>(Name = "Hashed")]
public sealed partial class EventHazard
{
    [State] private int _count;

    [Command]
    public void Do(string name, int number, CommandContext context) => context.Emit(name.GetHashCode(StringComparison.Ordinal) + _count++);
}

/// <summary>Depends on a combined hash code.</summary>
[ReplicatedStateMachine("combined")]
public sealed partial class CombinedHashHazard
{
    [State] private long _sum;

    [Command]
    public long Do(string name, int number) => _sum += HashCode.Combine(number, 7);
}

/// <summary>Reads the clock.</summary>
[ReplicatedStateMachine("clock")]
public sealed partial class ClockHazard
{
    [State] private DateTime _last;

    [Command]
    public void Do(string name, int number) => _last = DateTime.UtcNow;
}

/// <summary>Creates a GUID.</summary>
[ReplicatedStateMachine("guid")]
public sealed partial class GuidHazard
{
    [State] private Guid _last;

    [Command]
    public Guid Do(string name, int number) => _last = Guid.NewGuid();
}

/// <summary>Draws a random number.</summary>
[ReplicatedStateMachine("random")]
public sealed partial class RandomHazard
{
    [State] private long _sum;

    [Command]
    public long Do(string name, int number) => _sum += Random.Shared.Next();
}

/// <summary>Counts in a static field.</summary>
[ReplicatedStateMachine("static")]
public sealed partial class StaticHazard
{
    [State] private int _last;

    private static int s_count;

    [Command]
    public int Do(string name, int number) => _last = ++s_count;
}

/// <summary>Keeps state that the snapshot lacks.</summary>
[ReplicatedStateMachine("forgotten")]
public sealed partial class ForgottenHazard
{
    [State] private int _last;

    [Transient] private int _count;

    [Command]
    public int Do(string name, int number) => _last = ++_count;
}

/// <summary>Converts a time to the local time zone.</summary>
[ReplicatedStateMachine("zone")]
public sealed partial class TimeZoneHazard
{
    [State] private DateTime _last;

    [Command]
    public void Do(string name, int number, CommandContext context) =>
        _last = DateTime.SpecifyKind(context.Now.LocalDateTime, DateTimeKind.Unspecified);
}

/// <summary>Sorts by a culture. The invariant culture sorts differently in globalization-invariant mode.</summary>
[ReplicatedStateMachine("sorting")]
public sealed partial class SortingHazard
{
    [State] private int _smaller;

    [Command]
    public void Do(string name, int number) =>
        _smaller += string.Compare(name, "B", CultureInfo.InvariantCulture, CompareOptions.None) < 0 ? 1 : 0;
}

/// <summary>Returns the process id.</summary>
[ReplicatedStateMachine("process")]
public sealed partial class ProcessHazard
{
    [State] private int _sum;

    [Command]
    public int Do(string name, int number) => _sum += Environment.ProcessId;
}

/// <summary>Sets a later timer in each machine of a process, and in another process none.</summary>
[ReplicatedStateMachine("jitter")]
public sealed partial class JitterHazard
{
    private static int s_delays;
    [State] private int _rung;

    [Command]
    public void Set(int process, CommandContext context)
    {
        if (process == Environment.ProcessId)
            context.Schedule(TimeSpan.FromHours(++s_delays), JitterHazardCommands.Ring());
    }

    [Command]
    public void Ring() => _rung++;
}

/// <summary>Counts its queries in the state.</summary>
[ReplicatedStateMachine("counting")]
public sealed partial class QueryHazard
{
    [State] private int _asked;

    [Command]
    public void Reset() => _asked = 0;

    [Query]
    public int Ask() => ++_asked;
}

/// <summary>Its timer throws an exception that depends on the host.</summary>
[ReplicatedStateMachine("halting")]
public sealed partial class HaltHazard
{
    [State] private int _set;

    [Command]
    public void Set(CommandContext context) => context.Schedule(TimeSpan.FromHours(++_set), HaltHazardCommands.Ring());

    [Command]
    public void Ring() => throw new TimeoutException($"Timer {_set} gave up.");
}
