using ReplicatedState.Serialization;

namespace ReplicatedState.Abstractions.Tests.Serialization;

public sealed class StateHasherTests
{
    [Fact]
    public void Equal_values_in_equal_order_hash_alike() => Assert.Equal(Hash(1, "a"), Hash(1, "a"));

    [Fact]
    public void Order_and_value_matter()
    {
        Assert.NotEqual(Hash(1, "a"), Hash(2, "a"));
        var forward = new StateHasher();
        forward.Add(1);
        forward.Add(2);
        var backward = new StateHasher();
        backward.Add(2);
        backward.Add(1);
        Assert.NotEqual(forward.TakeHash(0), backward.TakeHash(0));
    }

    [Fact]
    public void Large_texts_hash_as_their_bytes_on_both_sides_of_a_mark()
    {
        string[] texts = [.. "abcd".Select(static letter => new string(letter, 1 << 20))];

        Assert.Equal(HashOf(AddUnits), HashOf(static (hasher, text) => hasher.Add(text)));

        UInt128 HashOf(Action<StateHasher, string> add)
        {
            var hasher = new StateHasher();
            add(hasher, texts[0]);
            int mark = hasher.Mark;
            Assert.Equal(new StateHasher().TakeHash(0), hasher.TakeHash(mark));
            add(hasher, texts[1]);
            add(hasher, texts[2]);
            hasher.Add(7);
            hasher.Add(hasher.TakeHash(mark));
            add(hasher, texts[3]);
            return hasher.TakeHash(0);
        }

        static void AddUnits(StateHasher hasher, string text)
        {
            hasher.Add(text.Length);
            foreach (char unit in text)
                hasher.Add(unit);
        }
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 120)]
    public void A_large_text_is_not_copied_and_a_large_array_only_once(bool isText, int percentMax)
    {
        byte[] bytes = new byte[8 << 20];
        string text = new('a', bytes.Length / 2);
        var hasher = new StateHasher();
        long before = GC.GetAllocatedBytesForCurrentThread();

        if (isText)
            hasher.Add(text);
        else
            hasher.Add(bytes);
        hasher.Add(1);
        hasher.TakeHash(0);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, bytes.Length / 100 * percentMax);
    }

    [Fact]
    public void Adjacent_texts_are_separated_in_the_hash()
    {
        var first = new StateHasher();
        first.Add("ab");
        first.Add("c");
        var second = new StateHasher();
        second.Add("a");
        second.Add("bc");
        Assert.NotEqual(first.TakeHash(0), second.TakeHash(0));
    }

    [Fact]
    public void Null_and_empty_differ()
    {
        var missing = new StateHasher();
        missing.Add((string?)null);
        var empty = new StateHasher();
        empty.Add("");
        Assert.NotEqual(missing.TakeHash(0), empty.TakeHash(0));
    }

    [Fact]
    public void Scale_sign_and_offset_change_the_hash()
    {
        Assert.NotEqual(Of(hasher => hasher.Add(1.0m)), Of(hasher => hasher.Add(1.00m)));
        Assert.NotEqual(Of(hasher => hasher.Add(0.0)), Of(hasher => hasher.Add(-0.0)));
        Assert.NotEqual(
            Of(hasher => hasher.Add(new DateTimeOffset(2024, 1, 1, 12, 0, 0, TimeSpan.Zero))),
            Of(hasher => hasher.Add(new DateTimeOffset(2024, 1, 1, 13, 0, 0, TimeSpan.FromHours(1)))));
    }

    [Fact]
    public void Taking_a_hash_removes_the_values_after_its_mark()
    {
        var hasher = new StateHasher();
        hasher.Add(1);
        int mark = hasher.Mark;
        hasher.Add(new string('x', 100_000));
        UInt128 text = hasher.TakeHash(mark);

        Assert.Equal(mark, hasher.Mark);
        Assert.Equal(Of(other => other.Add(new string('x', 100_000))), text);
        Assert.Equal(Of(other => other.Add(1)), hasher.TakeHash(0));
    }

    /// <summary>The hash is compared between nodes, so its value is part of the format.</summary>
    [Fact]
    public void The_hash_is_the_same_on_every_machine() =>
        Assert.Equal("895EBCF96BEA73C28503CD142EA7033E", Hash(1, "a").ToString("X32", null));

    private static UInt128 Hash(int number, string text) => Of(hasher =>
    {
        hasher.Add(number);
        hasher.Add(text);
    });

    private static UInt128 Of(Action<StateHasher> add)
    {
        var hasher = new StateHasher();
        add(hasher);
        return hasher.TakeHash(0);
    }
}
