using System.CommandLine;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;

namespace ReplicatedState.Benchmarks.Storage;

/// <summary>Measures the stores with their merges and compactions, which a short run doesn't reach.</summary>
internal sealed class SteadyCommand : Command
{
    private static readonly (int PayloadBytes, int IdlePayloadBytes)[] Rows =
        [(256, 0), (4 << 10, 0), (64 << 10, 0), (256 << 10, 0), (256, 16 << 10)];

    public SteadyCommand()
        : base("steady", "Writes and compacts long logs on the disk of TMPDIR. Needs Linux and 6 GiB.") => SetAction(static _ => Run());

    private static int Run()
    {
        if (!OperatingSystem.IsLinux())
        {
            Console.Error.WriteLine("This command reads /proc/self/io, so it needs Linux.");
            return 2;
        }

        IDisk disk = LocalDisk.ForThisSystem();
        Console.WriteLine("store      payload  in an idle log   MiB/s  written     read  (bytes for each byte of payload)");
        foreach ((int payloadBytes, int idleBytes) in Rows)
        {
            Measure("zonetree", path => ZoneTreeLogStore.Open(disk, path), payloadBytes, idleBytes);
            Measure("journal", path => JournalLogStore.Open(disk, path, new() { RecordsNewestSegment = true }), payloadBytes, idleBytes);
        }

        return 0;
    }

    private static void Measure(string name, Func<string, ILogStore> open, int payloadBytes, int idleBytes)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("log-benchmark-");
        try
        {
            using ILogStore store = open(directory.FullName);
            var busy = new SteadyLog(store, new GroupId(1), payloadBytes);
            busy.Fill();
            if (idleBytes > 0)
                new SteadyLog(store, new GroupId(2), idleBytes).Fill();
            (double rate, double written, double read) = busy.Measure();
            Console.WriteLine($"{name,-9} {payloadBytes,8} {idleBytes,15} {rate,7:0} {written,8:0.0} {read,8:0.0}");
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }
}
