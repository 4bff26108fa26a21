using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.AspNetCore.Tests.Observability;

/// <summary>The real clock, disk and heap of a node, with faults that a test can turn on and off.</summary>
internal sealed class TroubledComputer : IClock, IDisk, IHeap
{
    private readonly SystemClock _clock = new();
    private readonly IDisk _disk = LocalDisk.ForThisSystem();
    private readonly ProcessHeap _heap = new();

    public long SkewMs { get; set; }

    /// <summary>How far the monotonic clock has jumped ahead.</summary>
    public long SkippedMs { get; set; }

    public long Free { get; set; } = 1L << 40;

    /// <summary>The share of the heap's limit that further live objects seem to take.</summary>
    public double HeapShare { get; set; }

    /// <summary>Runs before each sync of a file.</summary>
    public Action? OnSync { get; set; }

    /// <summary>Runs whenever the free space is read.</summary>
    public Action? OnFreeBytes { get; set; }

    /// <summary>Runs whenever the wall clock is read, as the Raft loop does in every turn.</summary>
    public Action? OnClock { get; set; }

    /// <summary>Holds the shards' threads in their next turn, as a query that doesn't return would.</summary>
    public Hang HangShards()
    {
        var hang = new Hang();
        OnClock = hang.Enter;
        return hang;
    }

    public long WallMs
    {
        get
        {
            OnClock?.Invoke();
            return _clock.WallMs + SkewMs;
        }
    }

    public long MonotonicMs => _clock.MonotonicMs + SkippedMs;

    public long MonotonicUs => _clock.MonotonicUs + (SkippedMs * 1000);

    public long LimitBytes => _heap.LimitBytes;

    public long UsedBytes => _heap.UsedBytes + (long)(LimitBytes * HeapShare);

    public long SurvivingBytes => _heap.SurvivingBytes + (long)(LimitBytes * HeapShare);

    public long CommittedBytes => _heap.CommittedBytes;

    public long AllocatedByThread => _heap.AllocatedByThread;

    public void Collect() => _heap.Collect();

    public IStorageFile Open(string path, FileOpenMode mode) => new SyncedFile(_disk.Open(path, mode), this);

    public long FreeBytes(string path)
    {
        OnFreeBytes?.Invoke();
        return Free;
    }

    public long TotalBytes(string path) => _disk.TotalBytes(path);

    public bool FileExists(string path) => _disk.FileExists(path);

    public bool DirectoryExists(string path) => _disk.DirectoryExists(path);

    public void CreateDirectory(string path) => _disk.CreateDirectory(path);

    public IReadOnlyList<string> ListFiles(string path) => _disk.ListFiles(path);

    public IReadOnlyList<string> ListDirectories(string path) => _disk.ListDirectories(path);

    public void Delete(string path) => _disk.Delete(path);

    public void DeleteDirectory(string path) => _disk.DeleteDirectory(path);

    public void SyncDirectory(string path) => _disk.SyncDirectory(path);

    public IDisposable Lock(string path) => _disk.Lock(path);

    public void Rename(string from, string to) => _disk.Rename(from, to);

    public sealed class Hang : IDisposable
    {
        private readonly TaskCompletionSource _began = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _ended = new();

        public Task Began => _began.Task;

        public void Enter()
        {
            if (Thread.CurrentThread.Name?.Contains("shard", StringComparison.Ordinal) != true)
                return;
            _began.TrySetResult();
            _ended.Task.Wait();
        }

        public void Dispose() => _ended.TrySetResult();
    }

    private sealed class SyncedFile(IStorageFile file, TroubledComputer computer) : IStorageFile
    {
        public string Path => file.Path;

        public long Length => file.Length;

        public int Read(long offset, Span<byte> into) => file.Read(offset, into);

        public void Write(long offset, ReadOnlySpan<byte> bytes) => file.Write(offset, bytes);

        public void SetLength(long length) => file.SetLength(length);

        public IMappedFile Map(int length) => file.Map(length);

        public void SyncData()
        {
            computer.OnSync?.Invoke();
            file.SyncData();
        }

        public void Dispose() => file.Dispose();
    }
}
