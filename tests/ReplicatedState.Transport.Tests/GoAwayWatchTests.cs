using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client.Grpc;

namespace ReplicatedState.Transport.Tests;

public sealed class GoAwayWatchTests
{
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(5);
    private static readonly byte[] Settings = [0, 0, 0, 4, 0, 0, 0, 0, 0];
    private static readonly byte[] GoAway = [0, 0, 8, 7, 0, 0, 0, 0, 0, 0x7F, 0xFF, 0xFF, 0xFF, 0, 0, 0, 0];

    // Every byte of its payload could be the type of a GOAWAY.
    private static readonly byte[] Data = [0, 1, 7, 0, 0, 0, 0, 0, 7, .. Enumerable.Repeat<byte>(7, 263)];

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(9)]
    [InlineData(1000)]
    public async Task Only_a_go_away_frame_lets_silence_close_the_connection_wherever_reads_end(int readBytes)
    {
        Assert.False(await IsClosedAfterAsync([.. Settings, .. Data, .. Settings, .. Data]));
        Assert.True(await IsClosedAfterAsync([.. Settings, .. Data, .. Settings, .. GoAway, .. Data]));

        async Task<bool> IsClosedAfterAsync(byte[] frames)
        {
            var connection = new MemoryStream(frames);
            await using var watch = new GoAwayWatch(connection, SilenceMax, _time);
            var read = new MemoryStream();
            byte[] buffer = new byte[readBytes];
            while (await watch.ReadAsync(buffer) is var count and > 0)
                read.Write(buffer, 0, count);
            Assert.Equal(frames, read.ToArray());
            _time.Advance(SilenceMax);
            return !connection.CanRead;
        }
    }

    [Fact]
    public async Task A_connection_stays_open_after_a_go_away_while_bytes_arrive()
    {
        var connection = new MemoryStream([.. GoAway, .. Data]);
        await using var watch = new GoAwayWatch(connection, SilenceMax, _time);
        for (int i = 0; i < 5; i++)
        {
            await watch.ReadExactlyAsync(new byte[20]);
            _time.Advance(SilenceMax * 0.9);
        }

        Assert.True(connection.CanRead);
        _time.Advance(SilenceMax * 0.1);
        IOException failure = await Assert.ThrowsAsync<IOException>(async () => await watch.ReadExactlyAsync(new byte[1]));
        Assert.IsType<TimeoutException>(failure.InnerException);
    }
}
