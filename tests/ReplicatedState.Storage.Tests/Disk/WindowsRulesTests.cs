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
}
