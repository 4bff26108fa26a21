using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>The files of ZoneTree's parts under a limit of open files. A deleted file can be read only while it stays open.</summary>
public sealed class ClosableFileTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly OpenFileLimit _limit = new(filesMax: 2);

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_oldest_file_is_closed_unless_it_is_unsynced(bool syncs)
    {
        using ClosableFile first = Create(1, syncs), second = Create(2), third = Create(3);

        File.Delete(first.Path);

        Assert.Equal(syncs, Record.Exception(() => ContentOf(first)) is StorageFailedException);
        Assert.Equal((2, 3), (ContentOf(second), ContentOf(third)));
    }

    [Fact]
    public void A_disposed_file_is_not_opened_again()
    {
        ClosableFile file = Create(1);

        file.Dispose();

        Assert.Throws<ObjectDisposedException>(() => ContentOf(file));
    }

    [Fact]
    public void Threads_that_close_each_others_files_read_them_whole()
    {
        ClosableFile[] files = [.. Enumerable.Range(0, 5).Select(i => Create((byte)i))];

        Parallel.For(0, 50_000, i => Assert.Equal(i % files.Length, ContentOf(files[i % files.Length])));

        Array.ForEach(files, static file => file.Dispose());
    }

    private static int ContentOf(ClosableFile file)
    {
        byte[] content = new byte[2];
        Assert.Equal(1, file.Read(0, content));
        return content[0];
    }

    private ClosableFile Create(byte content, bool syncs = true)
    {
        var file = new ClosableFile(LocalDisk.ForThisSystem(), _limit, Path.Combine(_directory, $"{content}.z"), FileOpenMode.New);
        file.Write(0, [content]);
        if (syncs)
            file.SyncData();
        return file;
    }
}
