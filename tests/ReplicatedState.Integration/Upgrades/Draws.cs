using ReplicatedState;

namespace RollOut;

/// <summary>
/// Counts calls and draws random numbers. It is also built against an earlier release, so it uses only the API of that one.
/// </summary>
[ReplicatedStateMachine("draws")]
public sealed partial class Draws
{
    [State] private readonly SortedDictionary<string, long> _counts = new(StringComparer.Ordinal);

    /// <summary>The last drawn number, so that replicas that draw different numbers get different states.</summary>
    [State] private Guid _last;

    /// <summary>Replicas that decode a null differently get different states.</summary>
    [State] private long _notes;

    /// <summary>Increments and returns the caller's count.</summary>
    [Command]
    public long Count(string caller, ReadOnlyMemory<byte>? note, CommandContext context)
    {
        _notes += note.HasValue ? 1 : 0;
        _last = context.NewGuid();
        return _counts[caller] = _counts.GetValueOrDefault(caller) + 1;
    }

    /// <summary>A number and a GUID.</summary>
    [Command]
    public Drawn Draw(CommandContext context)
    {
        long number = context.Random.NextInt64(long.MinValue, long.MaxValue);
        _last = context.NewGuid();
        return new Drawn(number, _last);
    }

    /// <summary>How often a caller has counted.</summary>
    [Query]
    public long CountOf(string caller) => _counts.GetValueOrDefault(caller);
}

/// <summary>The random values of a command.</summary>
public sealed record Drawn(long Number, Guid Id);
