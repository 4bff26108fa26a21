namespace ReplicatedState.Runtime.Storage;

/// <summary>Finds the <see cref="IDisk"/> of the operating system that this process runs on.</summary>
public static class LocalDisk
{
    /// <summary>The file systems of this host.</summary>
    /// <exception cref="PlatformNotSupportedException">The process is not a 64-bit one.</exception>
    public static IDisk ForThisSystem() => OperatingSystem.IsWindows() ? new WindowsDisk() : new PosixDisk();

    /// <summary>The same, but it opens existing files only for reading. For tools, whose user or mount may allow no more.</summary>
    internal static IDisk ForReading() =>
        OperatingSystem.IsWindows() ? new WindowsDisk { OnlyReads = true } : new PosixDisk { OnlyReads = true };
}
