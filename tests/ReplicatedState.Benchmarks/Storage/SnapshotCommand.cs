using System.Buffers;
using System.CommandLine;
using System.Diagnostics;
using MessagePack;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Benchmarks.Storage;

/// <summary>Measures how a large snapshot delays the log's syncs, and how long its state takes to read.</summary>
internal sealed class SnapshotCommand : Command
{
    private const int ValueBytes = 100;

    public SnapshotCommand()
        : base("snapshot", "Writes a snapshot beside a busy log, on the disk of TMPDIR, and reads it into small objects.")
    {
        var size = new Option<int>("--mib") { Description = "The size of the snapshot.", DefaultValueFactory = _ => 1024 };
        Add(size);
        SetAction(call => Run(call.GetValue(size)));
    }

    private static int Run(int mib)
    {
        if (mib is < 1 or > 16 << 10)
        {
            Console.Error.WriteLine("--mib must be 1 to 16384.");
            return 2;
        }

        var directory = DataDirectory.Open(LocalDisk.ForThisSystem(), Directory.CreateTempSubdirectory("snapshot-benchmark-").FullName);
        using var log = new Appender(directory, JournalLogStore.Open(directory.Disk, directory.LogPath), batch: 1, ValueBytes);
        var files = new SnapshotStore(directory.Disk, directory.SnapshotPath);
        var clock = Stopwatch.StartNew();
        Task<StoredSnapshot> writing = Task.Run(() => Write(files, ((long)mib << 20) / ValueBytes));
        while (!writing.IsCompleted)
            log.RunFor(TimeSpan.Zero);
        Console.WriteLine($"written in {clock.Elapsed.TotalSeconds:0.0} s; the log's longest sync took {log.BatchMs.Max():0} ms");

        int collections = GC.CollectionCount(2);
        clock.Restart();
        int values = Read(files, writing.Result).Count;
        Console.WriteLine(
            $"{values} values read in {clock.Elapsed.TotalSeconds:0.0} s, with {GC.CollectionCount(2) - collections} full collections");
        return 0;
    }

    private static StoredSnapshot Write(SnapshotStore files, long values)
    {
        using SnapshotWriter file =
            files.Create(new SnapshotHeader(Guid.NewGuid(), default, SnapshotMeta.None with { Index = 1, Term = 1 }, "benchmark", 1));
        var writer = new MessagePackWriter(file);
        byte[] value = new byte[ValueBytes];
        Random.Shared.NextBytes(value);
        for (long i = 0; i < values; i++)
            writer.Write(value);
        writer.Flush();
        return file.Complete();
    }

    private static LinkedList<byte[]> Read(SnapshotStore files, StoredSnapshot snapshot)
    {
        using SnapshotContent content = files.OpenContent(snapshot);
        var reader = new MessagePackReader(content.Bytes);
        var values = new LinkedList<byte[]>();
        while (!reader.End)
            values.AddLast(reader.ReadBytes()!.Value.ToArray());
        return values;
    }
}
