using System.Globalization;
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
        if (value is null)
            return;
        if (CanBeFilled(first) && value.GetType() == first!.GetType())
        {
            RequireSameComparer(member, value, first, static set => set is HashSet<T> hashed ? KindOf(hashed.Comparer) : OrderOf(set));
            return;
        }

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
        RequireSameComparer(member, value, first, OrderOf);
    }

    /// <summary>Rejects a dictionary that would be restored as another type, or with another comparer.</summary>
    /// <inheritdoc cref="RequireType{T}"/>
    public static void RequireType<TKey, TValue>(
        string member, IEnumerable<KeyValuePair<TKey, TValue>>? value, IEnumerable<KeyValuePair<TKey, TValue>>? first, Type otherwise)
    {
        RequireType<KeyValuePair<TKey, TValue>>(member, value, first, otherwise);
#pragma warning disable CS8714 // the keys of a dictionary that exists aren't null
        RequireSameComparer(member, value, first, static map => map switch
        {
            SortedDictionary<TKey, TValue> sorted => KindOf(sorted.Comparer),
            SortedList<TKey, TValue> sorted => KindOf(sorted.Comparer),
            OrderedDictionary<TKey, TValue> ordered => KindOf(ordered.Comparer),
            _ => null,
        });
#pragma warning restore CS8714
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

    /// <summary>Returns a new set with the type and the comparer of one behind an interface; null for other collections.</summary>
    public static object? EmptyLike<T>(IEnumerable<T>? shared) => shared switch
    {
        HashSet<T> hashed => new HashSet<T>(hashed.Comparer),
        SortedSet<T> sorted => new SortedSet<T>(sorted.Comparer),
        _ => null,
    };

    /// <summary>The same for a sorted or ordered dictionary.</summary>
#pragma warning disable CS8714 // the keys of a dictionary that exists aren't null
    public static object? EmptyLike<TKey, TValue>(IEnumerable<KeyValuePair<TKey, TValue>>? shared) => shared switch
    {
        SortedDictionary<TKey, TValue> sorted => new SortedDictionary<TKey, TValue>(sorted.Comparer),
        SortedList<TKey, TValue> sorted => new SortedList<TKey, TValue>(sorted.Comparer),
        OrderedDictionary<TKey, TValue> ordered => new OrderedDictionary<TKey, TValue>(ordered.Comparer),
        _ => EmptyLike<KeyValuePair<TKey, TValue>>(shared),
    };
#pragma warning restore CS8714

    /// <summary>Behind an interface, a snapshot records only the comparer of the interface's usual type.</summary>
    private static void RequireSameComparer<T>(
        string member, IEnumerable<T>? value, IEnumerable<T>? first, Func<IEnumerable<T>, object?> kindOf)
    {
        if (value is not null && first is not null && kindOf(value) is { } kind && !kind.Equals(kindOf(first)))
            throw new NotSupportedException(
                $"The state '{member}' is a {value.GetType()} behind an interface, and has another comparer than its initializer gave it. "
                + "Declare the member with the type that it has, or fill the collection of its initializer.");
    }

    private static object? OrderOf<T>(IEnumerable<T> set) => set is SortedSet<T> sorted ? KindOf(sorted.Comparer) : null;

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
            : KindOfOther(comparer));

    private static object KindOf<T>(IComparer<T> comparer) =>
        ComparerFormat.TryNumber(comparer) ?? (ComparerFormat.IsDefault(comparer) ? typeof(Comparer<T>) : KindOfOther(comparer));

    /// <summary>The comparers of cultures have one type. Only their options count: an initializer may run in any culture.</summary>
    private static object KindOfOther(object comparer) =>
        comparer is StringComparer text && StringComparer.IsWellKnownCultureAwareComparer(text, out _, out CompareOptions options)
            ? $"a culture's, with the options {options}"
            : comparer.GetType();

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
