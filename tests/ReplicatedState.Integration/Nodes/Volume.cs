using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ReplicatedState.Integration.Nodes;

/// <summary>A temporary directory on which a test can mount a small file system of its own.</summary>
internal sealed partial class Volume : IDisposable
{
    private const string CannotMount = "!!! NOT TESTED ON A REAL FILE SYSTEM: that needs Linux, root, loop devices and mkfs.ext4.";
    private readonly string _root = Directory.CreateTempSubdirectory("volume-").FullName;
    private bool _isMounted;

    public Volume() => Directory.CreateDirectory(MountPoint);

    public string MountPoint => Path.Combine(_root, "mount");

    private string Image => Path.Combine(_root, "image");

    public void MountTmpfs() =>
        Assert.SkipUnless(_isMounted = Run("mount", "-t", "tmpfs", "-o", "size=96m", "tmpfs", MountPoint), CannotMount);

    public void MountExt4() => Assert.SkipUnless(Run("mkfs.ext4", "-q", "-b", "4096", Image, "128m") && MountImage(), CannotMount);

    /// <summary>Shuts ext4 down without writing its data or its journal, as a power cut does. Every later operation fails.</summary>
    public void CutPower()
    {
        const nuint Shutdown = 0x8004587D; // EXT4_IOC_SHUTDOWN
        uint noLogFlush = 2;
        string path = Path.Combine(MountPoint, "switch");
        using SafeFileHandle file = File.OpenHandle(path, FileMode.Create, FileAccess.Write);
        int descriptor = (int)file.DangerousGetHandle();

        // The call stops whichever file system holds the open file, so that must be this image.
        string mount = File.ReadLines($"/proc/self/fdinfo/{descriptor}").Select(line => line.Split('\t')).Single(f => f[0] == "mnt_id:")[1];
        string device = File.ReadLines("/proc/self/mountinfo").Select(line => line.Split(' ')).Single(fields => fields[0] == mount)[2];
        Assert.Equal(Image, File.ReadAllText($"/sys/dev/block/{device}/loop/backing_file").Trim());
        Assert.Equal(0, Ioctl(descriptor, Shutdown, ref noLogFlush));
    }

    /// <summary>Mounts the image again, with what had reached it.</summary>
    public void PowerOn()
    {
        Assert.True(Run("umount", MountPoint));

        // The stopped file system lives on in mount namespaces that were created meanwhile, and mounting the same file would return it.
        File.Copy(Image, Image + ".copy");
        File.Move(Image + ".copy", Image, overwrite: true);
        Assert.True(MountImage());
    }

    public void Dispose()
    {
        Assert.True(!_isMounted || Run("umount", MountPoint));
        Directory.Delete(_root, recursive: true);
    }

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int Ioctl(int descriptor, nuint request, ref uint flags);

    private static bool Run(string program, params string[] arguments)
    {
        try
        {
            using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
            process.WaitForExit();
            return process.ExitCode == 0;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }

    private bool MountImage() => _isMounted = Run("mount", "-t", "ext4", "-o", "loop", Image, MountPoint);
}
