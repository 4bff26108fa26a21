using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>What a sync takes at least where three nodes share a disk.</summary>
internal static partial class DiskFloor
{
    private const int Syncs = 2000;
    private const int EntryBytes = 400;

    /// <summary>The mean time in microseconds of a write and a sync, in three files at once whose size doesn't change.</summary>
    public static async Task<double> MeasureAsync(string directory) => (await Task.WhenAll(Enumerable.Range(0, 3).Select(node =>
        Task.Factory.StartNew(() => Measure(Path.Combine(directory, $"floor{node}")), TaskCreationOptions.LongRunning)))).Average();

    private static double Measure(string path)
    {
        using SafeFileHandle file = File.OpenHandle(path, FileMode.Create, FileAccess.Write);
        // Linux caches one large write in large folios, which makes every later sync slower than the stores' own.
        byte[] page = new byte[Environment.SystemPageSize];
        for (int at = 0; at < Syncs * EntryBytes; at += page.Length)
            RandomAccess.Write(file, page, at);
        RandomAccess.FlushToDisk(file);
        byte[] entry = new byte[EntryBytes];
        var time = Stopwatch.StartNew();
        for (int i = 0; i < Syncs; i++)
        {
            RandomAccess.Write(file, entry, i * EntryBytes);
            if (SyncData(file) != 0)
                throw new IOException($"{path} can't be synced.");
        }

        return time.Elapsed.TotalMicroseconds / Syncs;
    }

    [LibraryImport("libc", EntryPoint = "fdatasync")]
    private static partial int SyncData(SafeFileHandle file);
}
