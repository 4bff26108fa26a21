using System.IO.Hashing;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;
using ReplicatedState.Testing;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>The checksums of ZoneTree's merged files.</summary>
public sealed class HashedFileTests
{
    private readonly SimulatedDisk _disk = new(1);
    private readonly List<byte[]> _checksums = [];

    [Theory]
    [InlineData(4, 6, "abcdXY")]
    [InlineData(0, 4, "XYcd")]
    [InlineData(3, 5, "abcXY")]
    [InlineData(5, 7, "abcd\0XY")]
    [InlineData(4, 3, "abc")]
    [InlineData(4, 7, "abcdXY\0")]
    public void Each_synced_change_gives_the_checksum_of_the_whole_file(long offset, long length, string content)
    {
        using var file = new HashedFile(_disk.Open("/1.z", FileOpenMode.New), _checksums.Add);
        file.Write(0, "abcd"u8);
        file.SyncData();
        file.SyncData();

        file.Write(offset, "XY"u8);
        file.SetLength(length);
        file.SyncData();

        Assert.Equal([XxHash3.Hash("abcd"u8), XxHash3.Hash([.. content.Select(static letter => (byte)letter)])], _checksums);
        Assert.Equal(2, _disk.Syncs);
    }

    [Fact]
    public void Appended_bytes_are_not_read_again()
    {
        IStorageFile inner = _disk.Open("/1.z", FileOpenMode.New);
        using var file = new HashedFile(inner);
        file.Write(0, "ab"u8);
        file.SetLength(2);
        file.Write(2, "cd"u8);

        inner.Write(0, "????"u8);

        Assert.Equal(XxHash3.Hash("abcd"u8), file.Checksum());
    }
}
