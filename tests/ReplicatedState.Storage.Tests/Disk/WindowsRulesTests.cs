using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.Tests.Disk;

/// <summary>What is passed to Windows, and how its errors are judged. No test calls Windows itself.</summary>
public sealed class WindowsRulesTests
{
    [Theory]
    [InlineData(@"C:\", @"\\?\C:\")]
    [InlineData(@"C:\mounts\ssd\node 1", @"\\?\C:\mounts\ssd\node 1\")]
    [InlineData(@"\\server\share", @"\\?\UNC\server\share\")]
    [InlineData(@"\\server\share\data\", @"\\?\UNC\server\share\data\")]
    [InlineData(@"\\?\UNC\server\share", @"\\?\UNC\server\share\")]
    [InlineData(@"\\?\Volume{1}\data", @"\\?\Volume{1}\data\")]
    [InlineData(@"\\.\D:\data", @"\\.\D:\data\")]
    public void Windows_is_asked_about_the_directory_itself_and_not_its_drive(string path, string passed) =>
        Assert.Equal(passed, WindowsRules.ExtendedDirectory(path));

    [Theory]
    [InlineData(1, true)] // ERROR_INVALID_FUNCTION
    [InlineData(50, true)] // ERROR_NOT_SUPPORTED
    [InlineData(5, false)] // ERROR_ACCESS_DENIED
    [InlineData(64, false)] // ERROR_NETNAME_DELETED
    [InlineData(1117, false)] // ERROR_IO_DEVICE
    public void A_missing_operation_is_told_from_a_failed_one(int error, bool isUnsupported) =>
        Assert.Equal(isUnsupported, WindowsRules.IsUnsupported(error));

    [Theory]
    [InlineData(21)] // ERROR_NOT_READY
    [InlineData(53)] // ERROR_BAD_NETPATH
    [InlineData(1117)] // ERROR_IO_DEVICE
    public void A_file_that_cannot_be_reached_is_not_missing(int error)
    {
        Assert.Throws<IOException>(() => WindowsRules.UnlessMissing(() => throw Failure(error)));

        Assert.Null(WindowsRules.UnlessMissing(static () => throw new FileNotFoundException()));
        Assert.Null(WindowsRules.UnlessMissing(static () => throw new DirectoryNotFoundException()));
    }

    [Theory]
    [InlineData(5)]
    [InlineData(32)]
    [InlineData(33)]
    public void An_operation_is_repeated_until_another_process_has_closed_the_file(int error)
    {
        int attempts = 0;

        WindowsRules.RetryWhileInUse(() => _ = ++attempts < 4 ? throw Failure(error) : 0, pause: static _ => { });

        Assert.Equal(4, attempts);
    }

    [Theory]
    [InlineData(32, 2047)]
    [InlineData(112, 0)] // ERROR_DISK_FULL
    [InlineData(1117, 0)] // ERROR_IO_DEVICE
    public void A_file_that_stays_open_fails_after_two_seconds_and_other_errors_at_once(int error, int expectedMs)
    {
        int waitedMs = 0;

        Assert.Throws<IOException>(() => WindowsRules.RetryWhileInUse(() => throw Failure(error), pause: ms => waitedMs += ms));

        Assert.Equal(expectedMs, waitedMs);
    }

    private static IOException Failure(int error) => new("It failed.", unchecked((int)0x80070000) | error);
}
