using MessagePack;

namespace ReplicatedState.Serialization;

/// <summary>
/// The rules that all generated decoders share: for nil, for types that gain members, for nesting, and for claimed element counts.
/// </summary>
public static class ValueFormat
{
    /// <summary>The maximum nesting depth of values of a recursive type.</summary>
    public const int DepthMax = 500;

    /// <summary>The maximum number of elements for which memory is allocated before any of them is decoded.</summary>
    private const int TrustedCapacityMax = 4096;

    /// <summary>
    /// Rejects nil from a caller for a non-null type. Nil in state and results is accepted, because the machine itself wrote it.
    /// </summary>
    public static T Required<T>(T? value, DecodeOrigin origin)
        where T : class
    {
        if (value is null && !IsFromMachine(origin) && origin != DecodeOrigin.FirstLevelSnapshot)
            throw new MessagePackSerializationException($"nil stands where a {typeof(T).Name} is required");
        return value!;
    }

    /// <summary>
    /// Whether a machine wrote the bytes. Its objects are restored field by field. Objects from callers go through constructors and
    /// setters, which may reject them.
    /// </summary>
    public static bool IsFromMachine(DecodeOrigin origin) =>
        origin is DecodeOrigin.Snapshot or DecodeOrigin.SnapshotBeforeSixthLevel or DecodeOrigin.Reply;

    /// <summary>
    /// Whether the bytes belong to an entry that is executed at behaviour level 1, where constructors and setters ran again on finished
    /// values.
    /// </summary>
    public static bool IsOfFirstLevel(DecodeOrigin origin) =>
        origin is DecodeOrigin.FirstLevelCommand or DecodeOrigin.FirstReleaseCommand or DecodeOrigin.FirstLevelSnapshot;

    /// <summary>
    /// Whether the bytes belong to an entry that is executed below behaviour level 6, where a null of <c>T?</c> goes through an implicit
    /// conversion to <c>T</c>.
    /// </summary>
    public static bool ConvertsNull(DecodeOrigin origin) =>
        IsOfFirstLevel(origin) || origin is DecodeOrigin.CommandBeforeSixthLevel or DecodeOrigin.SnapshotBeforeSixthLevel;

    /// <summary>Whether an exception of a constructor or setter is caused by the values, and not by the process that runs it.</summary>
    public static bool IsRefusal(Exception error) => error is not (OutOfMemoryException or InsufficientExecutionStackException
        or IOException or BadImageFormatException or TypeLoadException or TypeInitializationException or MemberAccessException
        or ThreadInterruptedException or PlatformNotSupportedException);

    /// <summary>Returns the initial capacity for a collection that claims <paramref name="count"/> elements.</summary>
    public static int Capacity(int count) => Math.Min(count, TrustedCapacityMax);

    /// <summary>
    /// Creates an array for <paramref name="count"/> elements, or for the first of them: a claimed length is not trusted before the
    /// elements are decoded.
    /// </summary>
    public static T[] NewArray<T>(int count) => count == 0 ? [] : new T[Capacity(count)];

    /// <summary>Enlarges an array that will have <paramref name="count"/> elements.</summary>
    public static void Grow<T>(ref T[] elements, int count) => Array.Resize(ref elements, (int)Math.Min(count, 2L * elements.Length));

    /// <summary>Reads the header of an object, and rejects it if it has fewer members than the type requires.</summary>
    public static int ReadMembersHeader(ref MessagePackReader reader, string type, int required)
    {
        int count = reader.ReadArrayHeader();
        if (count < required)
            throw new MessagePackSerializationException($"{type} has {count} members where at least {required} are required");
        return count;
    }

    /// <summary>Skips members that a newer version added, if that loses no data. Otherwise rejects them.</summary>
    public static void EndMembers(ref MessagePackReader reader, string type, int count, int known, DecodeOrigin origin)
    {
        if (count <= known)
            return;
        if (origin is not (DecodeOrigin.Query or DecodeOrigin.Reply))
            throw new MessagePackSerializationException($"{type} has {count} members where this version knows {known}");
        for (int i = known; i < count; i++)
            Skip(ref reader);
    }

    /// <summary>Skips one value of any type. It counts levels instead of recursing, so any nesting depth is safe.</summary>
    public static void Skip(ref MessagePackReader reader)
    {
        for (long pending = 1; pending > 0; pending--)
        {
            switch (reader.NextMessagePackType)
            {
                case MessagePackType.Array:
                    pending += reader.ReadArrayHeader();
                    break;
                case MessagePackType.Map:
                    pending += 2L * reader.ReadMapHeader();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }
    }

    /// <summary>Reads the header of a tuple, whose length is fixed by its type.</summary>
    public static void ReadTupleHeader(ref MessagePackReader reader, int length)
    {
        int count = reader.ReadArrayHeader();
        if (count != length)
            throw new MessagePackSerializationException($"a tuple has {count} elements where {length} are required");
    }

    /// <summary>Enters a level of a recursive type that is read. The caller leaves it with <c>reader.Depth--</c>.</summary>
    public static void Descend(ref MessagePackReader reader)
    {
        if (reader.Depth >= DepthMax)
            throw new MessagePackSerializationException($"values are nested more than {DepthMax} deep");
        reader.Depth++;
    }

    /// <summary>
    /// Enters a level of a recursive type that is written. A value that is nested too deeply to be read again is rejected here.
    /// </summary>
    /// <returns>The depth of the value's members.</returns>
    /// <exception cref="NotSupportedException">Values are nested more than <see cref="DepthMax"/> deep.</exception>
    public static int Descend(int depth)
    {
        if (depth >= DepthMax)
            throw new NotSupportedException($"Values are nested more than {DepthMax} deep, and could not be read again.");
        System.Runtime.CompilerServices.RuntimeHelpers.EnsureSufficientExecutionStack();
        return depth + 1;
    }

    /// <summary>Rejects an instance of a derived class, because its additional members would be lost.</summary>
    /// <exception cref="NotSupportedException">The value's type is not the declared one.</exception>
    public static void RequireExactType(object value, Type declared)
    {
        if (value.GetType() != declared)
            throw new NotSupportedException(
                $"A {value.GetType()} stands where exactly a {declared} is encoded; what it has beyond that would be lost.");
    }

    /// <summary>Notes that a nullable holds a default <c>ImmutableArray</c>. Nil stands for both, so a restore may change it.</summary>
    public static void NoteDefaultArray() =>
        InexactValues.Note("an ImmutableArray<T>? with a default array, which would be restored as null");

    /// <summary>Reads a <c>union</c> without a value, the empty array, if that comes next.</summary>
    public static bool TryReadEmptyUnion(ref MessagePackReader reader) =>
        reader.NextCode == MessagePackCode.MinFixArray && reader.ReadArrayHeader() == 0;

    /// <summary>Creates the exception for writing a value whose type is no case of its union.</summary>
    public static NotSupportedException NoCase(object value, Type union) =>
        new($"A {value.GetType()} stands where a {union} is encoded, and is none of its [Union] cases.");

    /// <summary>Creates the exception for reading a case that this version of a union doesn't know.</summary>
    public static MessagePackSerializationException UnknownCase(int number, string union) =>
        new($"{union} has no case with the number {number}");

    /// <summary>Rejects a map that contains a key twice.</summary>
    public static void RequireCount(int actual, int claimed)
    {
        if (actual != claimed)
            throw new MessagePackSerializationException("a map holds a key twice");
    }

    /// <summary>Rejects a set that contains an element twice.</summary>
    /// <param name="added">What the set's Add method returned.</param>
    public static void RequireNew(bool added)
    {
        if (!added)
            throw new MessagePackSerializationException("a set holds an element twice");
    }
}
