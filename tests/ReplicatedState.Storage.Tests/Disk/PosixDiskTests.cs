using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.Tests.Disk;

public sealed partial class PosixDiskTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly IDisk _disk = LocalDisk.ForThisSystem();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_file_reads_back_what_was_written_at_each_offset()
    {
        using IStorageFile file = _disk.Open(In("file"), FileOpenMode.New);
        file.Write(10, "ten"u8);
        file.Write(0, "zero"u8);
        file.SyncData();
        byte[] content = new byte[20];
        Assert.Equal(13, file.Read(0, content));
        Assert.Equal("zero\0\0\0\0\0\0ten"u8.ToArray(), content[..13]);
        Assert.Equal(13, file.Length);
        file.SetLength(4);
        Assert.Equal(0, file.Read(4, content));
    }

    [Fact]
    public void What_an_operating_system_adds_to_a_directory_is_not_listed()
    {
        foreach (string name in new[] { ".DS_Store", "._1.backup", "1.backup", "Desktop.ini", "Thumbs.db", ".hidden" })
            File.WriteAllText(In(name), "");
        foreach (string name in new[] { ".fseventsd", "$RECYCLE.BIN", "System Volume Information", "raft" })
            Directory.CreateDirectory(In(name));

        Assert.Equal([".hidden", "1.backup"], _disk.ListFiles(_directory));
        Assert.Equal(["raft"], _disk.ListDirectories(_directory));
    }

    /// <summary>Only Windows refuses to rename over an open file.</summary>
    [Fact]
    public async Task A_file_is_replaced_although_a_virus_scanner_has_it_open_for_a_moment()
    {
        _disk.Replace(In("file"), "old"u8);
        Task replacing;
        using (new FileStream(In("file"), FileMode.Open, FileAccess.Read, FileShare.Read))
        {
            replacing = Task.Run(() => _disk.Replace(In("file"), "new"u8));
            Assert.True(SpinWait.SpinUntil(() => replacing.IsCompleted || File.Exists(In("file.new")), TimeSpan.FromMinutes(1)));
            await Task.Delay(100);
        }

        await replacing;
        Assert.Equal("new", File.ReadAllText(In("file")));
    }

    [Fact]
    public void The_questions_of_a_node_at_rest_allocate_nothing()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has a disk of its own.");
        string directory = _directory, file = In("file");
        _disk.Open(file, FileOpenMode.New).Dispose();
        Assert.True(Ask());
        long before = GC.GetAllocatedBytesForCurrentThread();

        bool isPlausible = Ask();

        Assert.Equal((0, true), (GC.GetAllocatedBytesForCurrentThread() - before, isPlausible));
        Assert.False(_disk.FileExists(directory));

        bool Ask() => _disk.FileExists(file) && _disk.FreeBytes(directory) <= _disk.TotalBytes(directory);
    }

    [Fact]
    public void Each_open_mode_creates_or_refuses_files_as_documented()
    {
        Assert.Throws<StorageFailedException>(() => _disk.Open(In("file"), FileOpenMode.Existing));
        _disk.Open(In("file"), FileOpenMode.New).Dispose();
        Assert.Throws<StorageFailedException>(() => _disk.Open(In("file"), FileOpenMode.New));
        _disk.Open(In("file"), FileOpenMode.Existing).Dispose();
        _disk.Open(In("file"), FileOpenMode.ExistingOrNew).Dispose();
    }

    [Fact]
    public void A_mapped_file_and_the_file_show_the_same_bytes()
    {
        using IStorageFile file = _disk.Open(In("mapped"), FileOpenMode.New);
        file.Write(0, new byte[5000]);
        using (IMappedFile mapped = file.Map(5000))
        {
            "through memory"u8.CopyTo(mapped.Bytes[100..]);
            mapped.Sync();
        }

        byte[] content = new byte[14];
        file.Read(100, content);
        Assert.Equal("through memory"u8.ToArray(), content);
    }

    [Fact]
    public void Files_and_directories_are_listed_separately_and_sorted()
    {
        _disk.CreateDirectory(In("b/deep"));
        _disk.Open(In("c"), FileOpenMode.New).Dispose();
        _disk.Open(In("a"), FileOpenMode.New).Dispose();
        Assert.Equal(["a", "c"], _disk.ListFiles(_directory));
        Assert.Equal(["b"], _disk.ListDirectories(_directory));
        Assert.Empty(_disk.ListFiles(In("nowhere")));
        Assert.True(_disk.FileExists(In("a")));
        Assert.False(_disk.FileExists(In("b")));
        Assert.True(_disk.DirectoryExists(In("b")));
        Assert.False(_disk.DirectoryExists(In("a")));
    }

    [Fact]
    public void A_rename_replaces_an_existing_file()
    {
        Write("old", "old");
        Write("new", "new");
        _disk.Rename(In("new"), In("old"));
        _disk.SyncDirectory(_directory);
        using IStorageFile file = _disk.Open(In("old"), FileOpenMode.Existing);
        byte[] content = new byte[3];
        file.Read(0, content);
        Assert.Equal("new"u8.ToArray(), content);
        Assert.False(_disk.FileExists(In("new")));
    }

    [Fact]
    public void An_error_names_the_file_the_errno_and_its_meaning()
    {
        StorageFailedException error = Assert.Throws<StorageFailedException>(() => _disk.Open(In("missing"), FileOpenMode.Existing));
        Assert.Contains(In("missing"), error.Message, StringComparison.Ordinal);
        Assert.Contains("errno 2", error.Message, StringComparison.Ordinal);
        Assert.Throws<StorageFailedException>(() => _disk.Delete(In("missing")));
        Assert.Throws<StorageFailedException>(() => _disk.Rename(In("missing"), In("target")));
        Assert.Throws<StorageFailedException>(() => _disk.SyncDirectory(In("missing")));
    }

    [Fact]
    public void A_full_device_is_reported_as_such()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "/dev/full is Linux's");
        using IStorageFile full = _disk.Open("/dev/full", FileOpenMode.Existing);
        StorageFailedException error = Assert.Throws<StorageFailedException>(() => full.Write(0, new byte[512]));
        Assert.Contains("/dev/full", error.Message, StringComparison.Ordinal);
        Assert.Contains("free space", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_errno_in_an_exception_of_dotnet_is_recognized()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "/dev/full is Linux's");
        File.WriteAllText(In("file"), "");
        IOException full = Assert.Throws<IOException>(static () => File.WriteAllText("/dev/full", "x"));

        Assert.Contains("errno 17", Assert.Throws<StorageFailedException>(() => _disk.CreateDirectory(In("file"))).Message);
        Assert.True(PosixError.From(full, "create the directory", In("folder")).IsOutOfSpace);
    }

    [Fact]
    public void The_space_of_the_file_system_is_known()
    {
        long free = _disk.FreeBytes(_directory);
        Assert.InRange(free, 1, _disk.TotalBytes(_directory));
    }

    [Fact]
    public void A_lock_is_held_once_and_released()
    {
        using (_disk.Lock(In("LOCK")))
        {
            StorageFailedException refused = Assert.Throws<StorageFailedException>(() => _disk.Lock(In("LOCK")));
            Assert.Contains("in use by another process", refused.Message, StringComparison.Ordinal);
        }

        _disk.Lock(In("LOCK")).Dispose();
    }

    [Theory]
    [InlineData("raft")]
    [InlineData("snap")]
    public void Two_data_directories_cannot_use_one_volume_at_once(string folder)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs locks of directories");
        _disk.CreateDirectory(In($"n1/{folder}"));
        _disk.CreateDirectory(In("n2"));
        Directory.CreateSymbolicLink(In($"n2/{folder}"), In($"n1/{folder}"));

        using (DataDirectory.Open(_disk, In("n1")))
        {
            StorageFailedException refused = Assert.Throws<StorageFailedException>(() => DataDirectory.Open(_disk, In("n2")));
            Assert.Contains($"n2/{folder} is in use already", refused.Message, StringComparison.Ordinal);
            Assert.True(refused.IsInUse);
        }

        DataDirectory.Open(_disk, In("n2")).Dispose();
    }

    [Fact]
    public void A_lock_keeps_another_process_out()
    {
        Assert.SkipUnless(System.IO.File.Exists("/usr/bin/flock"), "needs flock(1) of util-linux");
        using IDisposable held = _disk.Lock(In("LOCK"));
        Assert.NotEqual(0, RunFlock());
        held.Dispose();
        Assert.Equal(0, RunFlock());
    }

    /// <summary>A child process has such a copy between fork and exec.</summary>
    [Fact]
    public void A_released_lock_is_free_even_if_another_process_inherited_its_descriptor()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs /proc");
        IDisposable held = _disk.Lock(In("LOCK"));

        // Other tests close descriptors meanwhile. LinkTarget is null for a link that is gone, where ResolveLinkTarget throws.
        string own = Directory.GetFiles("/proc/self/fd").Single(link => new FileInfo(link).LinkTarget == In("LOCK"));
        using var copy = new SafeFileHandle(Duplicate(int.Parse(Path.GetFileName(own), CultureInfo.InvariantCulture)), ownsHandle: true);
        Assert.False(copy.IsInvalid);

        held.Dispose();

        _disk.Lock(In("LOCK")).Dispose();
    }

    [LibraryImport("libc", EntryPoint = "dup")]
    private static partial int Duplicate(int descriptor);

    private int RunFlock()
    {
        using Process flock = Process.Start("/usr/bin/flock", ["--nonblock", In("LOCK"), "true"]);
        Assert.True(flock.WaitForExit(TimeSpan.FromSeconds(30)));
        return flock.ExitCode;
    }

    private void Write(string name, string content)
    {
        using IStorageFile file = _disk.Open(In(name), FileOpenMode.ExistingOrNew);
        file.Write(0, System.Text.Encoding.UTF8.GetBytes(content));
    }

    private string In(string name) => Path.Combine(_directory, name);
}
