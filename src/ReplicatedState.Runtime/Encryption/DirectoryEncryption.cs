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

    /// <summary>For zeros ahead of the writes, and for the records that aren't entries.</summary>
    private const int SpareBytes = 16 * 1024 * 1024;

    private readonly IDisk _disk = directory.Disk;
    private readonly string _copyPath = Path.Combine(directory.Path, "raft.copy");

    /// <summary>Refuses, before anything is changed, a directory that couldn't be encrypted to its end.</summary>
    /// <exception cref="StorageFailedException">A snapshot is missing or damaged, or the disk lacks the space.</exception>
    /// <exception cref="LogReadException">An entry is missing or damaged.</exception>
    public void Check()
    {
        using ILogStore store = openLogStore(directory);
        checkLog(store);
        var snapshots = new SnapshotStore(_disk, directory.SnapshotPath);
        foreach (GroupId group in store.Groups)
        {
            StoredGroup stored = store.Load(group);
            LogPosition position = stored.Snapshot.Position;
            snapshots.FitToLog(group, stored);
            if (position.Index > 0 && snapshots.FindNewest(group)?.IsOf(group, position) != true)
                throw new StorageFailedException(
                    $"The data in {directory.Path} can't be encrypted: the snapshot of group {group} at {position} is missing or damaged. "
                    + "Is snap/ mounted? If the file is lost, start the node without encryption until it has a new snapshot. "
                    + "A retired machine takes none: replace the node.");
        }

        // One snapshot is copied at a time, and all before the log.
        long[] sizes = [.. SnapshotFolders().SelectMany(FilesIn).Where(IsComplete).Select(SizeOf)];
        long growth = sizes.Sum(static size => FileEncryptor.SizeFor(size) - size);
        if (sizes.Length > 0)
            RequireSpace(directory.SnapshotPath, sizes.Max() + growth);
        (long copy, long logGrowth) = BytesToCopy(store);
        RequireSpace(directory.Path, copy + logGrowth + growth);
        if (IsEmbedded())
            RequireSpace(directory.LogPath, logGrowth); // it may be a volume of its own
    }

    /// <summary>Frees the space of an interrupted attempt that will be begun again. That may have left no room even for the keys.</summary>
    public void DeleteLeftovers()
    {
        if (keys.Stage != EncryptionStage.Begun)
            return;
        Empty(_copyPath);
        foreach (string path in SnapshotFolders().SelectMany(FilesIn).Where(static path => !IsComplete(path)))
            _disk.Delete(path);
    }

    /// <summary>Does what is left to do, after <see cref="DeleteLeftovers"/>.</summary>
    public void Finish()
    {
        if (keys.Stage == EncryptionStage.Begun)
        {
            EncryptSnapshots();
            using (ILogStore plain = openLogStore(directory), copy = new EncryptedLogStore(OpenCopy(), keys))
            {
                checkLog(plain);
                RequireSnapshots(plain);
                Copy(plain, copy, "reading");
            }

            keys.Reach(IsEmbedded() ? EncryptionStage.CopiedFromFiles : EncryptionStage.Copied);
        }

        if (keys.Stage != EncryptionStage.Done)
        {
            WriteBack();
            keys.Reach(EncryptionStage.Done);
        }

        if (_disk.DirectoryExists(_copyPath))
            _disk.DeleteDirectory(_copyPath);
    }

    private void WriteBack()
    {
        // An empty log in its place would make the node forget its votes.
        if (_disk.ListFiles(_copyPath).Count == 0)
            throw Interrupted($"its copy of the log is missing: {_copyPath}");
        using ILogStore copy = OpenCopy();
        RequireLogIn(copy);
        string placeholder = Path.Combine(directory.LogPath, LogStoreType.PlaceholderFile);
        if (keys.Stage == EncryptionStage.CopiedFromFiles)
        {
            // A volume that is mounted later would hide the whole log behind half of one.
            if (_disk.ListFiles(directory.LogPath).Count == 0)
                throw Interrupted($"the log's directory is empty, as if its volume wasn't mounted: {directory.LogPath}");
            if (!_disk.FileExists(placeholder))
                _disk.Open(placeholder, FileOpenMode.New).Dispose();
            _disk.SyncDirectory(directory.LogPath);
            Empty(directory.LogPath);
        }

        using (ILogStore store = openLogStore(directory))
        {
            Copy(copy, store, "writing");
            while (store.Maintain())
            {
                // A database deletes the plain entries below a snapshot in steps.
            }
        }

        if (_disk.FileExists(placeholder))
        {
            _disk.Delete(placeholder);
            _disk.SyncDirectory(directory.LogPath);
        }
    }

    private void RequireLogIn(ILogStore copy)
    {
        try
        {
            checkLog(copy);
        }
        catch (StorageFailedException) when (copy.Groups.Count == 0)
        {
            // The check's own message would blame the log's directory.
            throw Interrupted($"its copy of the log is empty: {_copyPath}");
        }
    }

    private static StorageFailedException Interrupted(string what) =>
        new($"The encryption was interrupted, and {what}. Put it back, or replace the node. {Advice.ReplaceNode}");

    private void RequireSpace(string path, long bytes)
    {
        if (_disk.FreeBytes(path) is var free && free < bytes + SpareBytes)
            throw new StorageFailedException(
                $"The data in {path} can't be encrypted: that needs {bytes + SpareBytes} free bytes, and the disk has {free}. "
                + "Free some space, or start the node without encryption.");
    }

    /// <summary>The copy, and the growth of the log beside it. ZoneTree also holds entries twice while it merges them.</summary>
    private (long Copy, long Growth) BytesToCopy(ILogStore store)
    {
        long copy = 0, growth = 0;
        foreach (Entry entry in store.Groups.SelectMany(group => EntriesOf(store, group, "checking")))
        {
            copy += JournalRecord.SizeOf(entry.Payload.Length + Cipher.OverheadBytes);
            growth += Cipher.OverheadBytes + sizeof(long);
        }

        return (copy, LogStoreType.Of(directory) == "zonetree" ? copy + growth : growth);
    }

    /// <summary>Snapshots that came back after the encryption, as with a volume that wasn't mounted, would be refused as plain.</summary>
    private void RequireSnapshots(ILogStore store)
    {
        var snapshots = new SnapshotStore(_disk, directory.SnapshotPath);
        foreach (GroupId group in store.Groups)
        {
            if (store.Load(group).Snapshot.Position is { Index: > 0 } position && !snapshots.Exists(group, position))
                throw Interrupted($"the snapshot of group {group} at {position} is missing in {directory.SnapshotPath}");
        }
    }

    /// <summary>Another store may need its files to find its database.</summary>
    private bool IsEmbedded() => LogStoreType.Of(directory) is "zonetree" or "journal";

    private JournalLogStore OpenCopy() =>
        JournalLogStore.Open(_disk, _copyPath, new JournalLogStoreOptions { ZeroFillBytes = 64 * 1024, RecordsNewestSegment = true });

    private void Copy(ILogStore from, ILogStore to, string work)
    {
        foreach (GroupId group in from.Groups)
        {
            StoredGroup stored = from.Load(group);
            to.Rewrite(group, stored.HardState, stored.Snapshot, EntriesOf(from, group, work));
        }

        to.Sync();
    }

    private IEnumerable<Entry> EntriesOf(ILogStore store, GroupId group, string work)
    {
        StoredGroup stored = store.Load(group);
        foreach (Entry entry in store.Range(group, stored.Snapshot.Index, stored.LastIndex))
        {
            if ((entry.Index - stored.Snapshot.Index) % ProgressEntries == 1)
                Report($"{work} the log of group {group}, at entry {entry.Index} of {stored.LastIndex}");
            yield return entry;
        }
    }

    private void EncryptSnapshots()
    {
        foreach (string folder in SnapshotFolders())
        {
            foreach (string path in FilesIn(folder))
                EncryptSnapshot(path);
            _disk.SyncDirectory(folder);
        }
    }

    /// <summary>A volume has its own <c>lost+found</c>, which only root may read.</summary>
    private IEnumerable<string> SnapshotFolders() =>
        _disk.ListDirectories(directory.SnapshotPath).Except(["lost+found"]).Select(name => Path.Combine(directory.SnapshotPath, name));

    private IEnumerable<string> FilesIn(string folder) => _disk.ListFiles(folder).Select(name => Path.Combine(folder, name));

    private static bool IsComplete(string path) => Path.GetExtension(path) is SnapshotStore.SnapshotSuffix or SnapshotStore.AsideSuffix;

    private long SizeOf(string path)
    {
        using IStorageFile file = _disk.Open(path, FileOpenMode.Existing);
        return file.Length;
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

    /// <summary>The directory itself stays, because it may be a link or a volume. So does its placeholder.</summary>
    private void Empty(string path)
    {
        if (!_disk.DirectoryExists(path))
            return;
        foreach (string name in _disk.ListFiles(path).Except([LogStoreType.PlaceholderFile]))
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
