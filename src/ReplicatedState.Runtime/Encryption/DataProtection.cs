using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Encryption;

/// <summary>Gives a node or a tool the log and the snapshots of a data directory, encrypted or not. Safe for concurrent use.</summary>
internal sealed class DataProtection
{
    private readonly KeyRing? _keys;

    private DataProtection(IDisk disk, KeyRing? keys)
    {
        _keys = keys;
        SnapshotDisk = keys is null ? disk : new EncryptedDisk(disk, keys);
    }

    /// <summary>The master key; null if the directory isn't encrypted.</summary>
    public EncryptionKey? Master => _keys?.Master;

    /// <summary>The disk through which snapshot files are read and written.</summary>
    public IDisk SnapshotDisk { get; }

    /// <summary>For a node that starts: brings all its data under the first of the master keys, if there is one.</summary>
    /// <remarks>
    /// <paramref name="checkLog"/> refuses a plain log that isn't the node's: an unmounted volume must not pass for an encrypted one.
    /// </remarks>
    /// <exception cref="StorageFailedException">The key is missing or wrong, the data is damaged, or the disk failed.</exception>
    public static DataProtection Start(
        DataDirectory directory,
        NodeIdentity identity,
        IReadOnlyList<EncryptionKey> masters,
        Func<DataDirectory, ILogStore> openLogStore,
        Action<ILogStore> checkLog,
        IEntropy entropy,
        EncryptionLog log)
    {
        KeyRing? found = KeyRing.Read(directory.Disk, directory.KeysPath, identity.RaftId, masters, entropy);
        if (masters is not [var master, ..])
            return new DataProtection(directory.Disk, null);
        KeyRing keys = found ?? new KeyRing(directory.Disk, directory.KeysPath, identity.RaftId, master, entropy);
        var encryption = new DirectoryEncryption(directory, keys, openLogStore, checkLog, log);
        if (found is null)
            encryption.Check();
        encryption.DeleteLeftovers();
        keys.Renew(master);
        // The identity gets its new format before anything is encrypted.
        directory.WriteIdentity(identity);
        encryption.Finish();
        log.Encrypted(master);
        return new DataProtection(directory.Disk, keys);
    }

    /// <summary>For a tool: takes the directory as it is, and needs no lock.</summary>
    /// <exception cref="StorageFailedException">The key is missing or wrong.</exception>
    public static DataProtection Open(IDisk disk, string directory, IReadOnlyList<EncryptionKey> masters)
    {
        NodeIdentity identity = new NodeIdentityFile(disk, Path.Combine(directory, "node.json")).Read()
            ?? throw new StorageFailedException($"There is no node in the directory {directory}.");
        KeyRing? keys = KeyRing.Read(disk, Path.Combine(directory, DataDirectory.KeysName), identity.RaftId, masters, new SystemEntropy());
        return keys is null or { Stage: EncryptionStage.Done }
            ? new DataProtection(disk, keys)
            : throw new StorageFailedException($"The encryption of {directory} was interrupted. Start the node once, which finishes it.");
    }

    /// <summary>For a directory that has no data yet.</summary>
    public static DataProtection Create(DataDirectory directory, RaftId node, EncryptionKey? master, IEntropy entropy)
    {
        KeyRing? keys = master is null ? null : new KeyRing(directory.Disk, directory.KeysPath, node, master, entropy);
        keys?.Reach(EncryptionStage.Done);
        return new DataProtection(directory.Disk, keys);
    }

    /// <summary>The directory's log store as its users see it. Disposing the result disposes the store.</summary>
    public ILogStore Over(ILogStore store) => _keys is null ? store : new EncryptedLogStore(store, _keys);

    /// <summary>Changes the master key of a running node. The old one opens nothing that is written afterwards.</summary>
    /// <exception cref="InvalidConfigurationException">The disk failed.</exception>
    public void Rotate(EncryptionKey? master, EncryptionLog log)
    {
        if (_keys is null || master is null || master.Id == _keys.Master.Id)
            return;
        try
        {
            _keys.Renew(master);
            log.Encrypted(master);
        }
        catch (StorageFailedException failure)
        {
            throw new InvalidConfigurationException(
                $"security.encryption_key can't be changed, and the next start needs both keys: {failure.Message}", failure);
        }
    }
}
