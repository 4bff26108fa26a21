using System.Buffers;
using System.Text;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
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
/// <para>The identity is written last. No node starts from a directory that has data and no identity, as a crash leaves it.</para>
/// </remarks>
internal sealed class BackupRestore(IDisk disk, IEntropy entropy, Func<DataDirectory, ILogStore> openLogStore)
{
    /// <summary>Restores a backup; durable when it returns.</summary>
    /// <exception cref="InvalidConfigurationException">The name can't be a node's.</exception>
    /// <exception cref="StorageFailedException">The directory isn't empty or is in use, or the disk failed.</exception>
    public NodeIdentity Run(BackupFile backup, string path, string name)
    {
        NodeOptions.Require(NodeOptions.IsName(name), $"the name '{name}' must be 1 to 64 letters, digits, dots, dashes or underscores");
        // Checked before the lock too, so that a mistyped path gets no lock file.
        if (disk.DirectoryExists(path) && !disk.FileExists(Path.Combine(path, "LOCK")))
            RequireEmpty(path);
        using DataDirectory directory = DataDirectory.Open(disk, path);
        RequireEmpty(directory.Path);
        var identity = new NodeIdentity(entropy.DrawGuid(), backup.Cluster.Epoch + 1, new RaftId(entropy.DrawUInt64()), name);
        try
        {
            WriteGroups(backup, directory, identity);
            if (backup.Header.Encodings.Length > 0)
                disk.Replace(directory.EncodingsPath, Encoding.UTF8.GetBytes(backup.Header.Encodings));
            directory.WriteIdentity(identity);
            return identity;
        }
        catch (StorageFailedException failure)
        {
            throw new StorageFailedException(
                $"{failure.Message} The restore is incomplete: remove the cause, empty {directory.Path}, and run it again.", failure);
        }
    }

    private void RequireEmpty(string path)
    {
        // The root of a new volume has lost+found.
        if (disk.ListFiles(path).Concat(disk.ListDirectories(path)).Except(["LOCK", "lost+found"]).FirstOrDefault() is { } found)
            throw new StorageFailedException($"The directory {path} isn't empty: it holds {found}. Nothing was changed.");
    }

    private void WriteGroups(BackupFile backup, DataDirectory directory, NodeIdentity identity)
    {
        SystemState records = NewRecords(backup, identity);
        Configuration alone = Configuration.Of([identity.RaftId]) with { Revision = records.MembershipIndex };
        var snapshots = new SnapshotStore(disk, directory.SnapshotPath);
        disk.CreateDirectory(directory.SnapshotPath);
        using ILogStore store = openLogStore(directory);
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
            store.Write(saved.Group, Persist.OfSnapshot(new HardState(meta.Term + ForcedRecovery.TermGap, RaftId.None, meta.Index), meta));
        }

        store.Sync();
    }

    private SystemState NewRecords(BackupFile backup, NodeIdentity identity)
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
            Groups = old.Groups.SetItems(
                backup.Groups.Skip(1).Select(saved => KeyValuePair.Create(saved.Name, Renew(old.Groups[saved.Name], saved)))),
        };
    }

    /// <summary>With the old secret, two clusters from one backup would draw the same ids and random numbers.</summary>
    private ClusterGroup Renew(ClusterGroup group, SavedGroup saved) => group with
    {
        Genesis = group.Genesis with { Secret = new UInt128(entropy.DrawUInt64(), entropy.DrawUInt64()) },
        MachineVersion = Math.Max(group.MachineVersion, saved.Snapshot.Header.MachineVersion),
    };
}
