using MessagePack;

namespace ReplicatedState.Serialization;

/// <summary>
/// Encodes in a snapshot what a command changed about a collection that is itself a state member: its comparer, and the type behind an
/// interface.
/// </summary>
/// <remarks>
/// A restored machine has the collections of its initializers, which are cleared and filled. So a snapshot only needs the differences from
/// them. A difference that it can't express is rejected.
/// </remarks>
public static class MemberFormat
{
    /// <summary>Writes the comparer of a collection if a new machine has another one there.</summary>
    /// <exception cref="NotSupportedException">The comparer can't be stored in a snapshot.</exception>
    public static void WriteChange<T>(
        ref MessagePackWriter writer, string member, IEqualityComparer<T>? comparer, IEqualityComparer<T>? first, bool isMap)
    {
        if (comparer is not null && first is not null)
            WriteChange(ref writer, member, KindOf(comparer), KindOf(first), isMap);
    }

    /// <summary>Writes the order of a collection if a new machine has another one there.</summary>
    /// <exception cref="NotSupportedException">The comparer can't be stored in a snapshot.</exception>
    public static void WriteChange<T>(ref MessagePackWriter writer, string member, IComparer<T>? comparer, IComparer<T>? first, bool isMap)
    {
        if (comparer is not null && first is not null)
            WriteChange(ref writer, member, KindOf(comparer), KindOf(first), isMap);
    }

    /// <summary>Rejects a dictionary whose value comparer a command has changed.</summary>
    /// <exception cref="NotSupportedException">The value comparer differs from that of a new machine.</exception>
    public static void RequireValueComparer<T>(string member, IEqualityComparer<T>? comparer, IEqualityComparer<T>? first)
    {
        if (comparer is not null && first is not null && !KindOf(comparer).Equals(KindOf(first)))
            throw new NotSupportedException(
                $"The state '{member}' has another comparer of its values than its initializer gave it ({comparer.GetType()}), "
                + "which no snapshot can carry. Give it to the initializer.");
    }

    /// <summary>Rejects a set that would be restored as a list, which compares differently or accepts duplicates.</summary>
    /// <param name="member">The name of the state member, for the message.</param>
    /// <param name="value">The collection behind the interface.</param>
    /// <param name="first">The collection of a new machine; null for none.</param>
    /// <param name="isReadOnly">Whether the interface is read-only. A list can then replace a set with the default comparer.</param>
    /// <exception cref="NotSupportedException">The value would be restored as another type.</exception>
    public static void RequireKept<T>(string member, IEnumerable<T>? value, IEnumerable<T>? first, bool isReadOnly)
    {
        if (value is null || (CanBeFilled(first) && value.GetType() == first!.GetType()))
            return;
        bool wasSet = CanBeFilled(first) && IsSet(first!);
        if (wasSet || (IsSet(value) && !(isReadOnly && HasDefaultComparer(value))))
        {
            throw new NotSupportedException(
                $"The state '{member}' is a {value.GetType()} behind an interface, "
                + $"and would come back as a {(wasSet ? first!.GetType() : typeof(List<T>))}. "
                + "Declare the member with the type that it has, or fill the collection of its initializer.");
        }
    }

    /// <summary>Rejects a set or dictionary that would be restored as another type.</summary>
    /// <param name="member">The name of the state member, for the message.</param>
    /// <param name="value">The collection behind the interface.</param>
    /// <param name="first">The collection of a new machine; null for none.</param>
    /// <param name="otherwise">The restored type if <paramref name="first"/> can't be filled.</param>
    /// <exception cref="NotSupportedException">The value would be restored as another type.</exception>
    public static void RequireType<T>(string member, IEnumerable<T>? value, IEnumerable<T>? first, Type otherwise)
    {
        Type restored = CanBeFilled(first) ? first!.GetType() : otherwise;
        if (value is not null && value.GetType() != restored)
            throw new NotSupportedException(
                $"The state '{member}' is a {value.GetType()} behind an interface, and would come back as a {restored}. "
                + "Declare the member with the type that it has, or fill the collection of its initializer.");
    }

    /// <summary>Clears and returns the collection that an initializer created; null if there is none, or it can't be filled.</summary>
    public static ICollection<T>? Emptied<T>(object? first)
    {
        if (!CanBeFilled(first as IEnumerable<T>))
            return null;
        var collection = (ICollection<T>)first!;
        collection.Clear();
        return collection;
    }

    private static bool CanBeFilled<T>(IEnumerable<T>? first) => first is ICollection<T> { IsReadOnly: false } and not Array;

    private static bool IsSet<T>(IEnumerable<T> value) => value is ISet<T> or IReadOnlySet<T>;

    private static bool HasDefaultComparer<T>(IEnumerable<T> value) =>
        value is HashSet<T> set && KindOf(set.Comparer).Equals(KindOf(EqualityComparer<T>.Default));

    /// <summary>
    /// Returns the number of a comparer in snapshots, or its type. Two user-defined comparers of the same type count as equal, because
    /// their fields can't be compared.
    /// </summary>
    private static object KindOf<T>(IEqualityComparer<T> comparer) =>
        ComparerFormat.TryNumber(comparer) ?? (ComparerFormat.IsDefault(comparer)
            ? typeof(T) == typeof(string) ? ComparerFormat.Ordinal : typeof(EqualityComparer<T>)
            : comparer.GetType());

    private static object KindOf<T>(IComparer<T> comparer) =>
        ComparerFormat.TryNumber(comparer) ?? (ComparerFormat.IsDefault(comparer) ? typeof(Comparer<T>) : comparer.GetType());

    private static void WriteChange(ref MessagePackWriter writer, string member, object kind, object first, bool isMap)
    {
        if (kind.Equals(first))
            return;
        if (kind is not byte number)
        {
            throw new NotSupportedException(
                $"The state '{member}' has another comparer than its initializer gave it ({kind}), which no snapshot can carry. "
                + "Let the command that replaces the collection pass the comparer of the old one, or empty and fill that.");
        }

        ComparerFormat.Write(ref writer, number, isMap);
    }
}
