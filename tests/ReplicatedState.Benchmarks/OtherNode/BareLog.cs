using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ReplicatedState.Benchmarks;

/// <summary>The cheapest durable append: one write and one sync, round and round in a file whose size doesn't change.</summary>
internal sealed partial class BareLog : IDisposable
{
    public const int BatchBytesMax = 1 << 20;
    private const int FileBytes = 16 * BatchBytesMax;
    private readonly SafeFileHandle _file;
    private long _end;

    public BareLog(string path)
    {
        _file = File.OpenHandle(path, FileMode.Create, FileAccess.Write);
        byte[] page = new byte[Environment.SystemPageSize];
        for (long at = 0; at < FileBytes; at += page.Length)
            RandomAccess.Write(_file, page, at);
        RandomAccess.FlushToDisk(_file);
    }

    public void Append(ReadOnlySpan<byte> batch)
    {
        if (batch.IsEmpty)
            return;
        if (_end + batch.Length > FileBytes)
            _end = 0;
        RandomAccess.Write(_file, batch, _end);
        _end += batch.Length;
        if (SyncData(_file) != 0)
            throw new IOException("The log can't be synced.");
    }

    public void Dispose() => _file.Dispose();

    [LibraryImport("libc", EntryPoint = "fdatasync")]
    private static partial int SyncData(SafeFileHandle file);
}
