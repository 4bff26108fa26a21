using ReplicatedState.Transport.Grpc;
using ReplicatedState.Transport.Peers;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Peers;

public sealed class LaneQueueTests
{
    private const int FrameBytes = 200_000;

    [Fact]
    public void A_queue_that_has_refused_a_frame_takes_the_next_one_only_when_it_is_empty()
    {
        var options = new GrpcTransportOptions { MaxMessageSize = FrameBytes, LaneQueueBytesMax = 3 * FrameBytes };
        var queue = new LaneQueue(options.ToSettings(TimeProvider.System));
        queue.Open(FrameBytes);
        Assert.Equal([true, true, true, false], [Add(), Add(), Add(), Add()]);

        Assert.Equal([false, false, true], [SendAndAdd(), SendAndAdd(), SendAndAdd()]);

        Assert.True(Add());
        queue.Close();

        bool Add() => queue.TryAdd(Frame.Of(new byte[FrameBytes]));

        bool SendAndAdd()
        {
            var message = new FramesMessage();
            Assert.True(queue.TryFill(message, out _));
            message.Clear();
            return Add();
        }
    }
}
