using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace ReplicatedState.Runtime.Storage;

/// <summary>
/// The file systems of Linux and macOS. It uses system calls, because .NET's own file classes report success even if fsync failed.
/// </summary>
/// <remarks>An operation that needs a file descriptor waits up to ten seconds for a free one.</remarks>
public sealed class PosixDisk : IDisk
{
#pragma warning disable RS0030 // Nothing signals a free descriptor, and simulations don't use this disk.
    private readonly DescriptorWait _descriptors = new(Thread.Sleep);
#pragma warning restore RS0030

    /// <summary>A node asks for the same path every second, and allocates nothing at rest.</summary>
    private DriveInfo? _lastDrive;

    /// <summary>Creates it; holds no resources.</summary>
    /// <exception cref="PlatformNotSupportedException">The process is not a 64-bit one, or runs on Windows.</exception>
    public PosixDisk()
    {
        // Only in a 64-bit process does off_t have 64 bits in the C library's plain entry points.
        if (!Environment.Is64BitProcess || OperatingSystem.IsWindows())
            throw new PlatformNotSupportedException("PosixDisk needs a 64-bit process on Linux or macOS.");
    }

    internal bool OnlyReads { get; init; }

    /// <inheritdoc/>
    public IStorageFile Open(string path, FileOpenMode mode)
    {
        int flags = mode switch
        {
            FileOpenMode.Existing => OnlyReads ? PosixCalls.ReadOnly : PosixCalls.ReadWrite,
            FileOpenMode.ExistingOrNew => PosixCalls.ReadWrite | PosixCalls.Create,
            FileOpenMode.New => PosixCalls.ReadWrite | PosixCalls.Create | PosixCalls.Exclusive,
            _ => throw new ArgumentOutOfRangeException(nameof(mode), mode, null),
        };
        return new PosixFile(path, OpenHandle(path, flags, "open the file"));
    }

    /// <inheritdoc/>
    public bool FileExists(string path) => Exists(path) && !Directory.Exists(path);

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => Exists(path + "/.");

    /// <inheritdoc/>
    public void CreateDirectory(string path)
    {
        string full = Path.GetFullPath(path);
        if (DirectoryExists(full))
            return;
        string? parent = Path.GetDirectoryName(full);
        if (parent is not null)
            CreateDirectory(parent);
        Attempt("create the directory", full, () => Directory.CreateDirectory(full));
        if (parent is not null)
            SyncDirectory(parent);
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> ListFiles(string directory) => List(directory, Directory.GetFiles);

    /// <inheritdoc/>
    public IReadOnlyList<string> ListDirectories(string directory) => List(directory, Directory.GetDirectories);

    /// <inheritdoc/>
    public void Delete(string path)
    {
        if (PosixCalls.Unlink(path) != 0)
            throw PosixError.Last("delete the file", path);
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path) => Attempt("delete the directory", path, () => Directory.Delete(path, recursive: true));

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        if (PosixCalls.Rename(from, to) != 0)
            throw PosixError.Last($"rename {from}", to);
    }

    /// <inheritdoc/>
    public void SyncDirectory(string path)
    {
        using SafeFileHandle handle = OpenHandle(path, PosixCalls.ReadOnly, "open the directory");
        if (PosixCalls.SyncAll(handle) != 0)
            throw PosixError.Last("make the entries of the directory durable", path);
    }

    /// <inheritdoc/>
    public long FreeBytes(string path) => AskDrive("ask for the free space", path, static drive => drive.AvailableFreeSpace);

    /// <inheritdoc/>
    public long TotalBytes(string path) => AskDrive("ask for the size of the file system", path, static drive => drive.TotalSize);

    /// <inheritdoc/>
    public IDisposable Lock(string path)
    {
        SafeFileHandle handle = OpenHandle(path, PosixCalls.ReadWrite | PosixCalls.Create, "open the lock file");
        var file = new PosixFile(path, handle);
        try
        {
            if (PosixCalls.Lock(handle, PosixCalls.LockExclusiveNonBlocking) != 0)
            {
                throw Marshal.GetLastPInvokeError() == PosixError.WouldBlock
                    ? LockHeld(path, Holder(file))
                    : PosixError.Last("lock the file", path);
            }

            file.SetLength(0);
            file.Write(0, Encoding.ASCII.GetBytes(Environment.ProcessId.ToString(CultureInfo.InvariantCulture)));
            return new HeldLock(handle, file);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public IDisposable? LockDirectory(string path)
    {
        SafeFileHandle handle;
        try
        {
            handle = OpenHandle(path, PosixCalls.ReadOnly, "open the directory");
        }
        catch (StorageFailedException error) when (!error.IsOutOfDescriptors)
        {
            return null; // its store reports that, unless it is only missing
        }

        if (PosixCalls.Lock(handle, PosixCalls.LockExclusiveNonBlocking) == 0)
            return new HeldLock(handle, new PosixFile(path, handle));

        // NFS locks only what is open for writing.
        bool isHeld = Marshal.GetLastPInvokeError() == PosixError.WouldBlock;
        handle.Dispose();
        if (!isHeld)
            return null;
        throw new StorageFailedException(
            $"The volume at {path} is in use already, and sharing it would destroy it. Is it mounted for another node too, "
            + "or as both raft/ and snap/?")
        {
            IsInUse = true,
        };
    }

    internal static StorageFailedException LockHeld(string path, string holder) => new(
        $"The data directory {Path.GetDirectoryName(path)} is in use by another process{holder}: "
        + "two nodes on one directory would destroy it. Stop the other process, or give this node a data directory of its own.")
    {
        IsInUse = true,
    };

    private static string Holder(PosixFile file)
    {
        Span<byte> digits = stackalloc byte[20];
        int length = file.Read(0, digits);
        return long.TryParse(digits[..length], CultureInfo.InvariantCulture, out long id) ? $" (process {id})" : "";
    }

    private SafeFileHandle OpenHandle(string path, int flags, string what) => _descriptors.Repeat(() =>
    {
        SafeFileHandle handle = PosixCalls.Open(path, flags);
        if (!handle.IsInvalid)
            return handle;
        int errno = Marshal.GetLastPInvokeError();
        handle.Dispose();
        throw PosixError.From(errno, what, path);
    });

    /// <summary>
    /// Returns false only for a definite "no such file": a directory that can't be read must never look like an empty one.
    /// </summary>
    private static bool Exists(string path)
    {
        if (PosixCalls.Access(path, 0) == 0)
            return true;
        int errno = Marshal.GetLastPInvokeError();
        return errno is PosixError.NoEntry or PosixError.NotADirectory ? false : throw PosixError.From(errno, "look for the file", path);
    }

    private IReadOnlyList<string> List(string directory, Func<string, string[]> list)
    {
        if (!DirectoryExists(directory))
            return [];
        string[] names = [];
        Attempt("list the directory", directory, () => names = list(directory));
        return DirectoryListing.NamesOf(names);
    }

    private long AskDrive(string what, string path, Func<DriveInfo, long> figure)
    {
        try
        {
            return figure(_lastDrive is { } last && last.Name == path ? last : _lastDrive = new DriveInfo(path));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw PosixError.From(error, what, path);
        }
    }

    private void Attempt(string what, string path, Action action) => _descriptors.Repeat(() =>
    {
        try
        {
            action();
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw PosixError.From(error, what, path);
        }
    });

    /// <summary>
    /// Unlocks the file explicitly before closing it. A process that is being started holds copies of all descriptors until it runs its own
    /// program, and would keep the lock until then.
    /// </summary>
    private sealed class HeldLock(SafeFileHandle handle, PosixFile file) : IDisposable
    {
        private bool _isReleased;

        public void Dispose()
        {
            if (_isReleased)
                return;
            _isReleased = true;
            _ = PosixCalls.Lock(handle, PosixCalls.Unlock); // if this fails, closing the file unlocks it
            file.Dispose();
        }
    }
}
