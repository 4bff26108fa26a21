namespace ReplicatedState.Runtime.Storage;

/// <summary>The decisions of <see cref="WindowsDisk"/> that need no call of Windows, so that tests run them on every system.</summary>
internal static class WindowsRules
{
    private const int PauseMsMax = 1024;

    /// <summary>A full path in the form that has no limit of 260 characters. .NET does this only for its own calls.</summary>
    public static string Extended(string fullPath) => fullPath switch
    {
        ['\\', '\\', '?' or '.', '\\', ..] => fullPath,
        ['\\', '\\', .. var share] => @"\\?\UNC\" + share,
        _ => @"\\?\" + fullPath,
    };

    /// <summary>A directory with the final backslash that the root of a share or a volume needs.</summary>
    public static string ExtendedDirectory(string fullPath) => Extended(fullPath).TrimEnd('\\') + '\\';

    /// <summary>ERROR_INVALID_FUNCTION, ERROR_NOT_SUPPORTED: the file system has no such operation. No data was lost.</summary>
    public static bool IsUnsupported(int error) => error is 1 or 50;

    /// <summary>
    /// Null if the file or its directory is missing. <c>File.Exists</c> also denies a file on a share that is briefly unreachable, and the
    /// node would take its data for lost.
    /// </summary>
    public static FileAttributes? UnlessMissing(Func<FileAttributes> read)
    {
        try
        {
            return read();
        }
        catch (IOException error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>
    /// Repeats an operation for two seconds while its file seems open elsewhere: virus scanners and indexers open each new file briefly.
    /// </summary>
    /// <param name="operation">Throws an exception with the Windows error in its HResult.</param>
    /// <param name="pause">Waits that many milliseconds.</param>
    public static void RetryWhileInUse(Action operation, Action<int> pause)
    {
        for (int pauseMs = 1; ; pauseMs *= 2)
        {
            try
            {
                operation();
                return;
            }
            catch (Exception error) when (pauseMs <= PauseMsMax && MayBeInUse(error.HResult))
            {
                pause(pauseMs);
            }
        }
    }

    /// <summary>ERROR_ACCESS_DENIED, which a rename over an open file gets, ERROR_SHARING_VIOLATION, ERROR_LOCK_VIOLATION.</summary>
    private static bool MayBeInUse(int result) => (uint)result is 0x80070005 or 0x80070020 or 0x80070021;
}
