using System.CommandLine;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using ReplicatedState.Cli.Output;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Space;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Cli.Diagnosis;

/// <summary><c>rsctl check disk</c>: measures what every commit waits for, a small write and its sync.</summary>
internal static class CheckDisk
{
    private const int BlockBytes = 4096;
    private const int Blocks = 1024;

    private static readonly Option<DirectoryInfo> Data =
        new("--data") { Description = "A directory on the device, such as a data directory. Its node may run.", Required = true };

    private static readonly Option<string> Length =
        new("--duration") { Description = "How long to measure.", DefaultValueFactory = static _ => "5s" };

    private static readonly Option<string> Limit =
        new("--max-sync") { Description = "The longest that 99 % of the syncs may take.", DefaultValueFactory = static _ => "25ms" };

    public static Command Create() =>
        new Command("disk", "Measures the syncs and the free space of a disk of this computer.") { Data, Length, Limit }.Runs(CheckAsync);

    private static async Task<int> CheckAsync(Invocation call)
    {
        await Task.Yield(); // signals are handled only after the command has returned its task
        TimeSpan length = GlobalOptions.DurationOf(Length, call.Get(Length)!);
        TimeSpan limit = GlobalOptions.DurationOf(Limit, call.Get(Limit)!);
        IDisk disk = LocalDisk.ForThisSystem();
        string path = call.Get(Data)!.FullName;
        if (!disk.DirectoryExists(path))
            throw new ToolException(ExitCode.Failed, $"There is no directory {path}.");
        (long free, long total) = (disk.FreeBytes(path), disk.TotalBytes(path));
        long needed = SpaceMarks.Of(new StorageOptions(), total).LowBytes;
        List<double> syncsMs = Measure(disk, path, length, call.Cancellation);
        (double median, double p99) = (syncsMs[syncsMs.Count / 2], syncsMs[(int)(syncsMs.Count * 0.99)]);
        (bool isFast, bool hasSpace) = (p99 <= limit.TotalMilliseconds, free >= needed);

        var table = new Table("CHECK", "RESULT", "MEASURED", "NEEDED");
        table.Add(
            "sync",
            isFast ? "pass" : "fail",
            $"median {median:0.00} ms, p99 {p99:0.00} ms, max {syncsMs[^1]:0.00} ms in {syncsMs.Count} syncs",
            $"p99 up to {limit.TotalMilliseconds} ms");
        table.Add("space", hasSpace ? "pass" : "fail", $"{Printer.Size(free)} free of {Printer.Size(total)}", Printer.Size(needed));
        var json = new JsonObject
        {
            ["sync_passed"] = isFast,
            ["syncs"] = syncsMs.Count,
            ["sync_median_ms"] = median,
            ["sync_p99_ms"] = p99,
            ["sync_max_ms"] = syncsMs[^1],
            ["space_passed"] = hasSpace,
            ["free_bytes"] = free,
            ["total_bytes"] = total,
            ["needed_bytes"] = needed,
        };
        call.Printer.Print(json, table.Write);
        return isFast && hasSpace ? ExitCode.Done : ExitCode.Failed;
    }

    /// <summary>The times in ascending order. The file has its size beforehand, like a segment of the log.</summary>
    private static List<double> Measure(IDisk disk, string directory, TimeSpan length, CancellationToken cancellation)
    {
        using var progress = new Progress("Writing and syncing");
        string path = Path.Combine(directory, $"rsctl-check-{Path.GetRandomFileName()}");
        IStorageFile file = disk.Open(path, FileOpenMode.New);
        try
        {
            file.Write(0, new byte[Blocks * BlockBytes]);
            file.SyncData();
            var timesMs = new List<double>();
            byte[] block = new byte[BlockBytes];
            TimeProvider clock = TimeProvider.System;
            for (long start = clock.GetTimestamp(); timesMs.Count == 0 || clock.GetElapsedTime(start) < length;)
            {
                cancellation.ThrowIfCancellationRequested();
                RandomNumberGenerator.Fill(block); // some file systems skip or compress equal blocks
                long before = clock.GetTimestamp();
                file.Write(timesMs.Count % Blocks * BlockBytes, block);
                file.SyncData();
                timesMs.Add(clock.GetElapsedTime(before).TotalMilliseconds);
            }

            timesMs.Sort();
            return timesMs;
        }
        finally
        {
            file.Dispose();
            disk.Delete(path);
        }
    }
}
