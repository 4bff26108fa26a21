using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.Tests.Log;

public sealed class EntryPlacesTests
{
    private static readonly JournalSegment?[] Segments = [null, new(1, null!), new(2, null!)];

    [Theory]
    [InlineData(1)]
    [InlineData(255)]
    [InlineData(256)]
    [InlineData(700)]
    public void Positions_keep_their_order_while_both_ends_move_across_blocks(int step)
    {
        var places = new EntryPlaces();
        List<EntryPlace> expected = [];
        for (int round = 0; round < 300; round++)
        {
            for (int i = 0; i < 2 * step; i++)
            {
                expected.Add(new EntryPlace(null, i, 0, 0, (ulong)round));
                places.Add(expected[^1]);
            }

            for (int i = 0; i < step * (round % 2); i++)
                places.RemoveLast();
            expected.RemoveRange(places.Count, step * (round % 2));
            int compacted = round % 5 == 4 ? expected.Count : step;
            places.RemoveFirst(compacted);
            expected.RemoveRange(0, compacted);

            Assert.Equal(expected, Enumerable.Range(0, places.Count).Select(at => places[at]));
        }
    }

    [Theory]
    [InlineData(5)]
    [InlineData(40)]
    [InlineData(2000)]
    public void Positions_in_runs_of_any_length_behave_like_a_list(int runLength)
    {
        var random = new Random(runLength);
        var places = new EntryPlaces();
        List<EntryPlace> expected = [];
        for (int round = 0; round < 400; round++)
        {
            for (int added = random.Next(400); added > 0; added--)
            {
                expected.Add(After(expected.LastOrDefault(), random.Next(runLength), random));
                places.Add(expected[^1]);
            }

            for (int at = 1 + random.Next(expected.Count), end = Math.Min(at + random.Next(50), expected.Count); at < end; at++)
                places.Replace(at, expected[at] = After(expected[at - 1], random.Next(runLength), random));
            for (int kept = expected.Count - random.Next(expected.Count / 2); expected.Count > kept; expected.RemoveAt(places.Count))
                places.RemoveLast();
            int compacted = random.Next((expected.Count / 2) + 1);
            places.RemoveFirst(compacted);
            expected.RemoveRange(0, compacted);

            Assert.Equal(expected, Enumerable.Range(0, places.Count).Select(at => places[at]));
            foreach (int from in (int[])[0, random.Next(expected.Count), expected.Count])
            {
                Assert.All(Segments, segment => Assert.Equal(
                    expected.FindIndex(from, place => place.Segment == segment), places.IndexIn(segment, from)));
            }
        }
    }

    [Fact]
    public void A_write_of_more_than_two_gigabytes_keeps_its_positions()
    {
        var places = new EntryPlaces();
        EntryPlace[] expected = [.. Enumerable.Range(0, 9).Select(static i => new EntryPlace(Segments[1], (long)i << 30, 1 << 30, 1, 1))];

        Array.ForEach(expected, place => places.Add(place));

        Assert.Equal(expected, Enumerable.Range(0, places.Count).Select(at => places[at]));
    }

    [Fact]
    public void An_entry_of_a_large_write_takes_less_than_six_bytes()
    {
        const int Entries = 100_000;
        var places = new EntryPlaces();
        long before = GC.GetAllocatedBytesForCurrentThread();

        for (int i = 0; i < Entries; i++)
            places.Add(new EntryPlace(Segments[1], i * 300L, 300, (uint)i / 100, 1));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 6 * Entries);
    }

    /// <summary>The next position of a run. With a change from 0 to 3, one of its parts differs.</summary>
    private static EntryPlace After(EntryPlace last, int change, Random random) => new(
        change == 0 ? Segments[random.Next(Segments.Length)] : last.Segment,
        last.Offset + last.SizeBytes + (change == 1 ? 1 : 0),
        random.Next(500),
        last.Batch + (change == 2 ? 1u : 0),
        last.Term + (change == 3 ? 1u : 0));
}
