using ZoneTree;

namespace ReplicatedState.Storage.ZoneTree;

/// <summary>ZoneTree keeps the blocks that were read, at least one for each file, until it is told to release them. Any thread.</summary>
internal sealed class ReadBuffers(IZoneTreeMaintenance<long, byte[]> tree, long bytesMax)
{
    /// <summary>ZoneTree reads a file's last block twice to release it, and fails if another thread has released it in between.</summary>
    private readonly Lock _gate = new();

    private long _readBytes;

    public void OnRead(long bytes)
    {
        if (Interlocked.Add(ref _readBytes, bytes) >= bytesMax)
            Release();
    }

    public void Release()
    {
        if (Interlocked.Exchange(ref _readBytes, 0) == 0)
            return;
        lock (_gate)
            tree.ReleaseReadBuffers(long.MaxValue);
    }
}
