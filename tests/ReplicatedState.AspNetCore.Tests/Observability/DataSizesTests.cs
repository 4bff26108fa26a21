using Microsoft.Extensions.Time.Testing;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Consensus;
using ReplicatedState.Integration;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.AspNetCore.Tests.Observability;

/// <summary>What a node reports about its files.</summary>
public sealed class DataSizesTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_answer_to_a_snapshot_describes_the_new_file_although_the_clock_was_set_back(bool isEncrypted)
    {
        await using var node = new ObservedNode("n1");
        if (isEncrypted)
            (node.Keys["security.enable_encryption"], node.Keys["security.encryption_key"]) = ("true", new string('1', 64));
        await node.StartAsync();
        await node.Stock.PutAsync(7);
        SnapshotInfo first = await node.Consensus.SnapshotAsync();
        File.SetLastWriteTimeUtc(PathOf(first), DateTime.UtcNow.AddHours(1));
        await node.Stock.PutAsync(8);

        SnapshotInfo second = await node.Consensus.SnapshotAsync();

        EncryptionKey[] keys = isEncrypted ? [EncryptionKey.Read(new string('1', 64))] : [];
        IDisk disk = DataProtection.Open(LocalDisk.ForThisSystem(), node.Data, keys).SnapshotDisk;
        StoredSnapshot stored = new SnapshotStore(disk, Path.Combine(node.Data, "snap")).FindNewest(new GroupId(1))!;
        Assert.True(second.Index > first.Index);
        Assert.Equal(
            (stored.Path, new FileInfo(stored.Path).Length, Convert.ToHexStringLower(stored.Sha256.AsSpan())),
            (PathOf(second), second.Size, second.Checksum));

        string PathOf(SnapshotInfo snapshot) => Path.Combine(node.Data, "snap", "1", $"{snapshot.Term}-{snapshot.Index}.snap");
    }

    [Fact]
    public async Task The_newest_snapshot_is_the_one_with_the_highest_index()
    {
        await using var node = new ObservedNode("n1");
        string folder = Directory.CreateDirectory(Path.Combine(node.Data, "snap", "1")).FullName;
        foreach (string name in (string[])["2-9.snap", "2-10.snap", "2-11.snap.new"])
            await File.WriteAllTextAsync(Path.Combine(folder, name), "");
        File.SetLastWriteTimeUtc(Path.Combine(folder, "2-9.snap"), DateTime.UtcNow.AddHours(1));

        Assert.Equal("2-10.snap", DataSizes.Measure(node.Data)!.Newest[1].Name);
    }

    [Fact]
    public async Task A_folder_that_cannot_be_listed_keeps_its_last_size()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Other systems have other limits for paths.");
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        SizeGauge gauge = node.Get<StatsReporter>().Sizes;
        await node.StopAsync();
        DataSizes before = gauge.Measure();

        // A path that is too long fails for root too. It can only be made of two halves.
        string half = string.Join('/', Enumerable.Repeat(new string('x', 255), 10));
        (string outside, string inside) = (Path.Combine(node.Data, "deep"), Path.Combine(node.Data, "snap", half, "deep"));
        Directory.CreateDirectory(Path.Combine(outside, half));
        Directory.CreateDirectory(Path.GetDirectoryName(inside)!);
        Directory.Move(outside, inside);
        (DataSizes? measured, DataSizes reported) = (DataSizes.Measure(node.Data), gauge.Measure());
        Directory.Move(inside, outside);

        Assert.Null(measured);
        Assert.Same(before, reported);
        Assert.True(before.LogBytes > 0);
    }

    [Fact]
    public async Task A_measurement_that_is_overdue_before_it_begins_still_takes_place()
    {
        // A test can't choose when the pool starts a task, so the timeout races with many.
        for (int attempt = 0; attempt < 200; attempt++)
        {
            var time = new FakeTimeProvider();
            var measured = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var gauge = new SizeGauge(() => measured.TrySetResult() ? DataSizes.None : null, time);

            Task<DataSizes> status = gauge.MeasureAsync();
            time.Advance(SizeGauge.Patience);

            await Task.WhenAll(status, measured.Task).WaitAsync(TimeSpan.FromMinutes(1));
        }
    }

    [Fact]
    public async Task While_the_disk_hangs_a_status_gets_the_last_sizes_and_starts_no_further_measurement()
    {
        using var disk = new ManualResetEventSlim(initialState: true);
        (var time, int begun) = (new FakeTimeProvider(), 0);
        var gauge = new SizeGauge(Measure, time);
        Assert.Equal(1, (await gauge.MeasureAsync()).LogBytes);
        disk.Reset();

        Task<DataSizes> hanging = gauge.MeasureAsync();
        time.Advance(SizeGauge.Patience);

        Assert.Equal(1, (await hanging).LogBytes);
        Assert.True(gauge.MeasureAsync() is { IsCompletedSuccessfully: true, Result.LogBytes: 1 });
        Assert.Equal(1, (await Task.Run(gauge.Measure).WaitAsync(TimeSpan.FromMinutes(1))).LogBytes);
        disk.Set();
        await Eventually.HoldsAsync("a new measurement", async () => (await gauge.MeasureAsync()).LogBytes == 3, static () => "");

        DataSizes Measure()
        {
            int number = Interlocked.Increment(ref begun);
            disk.Wait();
            return new DataSizes(number, 0, new Dictionary<uint, FileInfo>());
        }
    }
}
