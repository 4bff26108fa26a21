using System.Buffers;
using System.Numerics;
using System.Runtime.InteropServices;

namespace ReplicatedState.Serialization;

/// <summary>Compares keys from untrusted callers by value, with a hash that is seeded per process.</summary>
/// <remarks>
/// The default hash code of an integer is the integer itself. A caller could send thousands of keys that fall into one bucket, and make a
/// replica's decoder quadratic. Strings have randomized hash codes already.
/// </remarks>
public static class UntrustedComparer
{
    /// <summary>Returns the comparer of a type.</summary>
    /// <typeparam name="T">A number, an enum, or a number-like type such as <see cref="Guid"/> or <see cref="DateTime"/>.</typeparam>
    public static IEqualityComparer<T> For<T>()
        where T : struct => Seeded<T>.Instance;

    /// <summary>Returns the comparer of a nullable type.</summary>
    /// <typeparam name="T">A type that <see cref="For"/> accepts.</typeparam>
    public static IEqualityComparer<T?> ForNullable<T>()
        where T : struct => SeededNullable<T>.Instance;

    /// <summary>Whether a comparer is one of these. They compare like the default comparer.</summary>
    internal static bool IsSeeded(object comparer) => comparer is ISeeded;

    private interface ISeeded;

    private sealed class SeededNullable<T> : EqualityComparer<T?>, ISeeded
        where T : struct
    {
        public static readonly SeededNullable<T> Instance = new();

        public override bool Equals(T? x, T? y) => Default.Equals(x, y);

        public override int GetHashCode(T? obj) => obj is { } value ? Seeded<T>.Instance.GetHashCode(value) : 0;
    }

    private sealed class Seeded<T> : EqualityComparer<T>, ISeeded
        where T : struct
    {
        public static readonly Seeded<T> Instance = new();

        public override bool Equals(T x, T y) => Default.Equals(x, y);

        public override int GetHashCode(T obj)
        {
            // Equal values must have equal hash codes, so values that can be equal with different bits are normalized first.
            switch (obj)
            {
                case double number:
                    return Hash(number == 0 ? 0 : double.IsNaN(number) ? double.NaN : number);
                case float number:
                    return Hash(number == 0 ? 0 : float.IsNaN(number) ? float.NaN : number);
                case Half number:
                    return Hash(number == Half.Zero ? Half.Zero : Half.IsNaN(number) ? Half.NaN : number);
                case decimal number:
                    return Hash(WithoutScale(number));
                case DateTime time:
                    return Hash(time.Ticks);
                case DateTimeOffset moment:
                    return Hash(moment.UtcTicks);
                case BigInteger number:
                    return Hash(number);
                default:
                    return Hash(obj);
            }
        }

        private static int Hash<TBits>(TBits bits)
            where TBits : struct => Hash(MemoryMarshal.AsBytes(new ReadOnlySpan<TBits>(in bits)));

        private static int Hash(BigInteger number)
        {
            int size = number.GetByteCount();
            byte[] bytes = ArrayPool<byte>.Shared.Rent(size);
            number.TryWriteBytes(bytes, out _);
            int hash = Hash(bytes.AsSpan(0, size));
            ArrayPool<byte>.Shared.Return(bytes);
            return hash;
        }

        private static int Hash(ReadOnlySpan<byte> bytes)
        {
            // HashCode has collisions that hold for every seed. The hash of strings is made for untrusted input.
            int hash = string.GetHashCode(MemoryMarshal.Cast<byte, char>(bytes));
            return bytes.Length % 2 == 0 ? hash : hash + bytes[^1];
        }

        /// <summary>Normalizes the scale, because 1.0 and 1.00 are equal, and so are 0 and −0.</summary>
        private static decimal WithoutScale(decimal number) => number == 0 ? 0 : number / 1.0000000000000000000000000000m;
    }
}
