using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace ReplicatedState.Runtime.Storage;

/// <summary>The file systems of Windows: FlushFileBuffers for content and directories, write-through renames.</summary>
[SupportedOSPlatform("windows")]
public sealed partial class WindowsDisk : IDisk
{
    private const uint GenericReadAndWrite = 0xC0000000;
    private const uint ShareEverything = 7;
    private const uint OpenExisting = 3;
    private const uint BackupSemantics = 0x02000000;
    private const uint ReplaceExistingAndWriteThrough = 1 | 8;
    private const int Win32Facility = unchecked((int)0x80070000);

    internal bool OnlyReads { get; init; }

    /// <inheritdoc/>
    public IStorageFile Open(string path, FileOpenMode mode)
    {
        FileMode fileMode = mode switch
        {
            FileOpenMode.Existing => FileMode.Open,
            FileOpenMode.ExistingOrNew => FileMode.OpenOrCreate,
            FileOpenMode.New => FileMode.CreateNew,
            _ => throw new ArgumentOutOfRangeException(nameof(mode), mode, null),
        };
        FileAccess access = OnlyReads && mode == FileOpenMode.Existing ? FileAccess.Read : FileAccess.ReadWrite;
        FileStream? stream = null;
        Attempt("open the file", path, () =>
            stream = new FileStream(path, fileMode, access, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0));
        return new WindowsFile(stream!);
    }

    /// <inheritdoc/>
    public bool FileExists(string path) => AttributesOf(path)?.HasFlag(FileAttributes.Directory) == false;

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => AttributesOf(path)?.HasFlag(FileAttributes.Directory) == true;

    /// <inheritdoc/>
    public void CreateDirectory(string path) => Attempt("create the directory", path, () => Directory.CreateDirectory(path));

    /// <inheritdoc/>
    public IReadOnlyList<string> ListFiles(string directory) => List(directory, Directory.GetFiles);

    /// <inheritdoc/>
    public IReadOnlyList<string> ListDirectories(string directory) => List(directory, Directory.GetDirectories);

    /// <inheritdoc/>
    public void Delete(string path)
    {
        if (!FileExists(path))
            throw new StorageFailedException($"Can't delete the file: {path}: there is none.");
        Attempt("delete the file", path, new FileInfo(path).Delete);
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path) => Attempt("delete the directory", path, () => Directory.Delete(path, recursive: true));

    /// <inheritdoc/>
    public void Rename(string from, string to) => Attempt($"rename {from}", to, () =>
    {
        if (MoveFileEx(Native(from), Native(to), ReplaceExistingAndWriteThrough))
            return;
        int error = Marshal.GetLastPInvokeError();
        throw new IOException(Describe(error), Win32Facility | error);
    });

    /// <inheritdoc/>
    public void SyncDirectory(string path)
    {
        using SafeFileHandle handle =
            CreateFile(NativeDirectory(path), GenericReadAndWrite, ShareEverything, 0, OpenExisting, BackupSemantics, 0);
        if (!handle.IsInvalid && WindowsFile.FlushFileBuffers(handle.DangerousGetHandle()))
            return;
        // An SMB share can't flush a directory. There, the server decides when entries are durable.
        int error = Marshal.GetLastPInvokeError();
        if (!WindowsRules.IsUnsupported(error))
            throw Failed("make the entries of the directory durable", path, error);
    }

    /// <inheritdoc/>
    public long FreeBytes(string path) => SpaceOf(path).Free;

    /// <inheritdoc/>
    public long TotalBytes(string path) => SpaceOf(path).Total;

    /// <inheritdoc/>
    public IDisposable Lock(string path)
    {
        const int sharingViolation = Win32Facility | 32;
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
        }
        catch (IOException error) when (error.HResult == sharingViolation)
        {
            throw PosixDisk.LockHeld(path, "");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Failed("lock the file", path, error);
        }
    }

    internal static StorageFailedException Failed(string what, string path, Exception error) =>
        new($"Can't {what}: {path}: {error.Message}", error)
        {
            IsOutOfSpace = IsOutOfSpace(error.HResult & 0xFFFF),
        };

    internal static StorageFailedException Failed(string what, string path, int error) =>
        new($"Can't {what}: {path}: {Describe(error)}")
        {
            IsOutOfSpace = IsOutOfSpace(error),
        };

    private static string Describe(int error) => $"{Marshal.GetPInvokeErrorMessage(error)} (error {error}).";

    /// <summary>ERROR_HANDLE_DISK_FULL, ERROR_DISK_FULL, ERROR_DISK_QUOTA_EXCEEDED.</summary>
    private static bool IsOutOfSpace(int error) => error is 39 or 112 or 1295;

    private static string Native(string path) => WindowsRules.Extended(Path.GetFullPath(path));

    private static string NativeDirectory(string path) => WindowsRules.ExtendedDirectory(Path.GetFullPath(path));

    private static FileAttributes? AttributesOf(string path)
    {
        FileAttributes? found = null;
#pragma warning disable RS0030 // FileInfo takes a device that isn't ready for a missing file.
        Attempt("look for the file", path, () => found = WindowsRules.UnlessMissing(() => File.GetAttributes(path)));
#pragma warning restore RS0030
        return found;
    }

    /// <summary>Asks the directory itself. DriveInfo refuses a share, and measures the wrong volume below a mount point.</summary>
    private (long Free, long Total) SpaceOf(string path) =>
        GetDiskFreeSpaceEx(NativeDirectory(FileExists(path) ? Path.Combine(path, "..") : path), out long free, out long total, out _)
            ? (free, total)
            : throw Failed("ask for the free space", path, Marshal.GetLastPInvokeError());

    private IReadOnlyList<string> List(string directory, Func<string, string[]> list)
    {
        if (!DirectoryExists(directory))
            return [];
        string[] names = [];
        Attempt("list the directory", directory, () => names = list(directory));
        return DirectoryListing.NamesOf(names);
    }

    private static void Attempt(string what, string path, Action action)
    {
        try
        {
#pragma warning disable RS0030 // Windows gives no signal when another process closes a file, and simulations don't use this disk.
            WindowsRules.RetryWhileInUse(action, Thread.Sleep);
#pragma warning restore RS0030
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Failed(what, path, error);
        }
    }

    [LibraryImport("kernel32", EntryPoint = "GetDiskFreeSpaceExW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetDiskFreeSpaceEx(string directory, out long freeForCaller, out long total, out long free);

    [LibraryImport("kernel32", EntryPoint = "MoveFileExW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool MoveFileEx(string from, string to, uint flags);

    [LibraryImport("kernel32", EntryPoint = "CreateFileW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    private static partial SafeFileHandle CreateFile(
        string path, uint access, uint share, nint security, uint disposition, uint flags, nint template);
}
