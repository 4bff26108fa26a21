using MessagePack;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>A backup of which every byte was checked, and which has a snapshot of every group of its cluster.</summary>
/// <param name="Summary">What it says without its key.</param>
/// <param name="Header">Its header.</param>
/// <param name="Cluster">The cluster's records.</param>
/// <param name="Groups">The groups, the system group first.</param>
internal sealed record BackupFile(BackupSummary Summary, BackupHeader Header, SystemState Cluster, IReadOnlyList<SavedGroup> Groups)
{
    /// <summary>The key that decrypted it; null if it isn't encrypted.</summary>
    public EncryptionKey? Key { get; private init; }

    /// <summary>
    /// Checks a backup. It comes as a stream, because <see cref="IDisk"/> opens files for writing, and backups are often read-only. The
    /// stream stays open while the result is used.
    /// </summary>
    /// <exception cref="InvalidSnapshotException">It is no backup, is damaged, or is of a later release.</exception>
    /// <exception cref="StorageFailedException">Its key is missing or wrong.</exception>
    public static BackupFile Read(Stream stream, string path, params IReadOnlyList<EncryptionKey> keys)
    {
        IStorageFile content = new UnchangedFile(new StreamFile(stream, path));
        (ushort format, byte[] head) = BackupFormat.ReadHead(content);
        if (format == BackupFormat.Bare)
            return ReadContent(content);
        content = BackupFormat.CheckContent(content, head.Length);
        BackupSummary summary = BackupSummary.Decode(head, path);
        EncryptionKey? key = null;
        if (summary.KeyId is not null)
            content = new DecryptedFile(content, id => key = EncryptionKey.Choose(keys, id, $"the backup {path}"), head);
        return ReadContent(content) with { Summary = summary, Key = key };
    }

    /// <summary>For a restore: begins each machine at its snapshot in an earlier backup of the cluster, where the logs meet.</summary>
    /// <exception cref="InvalidSnapshotException">A forced recovery lies between them.</exception>
    public BackupFile After(BackupFile earlier)
    {
        if (earlier.Cluster.Epoch != Cluster.Epoch)
            throw new InvalidSnapshotException(
                $"A forced recovery lies between the backups {earlier.Summary.FileName} and {Summary.FileName}, "
                + "so their logs may differ and can't be joined. Name one file.");
        return this with { Summary = Summary.After(earlier.Summary), Groups = [Groups[0], .. Groups.Skip(1).Select(Join)] };

        SavedGroup Join(SavedGroup group)
        {
            if (earlier.Summary.Groups.FirstOrDefault(Summary.Groups.First(range => range.Name == group.Name).Continues) is not { } met)
                return group;
            SavedGroup before = earlier.Groups.First(saved => saved.Name == met.Name);
            IEnumerable<Entry> entries = before.Entries.Concat(group.AllEntries.SkipWhile(entry => entry.Index <= met.LastIndex));
            return group with { Snapshot = before.Snapshot, Part = before.Part, AllEntries = entries };
        }
    }

    /// <summary>A replica of the system group at its snapshot.</summary>
    public static GroupMachine ReadRecords(SavedGroup system)
    {
        GroupMachine replica = ClusterRecords.NewReplica();
        using var content = new SnapshotContent(system.Part);
        replica.ReadSnapshot(content.Bytes);
        return replica.HaltReason is null
            ? replica
            : throw new InvalidSnapshotException(
                $"The backup {system.Part.Path} has behaviour level {system.Snapshot.Header.BehaviorLevel}: use rsctl of a later release.");
    }

    private static BackupFile ReadContent(IStorageFile content)
    {
        byte[] head = BackupFormat.ReadHead(content).Head;
        BackupHeader header;
        try
        {
            header = BackupHeader.Decode(head);
        }
        catch (Exception error) when (error is EndOfStreamException or MessagePackSerializationException)
        {
            throw BackupFormat.Damaged(content.Path, "its header can't be decoded", error);
        }

        long start = BackupFormat.PreambleBytes + head.Length;
        if (start + header.PartBytes is var expected && expected != content.Length)
            throw BackupFormat.Damaged(content.Path, $"it has {content.Length} bytes instead of {expected}");
        BackupPart[] parts = [.. header.Lengths.Select(Next)];
        SavedLog?[] logs = [null, .. header.Logs.Select(log => new SavedLog(Next(log.Length), log.StateHash))];
        StoredSnapshot[] snapshots = [.. parts.Select(Verify)];

        SavedGroup system = Find(GroupId.System, SystemMachine.MachineName);
        SystemState cluster = ((SystemMachine)ReadRecords(system).Machine).State;
        SavedGroup[] machines = [.. cluster.Groups.Values.Select(group => Find(group.Id, group.Name))];
        // Reading authenticates the logs.
        SavedRange[] ranges = [.. machines.Select(static group => group.ReadRange(static _ => true))];
        var summary = new BackupSummary(cluster.ClusterId!.Value, cluster.Label, header.Node, header.SavedAtMs, true, null, ranges);
        return new BackupFile(summary with { Epoch = cluster.Epoch }, header, cluster, [system, .. machines]);

        BackupPart Next(long length) => new(content, (start += length) - length, length);

        SavedGroup Find(GroupId group, string name) => Array.FindIndex(snapshots, found => found.Header.Group == group) is var i and >= 0
            ? new SavedGroup(name, snapshots[i], parts[i], logs.ElementAtOrDefault(i))
            : throw BackupFormat.Damaged(content.Path, $"it has no snapshot of the group '{name}'");
    }

    private static StoredSnapshot Verify(BackupPart part, int place)
    {
        try
        {
            return SnapshotFile.Verify(part);
        }
        catch (InvalidSnapshotException damage)
        {
            // Its own message advises what to do with a node's data directory.
            throw BackupFormat.Damaged(part.Path, $"its snapshot {place + 1} doesn't match its checksums, or was tampered with", damage);
        }
    }
}

/// <summary>One group of a <see cref="BackupFile"/>.</summary>
internal sealed record SavedGroup(string Name, StoredSnapshot Snapshot, BackupPart Part, SavedLog? Log)
{
    /// <summary>All entries, also those that the snapshot covers. Each enumeration reads the file.</summary>
    public IEnumerable<Entry> AllEntries { get; init; } = Log?.Read().Select(static saved => saved.Entry) ?? [];

    /// <summary>The entries after the snapshot.</summary>
    public IEnumerable<Entry> Entries => AllEntries.SkipWhile(entry => entry.Index <= Snapshot.Header.Meta.Index);

    /// <summary>The version that is in effect after an entry.</summary>
    public EffectiveVersion VersionAt(ulong index) => Entries
        .Where(entry => entry.Kind == EntryKind.Version && entry.Index <= index)
        .Aggregate(
            new EffectiveVersion(Snapshot.Header.MachineVersion, Snapshot.Header.BehaviorLevel),
            static (version, entry) => version.RaisedTo(EffectiveVersion.Decode(VersionPayload.Read(entry.Payload.Span))));

    /// <summary>The range from the snapshot to the last entry that is kept.</summary>
    public SavedRange ReadRange(Func<Entry, bool> isKept) =>
        SavedRange.At(Name, Snapshot.Header) is var range && Entries.TakeWhile(isKept).LastOrDefault() is { Index: > 0 } last
            ? range with { LastIndex = last.Index, LastMs = last.LogTimeMs }
            : range;
}
