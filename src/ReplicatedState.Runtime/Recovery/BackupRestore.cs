using System.Buffers;
using System.Text;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>Makes an empty data directory the only member of a new cluster that has the state of a backup.</summary>
/// <remarks>
/// <para>
/// The cluster gets a new GUID, so that it and the members of the old one refuse each other. It also gets the next epoch, so that session
/// tokens and event positions of the old one are refused. Every log begins at its snapshot, so later members get the same rewritten
/// snapshots, and no replica ever sees the old identity.
/// </para>
/// <para>
/// The entries after a snapshot are written as committed, and the node applies them when it starts. So a restore needs no machine.
/// </para>
/// <para>The identity is written last. No node starts from a directory that has data and no identity, as a crash leaves it.</para>
/// </remarks>
internal sealed class BackupRestore(IDisk disk, IEntropy entropy, Func<DataDirectory, ILogStore> openLogStore)
{
    /// <summary>More is a mistake, such as a date, and would use up the epochs.</summary>
    private const uint EpochStepMax = 1000;

    /// <summary>Restores a backup; durable when it returns.</summary>
    /// <param name="backup">The backup. If it is encrypted, the directory is encrypted with the same key.</param>
    /// <param name="path">The data directory.</param>
    /// <param name="name">The node's name.</param>
    /// <param name="kept">What is kept of each machine (<see cref="RestorePoint.Cut"/>); null for everything.</param>
    /// <param name="epoch">The new epoch, above all that the cluster has had; null for the one after the backup's.</param>
    /// <exception cref="InvalidConfigurationException">The name can't be a node's, or the epoch isn't above the backup's.</exception>
    /// <exception cref="StorageFailedException">The directory isn't empty or is in use, or the disk or the backup failed.</exception>
    public NodeIdentity Run(BackupFile backup, string path, string name, IReadOnlyList<SavedRange>? kept = null, uint? epoch = null)
    {
        NodeOptions.Require(NodeOptions.IsName(name), $"the name '{name}' must be 1 to 64 letters, digits, dots, dashes or underscores");
        uint saved = backup.Cluster.Epoch;
        NodeOptions.Require(
            epoch is null || (epoch > saved && epoch - saved <= EpochStepMax),
            $"the backup is of epoch {saved}, so the new epoch must be from {saved + 1} to {saved + EpochStepMax}");
        // Checked before the lock too, so that a mistyped path gets no lock file.
        if (disk.DirectoryExists(path) && !disk.FileExists(Path.Combine(path, DataDirectory.LockName)))
            RequireEmpty(path);
        using DataDirectory directory = DataDirectory.Open(disk, path);
        RequireEmpty(directory.Path);
        var identity = new NodeIdentity(entropy.DrawGuid(), epoch ?? saved + 1, new RaftId(entropy.DrawUInt64()), name);
        try
        {
            WriteGroups(backup, directory, identity, (kept ?? backup.Summary.Groups).ToDictionary(g => g.Name, g => g.LastIndex));
            if (backup.Header.Encodings.Length > 0)
                disk.Replace(directory.EncodingsPath, Encoding.UTF8.GetBytes(backup.Header.Encodings));
            directory.WriteIdentity(identity);
            return identity;
        }
        catch (Exception failure) when (failure is StorageFailedException or InvalidSnapshotException or IOException)
        {
            throw new StorageFailedException(
                $"{failure.Message.TrimEnd('.')}. The restore is incomplete: remove the cause, empty {directory.Path}, and run it again.",
                failure);
        }
    }

    private void RequireEmpty(string path)
    {
        if (DataDirectory.FindContent(disk, path) is { } found)
            throw new StorageFailedException($"The directory {path} isn't empty: it holds {found}. Nothing was changed.");
    }

    private void WriteGroups(BackupFile backup, DataDirectory directory, NodeIdentity identity, Dictionary<string, ulong> ends)
    {
        SystemState records = NewRecords(backup, identity, ends);
        Configuration alone = Configuration.Of([identity.RaftId]) with { Revision = records.MembershipIndex };
        // The store opens first, so that a mistake in its settings leaves the directory empty.
        using ILogStore plain = openLogStore(directory);
        disk.CreateDirectory(directory.SnapshotPath);
        var protection = DataProtection.Create(directory, identity.RaftId, backup.Key, entropy);
        var snapshots = new SnapshotStore(protection.SnapshotDisk, directory.SnapshotPath);
        using ILogStore store = protection.Over(plain);
        ulong termGap = (identity.Epoch - backup.Cluster.Epoch) * ForcedRecovery.TermGap; // each skipped epoch has had one
        foreach (SavedGroup group in backup.Groups)
        {
            SnapshotHeader saved = group.Snapshot.Header;
            SnapshotMeta meta = saved.Meta with { Configuration = alone, ConfigIndex = saved.Meta.Index };
            using SnapshotWriter writer = snapshots.Create(saved with { ClusterGuid = identity.ClusterGuid!.Value, Meta = meta });
            if (saved.Group == GroupId.System)
            {
                GroupMachine replica = BackupFile.ReadRecords(group);
                ((SystemMachine)replica.Machine).State = records;
                replica.WriteSnapshot(writer);
            }
            else
            {
                using var content = new SnapshotContent(group.Part);
                foreach (ReadOnlyMemory<byte> chunk in content.Bytes)
                    writer.Write(chunk.Span);
            }

            writer.Complete();
            ulong last = ends.GetValueOrDefault(group.Name, meta.Index);
            ulong term = Math.Max(meta.Term, group.Entries.LastOrDefault().Term) + termGap;
            IEnumerable<Entry> entries = group.Entries.TakeWhile(entry => entry.Index <= last).Select(entry => WithMembers(entry, alone));
            store.Rewrite(saved.Group, new HardState(term, RaftId.None, last), meta, entries);
        }

        store.Sync();
    }

    /// <summary>No configuration may bring the old members back. The entry keeps its kind, which the apply hash covers.</summary>
    private static Entry WithMembers(Entry entry, Configuration members) => entry.Kind == EntryKind.Config
        ? new Entry(entry.Index, entry.Term, entry.Kind, entry.LogTimeMs, Payload.Of(ConfigurationCodec.Encode(members)))
        : entry;

    private SystemState NewRecords(BackupFile backup, NodeIdentity identity, Dictionary<string, ulong> ends)
    {
        SystemState old = backup.Cluster;
        // The node records its own addresses and binary as soon as it leads.
        Member before = old.MemberNamed(identity.Name) ?? old.Members.Values.First() with { Labels = Member.NoLabels };
        Member member = before with { Id = identity.RaftId, Name = identity.Name, Standing = MemberStanding.Voter };
        return old with
        {
            ClusterId = identity.ClusterGuid,
            Epoch = identity.Epoch,
            Members = SystemState.Empty.Members.Add(member.Id, member),
            Removed = old.Removed.Union(old.Members.Keys),
            MembershipIndex = backup.Groups[0].Snapshot.Header.Meta.Index,
            Groups = old.Groups.SetItems(backup.Groups.Skip(1).Select(
                saved => KeyValuePair.Create(saved.Name, Renew(old.Groups[saved.Name], saved, ends[saved.Name])))),
        };
    }

    /// <summary>With the old secret, two clusters from one backup would draw the same ids and random numbers.</summary>
    private ClusterGroup Renew(ClusterGroup group, SavedGroup saved, ulong last)
    {
        SnapshotHeader snapshot = saved.Snapshot.Header;
        GroupGenesis old = group.Genesis;
        EarlierSecret? inUse = old.Earlier?.LastIndex > snapshot.Meta.Index ? old.Earlier : null;
        // The records may order a later version. That would repeat the very migration that the restore is to undo.
        int inEffect = saved.VersionAt(last).Machine;
        return group with
        {
            Genesis = old with
            {
                Secret = new UInt128(entropy.DrawUInt64(), entropy.DrawUInt64()),
                Earlier = last > snapshot.Meta.Index ? new EarlierSecret(last, old.Secret, inUse) : null,
            },
            MachineVersion = saved.Log is null ? Math.Max(group.MachineVersion, inEffect) : inEffect,
        };
    }
}
