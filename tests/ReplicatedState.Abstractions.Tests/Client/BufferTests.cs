namespace ReplicatedState.Abstractions.Tests.Client;

public sealed class BufferTests
{
    [Theory]
    [InlineData(10_000)]
    [InlineData(20_000_000)]
    public void A_request_buffer_grows_and_keeps_its_content(int bytes)
    {
        using RequestBuffer request = RequestBuffer.Rent();
        byte[] expected = new byte[bytes];
        new Random(1).NextBytes(expected);
        for (int at = 0; at < expected.Length; at += 100)
        {
            expected.AsSpan(at, 100).CopyTo(request.GetSpan(100));
            request.Advance(100);
        }

        Assert.True(request.Written.Span.SequenceEqual(expected));
    }

    [Fact]
    public void Replies_of_one_byte_stay_intact_when_others_are_disposed()
    {
        using ReplyBuffer kept = ReplyBuffer.Copy([0xC0]);

        for (int value = 0; value <= byte.MaxValue; value++)
        {
            using ReplyBuffer reply = ReplyBuffer.Copy([(byte)value]);
            Assert.Equal([(byte)value], reply.Bytes.ToArray());
        }

        Assert.Equal([0xC0], kept.Bytes.ToArray());
    }

    [Fact]
    public void Large_requests_leave_no_garbage()
    {
        const int Bytes = 1024 * 1024;
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < 100; i++)
        {
            using RequestBuffer request = RequestBuffer.Rent();
            request.GetSpan(Bytes).Clear();
            request.Advance(Bytes);
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10 * Bytes);
    }

    [Fact]
    public void A_rented_request_buffer_is_empty_and_has_one_owner()
    {
        RequestBuffer first = RequestBuffer.Rent();
        first.GetSpan(1)[0] = 1;
        first.Advance(1);
        first.Dispose();
        first.Dispose();
        RequestBuffer second = RequestBuffer.Rent();
        RequestBuffer third = RequestBuffer.Rent();

        Assert.Equal(0, second.Written.Length);
        Assert.Equal(0, third.Written.Length);
        Assert.NotSame(second, third);
    }

    [Fact]
    public void A_request_buffer_cannot_advance_beyond_its_capacity()
    {
        using RequestBuffer request = RequestBuffer.Rent();
        int room = request.GetSpan().Length;

        Assert.Throws<ArgumentOutOfRangeException>(() => request.Advance(room + 1));
        Assert.Throws<ArgumentOutOfRangeException>(() => request.Advance(-1));
    }

    [Fact]
    public void A_reply_is_a_copy()
    {
        byte[] bytes = [1, 2, 3];
        using ReplyBuffer reply = ReplyBuffer.Copy(bytes);
        bytes[0] = 9;

        Assert.Equal([1, 2, 3], reply.Bytes.ToArray());
    }

    [Fact]
    public void Replies_of_all_sizes_keep_their_bytes_while_others_are_reused()
    {
        byte[][] results = [.. Enumerable.Range(0, 1100).Select(static length => Enumerable.Repeat((byte)length, length).ToArray())];
        for (int round = 0; round < 3; round++)
        {
            ReplyBuffer[] replies = [.. results.Select(static result => ReplyBuffer.Copy(result))];

            Assert.Equal(results, replies.Select(static reply => reply.Bytes.ToArray()));
            Array.ForEach(replies, static reply => reply.Dispose());
            Array.Reverse(results);
        }
    }

    [Fact]
    public void Hundreds_of_small_replies_at_a_time_leave_no_garbage()
    {
        const int Rounds = 100;
        byte[] result = new byte[300];
        var replies = new ReplyBuffer[500];
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int round = 0; round < Rounds; round++)
        {
            for (int i = 0; i < replies.Length; i++)
                replies[i] = ReplyBuffer.Copy(result);
            foreach (ref ReplyBuffer reply in replies.AsSpan())
                reply.Dispose();
        }

        // The first round fills the pool, and other tests take from it.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, Rounds / 10 * replies.Length * result.Length);
    }

    [Fact]
    public void A_disposed_reply_cannot_be_read()
    {
        ReplyBuffer reply = ReplyBuffer.Copy([1]);
        reply.Dispose();
        reply.Dispose();

        Assert.Throws<ArgumentOutOfRangeException>(() => reply.Bytes);
    }
}
