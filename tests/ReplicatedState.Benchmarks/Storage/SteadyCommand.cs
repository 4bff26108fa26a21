using System.CommandLine;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;

namespace ReplicatedState.Benchmarks.Storage;

/// <summary>Measures the stores with their merges and compactions, which a short run doesn't reach.</summary>
internal sealed class SteadyCommand : Command
{
    private static readonly Row[] Rows =
    [
        new(1, 256), new(1, 4 << 10), new(1, 64 << 10), new(1, 256 << 10), new(1, 256, IdlePayloadBytes: 16 << 10),
        new(8, 256), new(64, 256), new(256, 256), new(64, 4 << 10),
    ];

    public SteadyCommand()
        : base("steady", "Writes and compacts long logs on the disk of TMPDIR. Needs Linux and 12 GiB.")
    {
        var logs = new Option<int?>("--logs") { Description = "Measures one row, with this many busy logs." };
        var bytes = new Option<int?>("--bytes") { Description = "Measures one row, with payloads of this size." };
        Add(logs);
        Add(bytes);
        SetAction(call => Run(call.GetValue(logs), call.GetValue(bytes)));
    }

    private static int Run(int? logs, int? bytes)
    {
        string? flaw = !OperatingSystem.IsLinux() ? "This command reads /proc/self/io, so it needs Linux."
            : logs is < 1 or > 10_000 ? "--logs must be 1 to 10000."
            : bytes is < 1 or > 1 << 20 ? "--bytes must be 1 to 1048576."
            : null;
        if (flaw is not null)
        {
            Console.Error.WriteLine(flaw);
            return 2;
        }

        IDisk disk = LocalDisk.ForThisSystem();
        Console.WriteLine("store      logs  payload  in an idle log   MiB/s  longest wait, ms  written     read  (per byte of payload)");
        foreach (Row row in (logs ?? bytes) is null ? Rows : [new(logs ?? 1, bytes ?? 256)])
        {
            Measure("zonetree", path => ZoneTreeLogStore.Open(disk, path), row);
            Measure("journal", path => JournalLogStore.Open(disk, path, new() { RecordsNewestSegment = true }), row);
        }

        return 0;
    }

    private static void Measure(string name, Func<string, ILogStore> open, Row row)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("log-benchmark-");
        try
        {
            using ILogStore store = open(directory.FullName);
            var busy = new SteadyLoad(store, firstGroup: 1, row.Logs, row.PayloadBytes);
            busy.Fill();
            if (row.IdlePayloadBytes > 0)
                new SteadyLoad(store, firstGroup: 1 + (uint)row.Logs, logs: 1, row.IdlePayloadBytes).Fill();
            (double rate, double written, double read, TimeSpan wait) = busy.Measure();
            Console.WriteLine($"{name,-9} {row.Logs,5} {row.PayloadBytes,8} {row.IdlePayloadBytes,15} {rate,7:0} "
                + $"{wait.TotalMilliseconds,17:0} {written,8:0.0} {read,8:0.0}");
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private readonly record struct Row(int Logs, int PayloadBytes, int IdlePayloadBytes = 0);
}
