namespace ReplicatedState.Runtime.Storage;

/// <summary>Some file systems refuse to map a file for writing: shared folders of virtual machines, and FUSE with direct I/O.</summary>
internal static class SharedMapping
{
    private const int ProbeBytes = 4096;

    /// <summary>Adds the way out to the error of such a file system.</summary>
    public static StorageFailedException Refused(StorageFailedException cause) => new(
        $"{cause.Message} This file system refuses a shared writable mapping, which the store 'zonetree' needs. "
            + "Move the data directory to a local disk, or give a new node the storage.type 'journal' (rsctl: --store journal).",
        cause);

    /// <summary>Tries a mapping before a store marks the directory as its own, so that another store can still be chosen.</summary>
    /// <exception cref="StorageFailedException">The file system refuses it.</exception>
    public static void Require(IDisk disk, string directory)
    {
        string path = Path.Combine(directory, "mapping.tmp");
        IStorageFile file = disk.Open(path, FileOpenMode.ExistingOrNew);
        try
        {
            file.SetLength(ProbeBytes);
            file.Map(ProbeBytes).Dispose();
        }
        finally
        {
            file.Dispose();
            disk.Delete(path);
        }
    }
}
