using ReplicatedState.Serialization;

namespace ReplicatedState.Abstractions.Tests.Serialization;

public sealed class UntrustedComparerTests
{
    [Fact]
    public void Equal_keys_are_found_in_a_dictionary()
    {
        var map = new Dictionary<Guid, int>(UntrustedComparer.For<Guid>());
        var id = new Guid("00112233-4455-6677-8899-aabbccddeeff");
        map[id] = 1;

        Assert.Equal(1, map[new Guid("00112233-4455-6677-8899-aabbccddeeff")]);
        Assert.False(map.ContainsKey(Guid.Empty));
    }

    [Fact]
    public void Keys_with_colliding_default_hash_codes_get_different_ones()
    {
        long[] colliding = [.. Enumerable.Range(0, 1000).Select(static i => ((long)i << 32) | (uint)i)];

        Assert.Single(colliding.Select(static key => key.GetHashCode()).Distinct());
        Assert.True(colliding.Select(UntrustedComparer.For<long>().GetHashCode).Distinct().Count() > 990);
        Assert.True(colliding.Select(static key => UntrustedComparer.ForNullable<long>().GetHashCode(key)).Distinct().Count() > 990);
    }

    [Fact]
    public void Keys_that_collide_in_HashCode_under_every_seed_get_different_hash_codes()
    {
        // HashCode is xxHash32: it adds each word times Prime3, rotates by 17 bits, and multiplies by Prime4.
        const uint InverseOfPrime3 = 2828982549, Prime4 = 668265263;
        long[] colliding = [.. Enumerable.Range(0, 1000).Select(static k =>
            unchecked(((long)(0u - ((uint)k * Prime4 * InverseOfPrime3)) << 32) | (((uint)k << 15) * InverseOfPrime3)))];

        Assert.InRange(colliding.Select(static key => HashCode.Combine((int)key, (int)(key >> 32))).Distinct().Count(), 1, 2);
        Assert.True(colliding.Select(UntrustedComparer.For<long>().GetHashCode).Distinct().Count() > 990);
    }

    [Fact]
    public void Equal_values_with_different_bits_have_the_same_hash_code()
    {
        HasOneHashCode(0.0, -0.0);
        HasOneHashCode(double.NaN, BitConverter.Int64BitsToDouble(0x7FF8_0000_0000_0001));
        HasOneHashCode(0.0f, -0.0f);
        HasOneHashCode(float.NaN, BitConverter.Int32BitsToSingle(0x7FC0_0001));
        HasOneHashCode((Half)0.0, (Half)(-0.0));
        HasOneHashCode(1.0m, 1.000m);
        HasOneHashCode(0m, -0.00m);
        HasOneHashCode(decimal.MaxValue, decimal.MaxValue);
        HasOneHashCode(new DateTime(1, DateTimeKind.Utc), new DateTime(1, DateTimeKind.Local));
        HasOneHashCode(
            new DateTimeOffset(2024, 1, 1, 2, 0, 0, TimeSpan.FromHours(2)), new DateTimeOffset(2024, 1, 1, 0, 0, 0, TimeSpan.Zero));
        HasOneHashCode(System.Numerics.BigInteger.Pow(2, 100), System.Numerics.BigInteger.Pow(4, 50));
    }

    private static void HasOneHashCode<T>(T one, T other)
        where T : struct
    {
        IEqualityComparer<T> comparer = UntrustedComparer.For<T>();
        Assert.True(comparer.Equals(one, other));
        Assert.Equal(comparer.GetHashCode(one), comparer.GetHashCode(other));
    }
}
