using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.Tests.Disk;

/// <summary>The errors are made up: a real shortage would hit the whole test process.</summary>
public sealed class DescriptorWaitTests
{
    [Theory]
    [InlineData(23)] // ENFILE
    [InlineData(24)] // EMFILE
    public void An_operation_is_repeated_until_a_descriptor_is_free(int errno)
    {
        int attempts = 0;

        int result = new DescriptorWait(pause: static _ => { }).Repeat(() => ++attempts < 4 ? throw Failure(errno) : attempts);

        Assert.Equal(4, result);
    }

    [Theory]
    [InlineData(24, 10_000)]
    [InlineData(5, 0)] // EIO
    [InlineData(28, 0)] // ENOSPC
    public void A_lasting_shortage_fails_after_ten_seconds_and_other_errors_at_once(int errno, int expectedMs)
    {
        int waitedMs = 0;

        StorageFailedException error = Assert.Throws<StorageFailedException>(
            () => new DescriptorWait(pause: ms => waitedMs += ms).Repeat<int>(() => throw Failure(errno)));

        Assert.Equal(expectedMs, waitedMs);
        Assert.Contains($"errno {errno}", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_shortage_is_waited_for_only_once()
    {
        int waitedMs = 0;
        var wait = new DescriptorWait(pause: ms => waitedMs += ms);

        for (int shortage = 1; shortage <= 2; shortage++)
        {
            for (int operation = 0; operation < 3; operation++)
                Assert.Throws<StorageFailedException>(() => wait.Repeat<int>(static () => throw Failure(24)));
            Assert.Equal(shortage * 10_000, waitedMs);
            wait.Repeat(static () => true);
        }
    }

    private static StorageFailedException Failure(int errno) => PosixError.From(errno, "open the file", "/data/raft/1");
}
