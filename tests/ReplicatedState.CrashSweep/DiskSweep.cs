using ReplicatedState.Consensus;
using ReplicatedState.CrashSweep.Workload;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;
using ReplicatedState.Testing;

namespace ReplicatedState.CrashSweep;

/// <summary>Sweeps a store on the simulated disk, whose power cuts tear, lose and reorder what wasn't synced.</summary>
/// <remarks>
/// A round opens the store, runs the workload and closes the store. It is repeated with a fault at each of its disk operations. The next
/// round begins with the disk that one of the power cuts left, so recovery is swept too.
/// </remarks>
internal sealed class DiskSweep(Func<IDisk, ILogStore> open)
{
    private const string Directory = "/data/raft";
    private const int Rounds = 4;
    private const int FlipsPerRound = 20;

    /// <summary>Small enough that a round goes through many segments, and that some batches are written in pieces.</summary>
    public static JournalLogStore OpenJournal(IDisk disk) => JournalLogStore.Open(
        disk, Directory, new() { SegmentBytes = 4 * 1024, ZeroFillBytes = 2 * 1024, GatheredBytesMax = 1024, RecordsNewestSegment = true });

    /// <summary>Small enough that a round rotates and merges. Without threads, so that a round can be repeated.</summary>
    public static ZoneTreeLogStore OpenZoneTree(IDisk disk) => ZoneTreeLogStore.Open(disk, Directory, new ZoneTreeLogStoreOptions
    {
        SegmentBytes = 4 * 1024,
        FrozenBytesMax = 12 * 1024,
        JournalFileBytes = 10 * 1024,
        ZeroFillBytes = 4 * 1024,
        BlockBytes = 1024,
        MergeOnOwnThread = false,
    });

    /// <summary>The points of one seed.</summary>
    public IEnumerable<Point> Run(ulong seed)
    {
        var random = new SeededRandom(seed);
        var round = new Round(new SimulatedDisk(seed), new LogModel(), 0, 0);
        for (int number = 0; number < Rounds; number++)
        {
            round = round with { Seed = random.NextUInt64(), Syncs = random.Between(8, 30) };
            Round whole = round.Copy(random);
            Live(whole);
            for (int flip = 0; flip < FlipsPerRound; flip++)
                yield return Flip(whole.Copy(random), random);
            foreach ((string fault, Action<SimulatedDisk> plant) in FaultsOf(whole.Disk).OrderBy(_ => random.NextUInt64()))
                yield return Try(fault, plant, round.Copy(random), random);
            round.Disk.CutPowerAt = round.Disk.Operations + random.Between((int)whole.Disk.Operations / 2, (int)whole.Disk.Operations);
            Live(round);
            round.Disk.PowerOn();
        }
    }

    private static IEnumerable<(string, Action<SimulatedDisk>)> FaultsOf(SimulatedDisk whole)
    {
        foreach (int at in Enumerable.Range(1, (int)whole.Operations))
            yield return ("power cut", disk => disk.CutPowerAt = at);
        foreach (int at in Enumerable.Range(1, (int)whole.Syncs))
            yield return ("EIO in a sync", disk => disk.FailSyncAt = at);
        foreach (int at in Enumerable.Range(1, (int)whole.Writes))
        {
            yield return ("EIO in a write", disk => disk.FailWriteAt = at);
            yield return ("ENOSPC", disk => disk.FillUpAtWrite = at);
        }
    }

    private static bool HasFailed(SimulatedDisk disk) => disk.IsOff || disk.FailedWrites + disk.FailedSyncs + disk.WritesWithoutSpace > 0;

    private static void Reboot(SimulatedDisk disk)
    {
        disk.CutPower();
        disk.PowerOn();
    }

    private static IEnumerable<string> FilesUnder(SimulatedDisk disk, string directory) => disk.ListFiles(directory)
        .Select(name => $"{directory}/{name}")
        .Concat(disk.ListDirectories(directory).SelectMany(name => FilesUnder(disk, $"{directory}/{name}")));

    private static long LengthOf(SimulatedDisk disk, string path)
    {
        using IStorageFile file = disk.Open(path, FileOpenMode.Existing);
        return file.Length;
    }

    /// <summary>After a failed sync, a second one would report success without the data.</summary>
    private static void RequireStopped(ILogStore store, SimulatedDisk disk)
    {
        long operations = disk.Operations;
        try
        {
            store.Sync();
        }
        catch (StorageFailedException)
        {
            store.Dispose();
            if (disk.Operations == operations)
                return;
        }

        throw new SweepFailure(Outcome.Wrong, $"the store goes on after a failure: {disk.LastOperation}");
    }

    private Point Try(string fault, Action<SimulatedDisk> plant, Round round, SeededRandom random)
    {
        SimulatedDisk disk = round.Disk;
        string place = "";
        Point point = Point.Of(fault, () =>
        {
            plant(disk);
            Live(round);
            place = disk.LastOperation;
            if ((disk.CutPowerAt ?? disk.FailSyncAt ?? disk.FailWriteAt) is not null)
                throw new SweepFailure(Outcome.Wrong, "the round ended before its fault, so it isn't deterministic");
            (disk.FillUpAtWrite, disk.CapacityBytes) = (null, long.MaxValue);
            // Without a reboot, the cache still shows what the medium may lack.
            if (disk.IsOff || random.Chance(500))
                Reboot(disk);
            else
                disk.KillProcess();

            // What the recovery found, and what is written behind it, must survive the next power cut.
            Live(round with { Seed = random.NextUInt64(), Syncs = random.Between(0, 3) }, endsInPowerCut: true);
            disk.PowerOn();
            return Check(round);
        });
        return point with { Detail = $"at {place}: {point.Detail}" };
    }

    private Point Flip(Round round, SeededRandom random)
    {
        string path = random.OneOf<string>([.. FilesUnder(round.Disk, Directory).Where(file => LengthOf(round.Disk, file) > 0)]);
        long offset = random.Next((uint)LengthOf(round.Disk, path));
        round.Disk.FlipBit(path, offset, random.Between(0, 7));
        Point point = Point.Of("flipped bit", () =>
        {
            try
            {
                return Check(round);
            }
            catch (Exception error) when (error is StorageFailedException or LogReadException)
            {
                return Outcome.Refused;
            }
        });
        return point with { Detail = $"at {offset} of {path}: {point.Detail}" };
    }

    private Outcome Check(Round round)
    {
        using ILogStore store = open(round.Disk);
        round.Model.Verify(store);
        return Outcome.Intact;
    }

    /// <summary>Runs a round to its end or to its fault.</summary>
    private void Live(Round round, bool endsInPowerCut = false)
    {
        SimulatedDisk disk = round.Disk;
        try
        {
            using ILogStore store = open(disk);
            round.Model.Verify(store);
            try
            {
                new LogWorkload(store, round.Model, round.Seed).Run(round.Syncs);
            }
            catch (StorageFailedException)
            {
                RequireStopped(store, disk);
                throw;
            }

            if (endsInPowerCut)
                disk.CutPower();
        }
        catch (StorageFailedException) when (endsInPowerCut ? disk.IsOff : HasFailed(disk))
        {
        }
    }

    private sealed record Round(SimulatedDisk Disk, LogModel Model, ulong Seed, int Syncs)
    {
        public Round Copy(SeededRandom random) => this with { Disk = Disk.Copy(random.NextUInt64()), Model = Model.Copy() };
    }
}
