using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Encryption;

/// <summary>Encrypts the data that a node wrote without a key, before the node uses it. After a crash, the next start continues.</summary>
/// <remarks>
/// Waiting for compaction wouldn't do: a store keeps compacted entries in its files for as long as it likes, on an idle node for ever. So
/// the log is copied aside, the files of an embedded store are deleted, and the copy is written back. In any other store it overwrites the
/// entries. Afterwards the node can refuse every plain record. Entries that a snapshot covers aren't copied.
/// </remarks>
internal sealed class DirectoryEncryption(
    DataDirectory directory, KeyRing keys, Func<DataDirectory, ILogStore> openLogStore, Action<ILogStore> checkLog, EncryptionLog log)
{
    private const ulong ProgressEntries = 250_000;

    private readonly IDisk _disk = directory.Disk;
    private readonly string _copyPath = Path.Combine(directory.Path, "raft.copy");

    /// <summary>Refuses, before anything is changed, a directory that couldn't be encrypted to its end.</summary>
    /// <exception cref="StorageFailedException">A snapshot is missing or damaged.</exception>
    public void RefuseDamaged()
    {
        using ILogStore store = openLogStore(directory);
        checkLog(store);
        var snapshots = new SnapshotStore(_disk, directory.SnapshotPath);
        foreach (GroupId group in store.Groups)
        {
            LogPosition position = store.Load(group).Snapshot.Position;
            snapshots.RemoveUnfinished(group, position);
            if (position.Index > 0 && snapshots.FindNewest(group)?.IsOf(group, position) != true)
                throw new StorageFailedException(
                    $"The data in {directory.Path} can't be encrypted: the snapshot of group {group} at {position} is missing or damaged. "
                    + "Start the node without encryption until it has a new snapshot.");
        }
    }

    /// <summary>Does what is left to do.</summary>
    public void Finish()
    {
        if (keys.Stage == EncryptionStage.Begun)
        {
            EncryptSnapshots();
            Empty(_copyPath);
            using (ILogStore plain = openLogStore(directory), copy = new EncryptedLogStore(OpenCopy(), keys))
            {
                checkLog(plain);
                Copy(plain, copy, "reading");
            }

            keys.Reach(IsEmbedded() ? EncryptionStage.CopiedFromFiles : EncryptionStage.Copied);
        }

        if (keys.Stage != EncryptionStage.Done)
        {
            // An empty log in its place would make the node forget its votes.
            if (_disk.ListFiles(_copyPath).Count == 0)
                throw new StorageFailedException(
                    $"The encryption was interrupted, and its copy of the log is missing: {_copyPath}. "
                    + "Empty the data directory and let the node join again.");
            using (ILogStore copy = OpenCopy())
            {
                if (keys.Stage == EncryptionStage.CopiedFromFiles)
                    Empty(directory.LogPath);
                using ILogStore store = openLogStore(directory);
                Copy(copy, store, "writing");
                while (store.Maintain())
                {
                    // A database deletes the plain entries below a snapshot in steps.
                }
            }

            keys.Reach(EncryptionStage.Done);
        }

        if (_disk.DirectoryExists(_copyPath))
            _disk.DeleteDirectory(_copyPath);
    }

    /// <summary>Another store may need its files to find its database.</summary>
    private bool IsEmbedded() => LogStoreType.Of(directory) is "zonetree" or "journal";

    private JournalLogStore OpenCopy() => JournalLogStore.Open(_disk, _copyPath, new JournalLogStoreOptions { ZeroFillBytes = 64 * 1024 });

    private void Copy(ILogStore from, ILogStore to, string work)
    {
        foreach (GroupId group in from.Groups)
        {
            StoredGroup stored = from.Load(group);
            to.Rewrite(group, stored.HardState, stored.Snapshot, Entries(group, stored.Snapshot.Index, stored.LastIndex));
        }

        to.Sync();

        IEnumerable<Entry> Entries(GroupId group, ulong above, ulong last)
        {
            foreach (Entry entry in from.Range(group, above, last))
            {
                if ((entry.Index - above) % ProgressEntries == 1)
                    Report($"{work} the log of group {group}, at entry {entry.Index} of {last}");
                yield return entry;
            }
        }
    }

    private void EncryptSnapshots()
    {
        foreach (string folder in _disk.ListDirectories(directory.SnapshotPath).Select(name => Path.Combine(directory.SnapshotPath, name)))
        {
            ILookup<bool, string> isComplete = _disk.ListFiles(folder)
                .ToLookup(static name => Path.GetExtension(name) == SnapshotStore.SnapshotSuffix, name => Path.Combine(folder, name));
            foreach (string path in isComplete[false])
                _disk.Delete(path);
            foreach (string path in isComplete[true])
                EncryptSnapshot(path);
            _disk.SyncDirectory(folder);
        }
    }

    private void EncryptSnapshot(string path)
    {
        var encrypted = new EncryptedDisk(_disk, keys);
        string aside = path + SnapshotStore.UnfinishedSuffix;
        using (IStorageFile stored = _disk.Open(path, FileOpenMode.Existing))
        {
            Report($"the snapshot {path}, {stored.Length} bytes");
            // The work of an interrupted attempt is done again: after a failed sync, its rename may exist only in the cache.
            using IStorageFile? decrypted = DecryptedFile.IsEncrypted(stored) ? encrypted.Open(path, FileOpenMode.Existing) : null;
            using IStorageFile copy = encrypted.Open(aside, FileOpenMode.New);
            foreach (ReadOnlyMemory<byte> piece in (decrypted ?? stored).Pieces())
                copy.Write(copy.Length, piece.Span);
            copy.SyncData();
        }

        _disk.Publish(aside, path);
    }

    /// <summary>The directory itself stays, because it may be a link or a volume.</summary>
    private void Empty(string path)
    {
        if (!_disk.DirectoryExists(path))
            return;
        foreach (string name in _disk.ListFiles(path))
            _disk.Delete(Path.Combine(path, name));
        foreach (string name in _disk.ListDirectories(path).Except(["lost+found"]))
        {
            // Only the sync of its own directory makes the deletion of a file durable.
            Empty(Path.Combine(path, name));
            _disk.DeleteDirectory(Path.Combine(path, name));
        }

        _disk.SyncDirectory(path);
    }

    private void Report(string step) => log.Encrypting(step);
}
