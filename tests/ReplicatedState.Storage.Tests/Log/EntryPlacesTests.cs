using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.Tests.Log;

public sealed class EntryPlacesTests
{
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
}
