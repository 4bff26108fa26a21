namespace ReplicatedState.Runtime.Storage;

/// <summary>The decisions of <see cref="WindowsDisk"/> that need no call of Windows, so that tests run them on every system.</summary>
internal static class WindowsRules
{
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
}
