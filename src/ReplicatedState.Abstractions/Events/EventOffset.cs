namespace ReplicatedState.Events;

/// <summary>The position of an event in a machine's event log.</summary>
/// <param name="Index">The log index of the entry that emitted the event.</param>
/// <param name="Ordinal">How many events the same entry emitted before this one.</param>
internal readonly record struct EventOffset(ulong Index, int Ordinal) : IComparable<EventOffset>
{
    /// <summary>The offset immediately after this one.</summary>
    public EventOffset Next => new(Index, Ordinal + 1);

    /// <inheritdoc/>
    public int CompareTo(EventOffset other) => Index != other.Index ? Index.CompareTo(other.Index) : Ordinal.CompareTo(other.Ordinal);

    /// <summary>The compiler's version would print <see cref="Next"/> without end.</summary>
    public override string ToString() => FormattableString.Invariant($"{Index}.{Ordinal}");

    public static bool operator <(EventOffset a, EventOffset b) => a.CompareTo(b) < 0;

    public static bool operator >(EventOffset a, EventOffset b) => a.CompareTo(b) > 0;

    public static bool operator <=(EventOffset a, EventOffset b) => a.CompareTo(b) <= 0;

    public static bool operator >=(EventOffset a, EventOffset b) => a.CompareTo(b) >= 0;
}
