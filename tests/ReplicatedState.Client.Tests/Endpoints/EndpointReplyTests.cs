using System.Runtime.CompilerServices;

namespace ReplicatedState.Client.Tests.Endpoints;

public sealed class EndpointReplyTests
{
    [Fact]
    public void A_reply_fits_a_cache_line() => Assert.InRange(Unsafe.SizeOf<EndpointReply>(), 1, 64);

    [Fact]
    public void Setting_one_field_keeps_the_others_and_leaves_the_original_alone()
    {
        using ReplyBuffer body = ReplyBuffer.Copy([1, 2]);
        var first =
            new EndpointReply { Index = 7, Code = "c", Body = body, Message = "m", Term = 3, LeaderName = "n", LeaderAddress = "a" };

        EndpointReply second = first with { Message = null, Index = 8 };

        Assert.Equal((7ul, 3ul, "c", "m", "n", "a"), Fields(first));
        Assert.Equal((8ul, 3ul, "c", null, "n", "a"), Fields(second));
        Assert.Equal([1, 2], second.Body.Bytes.ToArray());

        static (ulong, ulong, string?, string?, string?, string?) Fields(EndpointReply reply) =>
            (reply.Index, reply.Term, reply.Code, reply.Message, reply.LeaderName, reply.LeaderAddress);
    }
}
