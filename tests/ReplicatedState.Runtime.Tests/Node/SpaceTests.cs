using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>One node's check of its free space, and its reserve.</summary>
public sealed class SpaceTests
{
    private const long MiB = 1024 * 1024;
    private const string Reserve = "/data/reserve";

    [Fact]
    public void A_node_whose_disk_is_nearly_full_refuses_writes_and_serves_reads_until_there_is_room()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Options = node.Options with { Storage = node.Options.Storage with { LowSpaceBytes = 1000 } };
        (node.Space.Free, node.Space.Total) = (20_000, 20_000);
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        node.Space.Free = 999;
        cluster.RunUntil(() => node.Running!.Status.IsSpaceLow);
        TestCall write = node.Command(Tally.Add("a", 1));
        TestCall read = node.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => write.IsComplete && read.IsComplete);
        Assert.Equal(ReplyStatus.Overloaded, write.Status);
        Assert.EndsWith(
            "/data fell below 1000 bytes (storage.low_space). Make room; it resumes when 1500 are free.",
            write.Message,
            StringComparison.Ordinal);
        Assert.Equal($"{write.Message} At present, 999 are free.", node.Running!.Status.LowSpace);
        Assert.Equal(ReplyStatus.Ok, read.Status);
        node.Space.Free = 1499;
        cluster.RunFor(3000);
        Assert.True(node.Running!.Status.IsSpaceLow);
        Assert.Equal($"{write.Message} At present, 1499 are free.", node.Running!.Status.LowSpace);
        node.Space.Free = 1500;
        cluster.RunUntil(() => !node.Running!.Status.IsSpaceLow);
        TestCall again = node.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => again.IsComplete);
        Assert.Equal(ReplyStatus.Ok, again.Status);
        Assert.Equal(1, node.Log.Count("takes no writes"));
        Assert.Equal(1, node.Log.Count("The disk has space again"));
    }

    [Fact]
    public void The_reserve_is_allocated_released_when_space_is_low_and_allocated_again_later()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Disk.CapacityBytes = 128 * MiB; // the threshold is a quarter of the capacity, and the reserve an eighth of the threshold
        node.Options = node.Options with { Storage = node.Options.Storage with { ReserveBytes = 64 * MiB } };
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled && LengthOf(node.Disk, Reserve) == 4 * MiB);

        Fill(node.Disk, leaving: (32 * MiB) - 1);
        cluster.RunUntil(() => node.Running!.Status.IsSpaceLow);
        Assert.False(node.Disk.FileExists(Reserve));
        Assert.InRange(node.Disk.FreeBytes("/data"), (36 * MiB) - 4096, 36 * MiB);
        cluster.RunFor(5000);
        Assert.True(node.Running!.Status.IsSpaceLow, "the space that the reserve released is not enough");
        Assert.False(node.Disk.FileExists(Reserve));

        node.Disk.Delete("/filler");
        cluster.RunUntil(() => !node.Running!.Status.IsSpaceLow && LengthOf(node.Disk, Reserve) == 4 * MiB);
        cluster.RunFor(5000);
        Assert.False(node.Running!.Status.IsSpaceLow);
    }

    [Fact]
    public void A_node_that_starts_with_a_nearly_full_disk_releases_its_reserve()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Disk.CapacityBytes = 128 * MiB;
        node.Options = node.Options with { Storage = node.Options.Storage with { ReserveBytes = 64 * MiB } };
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled && LengthOf(node.Disk, Reserve) == 4 * MiB);
        node.Kill();
        Fill(node.Disk, leaving: 10);
        node.Start();
        cluster.RunUntil(() => node.Running!.Status.IsSpaceLow && !node.Disk.FileExists(Reserve) && cluster.IsSettled);
        TestCall read = node.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => read.IsComplete);
        Assert.Equal(ReplyStatus.Ok, read.Status);
    }

    [Fact]
    public void Refused_starts_do_not_grow_the_reserve_beyond_its_size()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Options = node.Options with { Storage = node.Options.Storage with { ReserveBytes = 2 * MiB } };
        node.OnOpeningStore = static () => throw new StorageFailedException("The database is away.");

        for (int start = 0; start < 5; start++)
            Assert.Throws<StorageFailedException>(node.Start);

        Assert.Equal(2 * MiB, LengthOf(node.Disk, Reserve));
    }

    [Fact]
    public void A_node_with_an_exhausted_quota_starts_in_the_space_of_its_reserve_and_refuses_writes()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        (node.Space.Free, node.Space.Total) = (1024 * MiB, 1024 * MiB); // the device reports its own free space and not the quota's
        node.Options = node.Options with { Storage = node.Options.Storage with { ReserveBytes = 8 * MiB } };
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled && LengthOf(node.Disk, Reserve) == 8 * MiB);

        node.Kill();
        node.Disk.CapacityBytes = node.Disk.UsedBytes;
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled && node.Running!.Status.IsSpaceLow);
        TestCall refused = node.Command(Tally.Add("a", 1));
        TestCall read = node.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => refused.IsComplete && read.IsComplete);
        Assert.Equal((ReplyStatus.Overloaded, ReplyStatus.Ok), (refused.Status, read.Status));
        Assert.Contains("No space left on device", refused.Message, StringComparison.Ordinal);
        cluster.RunFor(10_000);
        Assert.False(node.Disk.FileExists(Reserve));

        node.Disk.CapacityBytes = long.MaxValue;
        node.Kill();
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        TestCall again = node.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => again.IsComplete);
        Assert.Equal(ReplyStatus.Ok, again.Status);
    }

    [Fact]
    public void A_reserve_that_cannot_be_allocated_stops_writes_before_the_log_runs_out_of_space()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        (node.Space.Free, node.Space.Total) = (1024 * MiB, 1024 * MiB);
        node.Disk.CapacityBytes = 12 * MiB;
        node.Options = node.Options with { Storage = node.Options.Storage with { ReserveBytes = 64 * MiB } };
        node.Start();

        cluster.RunUntil(() => cluster.IsSettled && node.Running!.Status.IsSpaceLow);

        Assert.Null(node.Running!.Failure);
        Assert.False(node.Disk.FileExists(Reserve));
    }

    [Theory]
    [InlineData(23, false)] // ENFILE
    [InlineData(24, false)] // EMFILE
    [InlineData(5, true)] // EIO
    public void The_reserve_waits_for_a_free_file_descriptor_and_other_errors_stop_the_node(int errno, bool stops)
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Options = node.Options with { Storage = node.Options.Storage with { ReserveBytes = 64 * MiB } };
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        int refusals = 0;
        node.OnOpeningFile = path =>
        {
            if (path == Reserve && ++refusals <= 3)
                throw PosixError.From(errno, "open the file", path);
        };

        cluster.RunUntil(() => node.Running!.Failure is not null || LengthOf(node.Disk, Reserve) == 64 * MiB);

        Assert.Equal((stops, stops), (node.Running!.Failure is not null, refusals <= 3));
    }

    [Fact]
    public void Configuring_a_smaller_reserve_frees_space()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Disk.CapacityBytes = 128 * MiB;
        foreach (long size in new[] { 3 * MiB, MiB, 0 })
        {
            node.Options = node.Options with { Storage = node.Options.Storage with { ReserveBytes = size } };
            node.Start();
            cluster.RunUntil(() => cluster.IsSettled && LengthOf(node.Disk, Reserve) == size);
            node.Kill();
        }
    }

    private static void Fill(SimulatedDisk disk, long leaving)
    {
        using IStorageFile filler = disk.Open("/filler", FileOpenMode.New);
        filler.SetLength(disk.FreeBytes("/") - leaving);
    }

    private static long LengthOf(SimulatedDisk disk, string path)
    {
        if (!disk.FileExists(path))
            return 0;
        using IStorageFile file = disk.Open(path, FileOpenMode.Existing);
        return file.Length;
    }
}
