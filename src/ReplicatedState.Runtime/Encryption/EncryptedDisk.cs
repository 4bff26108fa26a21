using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Encryption;

/// <summary>The disk as the snapshots of an encrypted node see it: for files that are written once, in order, and synced once.</summary>
/// <remarks>
/// A file that is opened for writing begins empty, with a new key: nothing is appended to what an earlier process wrote. Readers get
/// plain bytes, so other nodes need neither this node's key nor encryption.
/// </remarks>
internal sealed class EncryptedDisk(IDisk disk, KeyRing keys) : IDisk
{
    private static ReadOnlySpan<byte> Context => "snapshot"u8;

    public IStorageFile Open(string path, FileOpenMode mode)
    {
        IStorageFile file = disk.Open(path, mode);
        try
        {
            if (mode == FileOpenMode.Existing)
                return new DecryptedFile(file, keys.Find, Context);
            file.SetLength(0);
            return new NewFile(file, new FileEncryptor(keys.Current, Context, keys.Entropy));
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    public bool FileExists(string path) => disk.FileExists(path);

    public bool DirectoryExists(string path) => disk.DirectoryExists(path);

    public void CreateDirectory(string path) => disk.CreateDirectory(path);

    public IReadOnlyList<string> ListFiles(string directory) => disk.ListFiles(directory);

    public IReadOnlyList<string> ListDirectories(string directory) => disk.ListDirectories(directory);

    public void Delete(string path) => disk.Delete(path);

    public void DeleteDirectory(string path) => disk.DeleteDirectory(path);

    public void Rename(string from, string to) => disk.Rename(from, to);

    public void SyncDirectory(string path) => disk.SyncDirectory(path);

    public long FreeBytes(string path) => disk.FreeBytes(path);

    public long TotalBytes(string path) => disk.TotalBytes(path);

    public IDisposable Lock(string path) => disk.Lock(path);

    private sealed class NewFile(IStorageFile file, FileEncryptor encryptor) : IStorageFile, IEndsWithSync
    {
        private long _written;
        private bool _isFinished;

        public string Path => file.Path;

        public long Length { get; private set; }

        public IStorageFile Below => file;

        public void Write(long offset, ReadOnlySpan<byte> bytes)
        {
            Invariant.Holds(offset == Length, "an encrypted file is written in order");
            Put(encryptor.Append(bytes).Span);
            Length += bytes.Length;
        }

        public void SyncData()
        {
            Put(encryptor.Finish().Span);
            _isFinished = true;
            file.SyncData();
        }

        public void SetLength(long length) => Invariant.Holds(length == Length, "an encrypted file only grows by writes");

        public int Read(long offset, Span<byte> into) => throw new NotSupportedException("An encrypted file is read when it is complete.");

        public IMappedFile Map(int length) => throw new NotSupportedException("An encrypted file can't be mapped.");

        public void Dispose()
        {
            encryptor.Dispose();
            file.Dispose();
        }

        private void Put(ReadOnlySpan<byte> bytes)
        {
            Invariant.Holds(!_isFinished, "an encrypted file ends with its sync");
            if (!bytes.IsEmpty)
                file.Write(_written, bytes);
            _written += bytes.Length;
        }
    }
}
