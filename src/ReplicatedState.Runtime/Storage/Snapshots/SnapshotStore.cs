using System.Collections.Immutable;
using System.Globalization;
using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Storage;

/// <summary>The snapshot files of a node: <c>snap/&lt;group&gt;/&lt;term&gt;-&lt;index&gt;.snap</c>.</summary>
/// <remarks>
/// A file is written under another name, synced and renamed, and its directory is synced, before the file is used. So a crash leaves the
/// old snapshots and perhaps the new one, but never half of one. Safe for concurrent use on different groups; within a group one thread
/// writes at a time, and reads may run at the same time.
/// </remarks>
public sealed class SnapshotStore(IDisk disk, string directory)
{
    internal const string UnfinishedSuffix = ".new";
    internal const string SnapshotSuffix = ".snap";
    internal const string AsideSuffix = ".aside";
    private const string PartSuffix = ".part";

    /// <summary>Tells the node's cluster, once it has one. The file of another cluster then counts as damaged.</summary>
    internal Func<Guid?>? Cluster { get; init; }

    /// <summary>Begins a snapshot of this node's own state.</summary>
    public SnapshotWriter Create(SnapshotHeader header)
    {
        string path = PathOf(header.Group, header.Meta.Position);
        disk.CreateDirectory(DirectoryOf(header.Group));
        return new SnapshotWriter(disk, path, header);
    }

    /// <summary>
    /// Begins or resumes the reception of a file. What has arrived of any other file for this group is deleted, because only one transfer
    /// is useful at a time.
    /// </summary>
    /// <param name="group">The group.</param>
    /// <param name="position">The position of the announced snapshot.</param>
    /// <param name="sizeBytes">The size of the file.</param>
    /// <param name="sha256">The file's hash as announced.</param>
    public SnapshotReceiver Receive(GroupId group, LogPosition position, long sizeBytes, ImmutableArray<byte> sha256)
    {
        DeleteOtherParts(group, position, sha256);
        disk.CreateDirectory(DirectoryOf(group));
        return new SnapshotReceiver(disk, group, position, PathOf(group, position), PartOf(group, position, sha256), sizeBytes, sha256);
    }

    /// <summary>Deletes what <see cref="FitToLog"/> has set aside. Call it when the next snapshot needs the space.</summary>
    internal void DeleteSetAside(GroupId group) => Delete(group, [.. Files(group, AsideSuffix).Select(static file => file.Path)]);

    /// <summary>Deletes what has arrived of any file for this group but the announced one.</summary>
    internal void DeleteOtherParts(GroupId group, LogPosition position, ImmutableArray<byte> sha256)
    {
        string part = PartOf(group, position, sha256);
        foreach (string name in disk.ListFiles(DirectoryOf(group)))
        {
            string other = Path.Combine(DirectoryOf(group), name);
            if (name.EndsWith(PartSuffix, StringComparison.Ordinal) && other != part)
                disk.Delete(other);
        }
    }

    /// <summary>Whether the reception of the announced file has begun.</summary>
    internal bool HasPart(GroupId group, LogPosition position, ImmutableArray<byte> sha256) =>
        disk.FileExists(PartOf(group, position, sha256));

    /// <summary>Deletes what has arrived of any file for this group.</summary>
    internal void DeleteParts(GroupId group) => Delete(group, [.. Files(group, PartSuffix).Select(static file => file.Path)]);

    /// <summary>The newest undamaged snapshot of a group; null if there is none.</summary>
    /// <param name="group">The group.</param>
    /// <param name="onDamaged">
    /// Called for each newer file that is damaged. That is worth an alarm, because a crash doesn't damage a finished file.
    /// </param>
    public StoredSnapshot? FindNewest(GroupId group, Action<InvalidSnapshotException>? onDamaged = null)
    {
        foreach ((LogPosition position, string path) in Files(group)
            .OrderByDescending(file => file.Position.Index)
            .ThenByDescending(file => file.Position.Term))
        {
            try
            {
                return Verify(group, position, path);
            }
            catch (InvalidSnapshotException damaged)
            {
                onDamaged?.Invoke(damaged);
            }
        }

        return null;
    }

    /// <summary>Whether there is a file for a position, in whatever condition.</summary>
    internal bool Exists(GroupId group, LogPosition position) => disk.FileExists(PathOf(group, position));

    /// <summary>Whether there is a file for an index above this one, in whatever condition.</summary>
    internal bool ExistsAbove(GroupId group, ulong index) => Files(group).Any(file => file.Position.Index > index);

    /// <summary>The snapshot at a position, checked; null if there is no such file.</summary>
    /// <exception cref="InvalidSnapshotException">It is damaged.</exception>
    public StoredSnapshot? Find(GroupId group, LogPosition position)
    {
        string path = PathOf(group, position);
        return disk.FileExists(path) ? Verify(group, position, path) : null;
    }

    /// <exception cref="InvalidSnapshotException">The snapshot is of another cluster.</exception>
    internal void RequireOwn(StoredSnapshot snapshot)
    {
        if (Cluster?.Invoke() is { } own && snapshot.Header.ClusterGuid != own)
            throw new InvalidSnapshotException(
                $"The snapshot file {snapshot.Path} is of the cluster {snapshot.Header.ClusterGuid}, and node.json names the cluster "
                + $"{own}. Is the wrong volume mounted?");
    }

    /// <summary>Opens the content that <see cref="SnapshotWriter"/> was given. Every byte is read and checked while it is used.</summary>
    /// <exception cref="InvalidSnapshotException">It is damaged.</exception>
    public SnapshotContent OpenContent(StoredSnapshot snapshot) => new(disk.Open(snapshot.Path, FileOpenMode.Existing));

    /// <summary>
    /// Opens the file as it is, to send it to another node. It stays readable until it is disposed, even if the store deletes it meanwhile.
    /// </summary>
    public IStorageFile OpenFile(StoredSnapshot snapshot) => disk.Open(snapshot.Path, FileOpenMode.Existing);

    /// <summary>
    /// Opens the snapshot at an index as it is, or the one that has replaced it meanwhile. The file stays readable until it is disposed.
    /// </summary>
    /// <exception cref="InvalidSnapshotException">There is no such file.</exception>
    /// <exception cref="StorageFailedException">It can't be opened.</exception>
    internal IStorageFile OpenFrom(GroupId group, ulong index)
    {
        while (true)
        {
            string path = Files(group).Where(file => file.Position.Index >= index)
                .OrderBy(file => file.Position.Index).FirstOrDefault().Path
                ?? throw new InvalidSnapshotException($"The snapshot of group {group} at {index} is missing from {DirectoryOf(group)}.");
            try
            {
                return disk.Open(path, FileOpenMode.Existing);
            }
            catch (StorageFailedException) when (!disk.FileExists(path))
            {
                // It was replaced between the listing and now.
            }
        }
    }

    /// <summary>The size of the file at a position, which isn't checked; 0 if there is none, or its encryption is damaged.</summary>
    internal long SizeOf(GroupId group, LogPosition position)
    {
        string path = PathOf(group, position);
        try
        {
            using IStorageFile? file = disk.FileExists(path) ? disk.Open(path, FileOpenMode.Existing) : null;
            return file?.Length ?? 0;
        }
        catch (InvalidSnapshotException)
        {
            return 0;
        }
    }

    /// <summary>The free space for snapshots at this moment.</summary>
    internal long FreeBytes()
    {
        disk.CreateDirectory(directory);
        return disk.FreeBytes(directory);
    }

    /// <summary>Writes a snapshot that the node doesn't keep: the file ends when it is disposed, or with the next start.</summary>
    internal IStorageFile CreateTemporary(SnapshotHeader header, ulong unique, Action<SnapshotWriter> write)
    {
        disk.CreateDirectory(DirectoryOf(header.Group));
        using var writer = new SnapshotWriter(disk, Path.Combine(DirectoryOf(header.Group), $"{unique:x16}{UnfinishedSuffix}"), header);
        write(writer);
        IStorageFile file = OpenFile(writer.Complete());
        disk.Delete(file.Path);
        return file;
    }

    /// <summary>Removes the snapshots below a position, also partly received ones. Call it when the one there is recorded.</summary>
    public void DeleteOlder(GroupId group, LogPosition than) => Delete(
        group,
        [.. Files(group).Concat(Files(group, PartSuffix)).Where(file => file.Position.Index < than.Index).Select(file => file.Path)]);

    /// <summary>
    /// Deletes the files that a crash left unfinished, and those above the snapshot that the log knows of. The sync of their directory may
    /// have failed, and a later sync then succeeds without them, so they may exist only in the cache. Called when a node starts, before
    /// anything writes. The received parts of a transfer stay, so that it can resume.
    /// </summary>
    /// <param name="group">The group.</param>
    /// <param name="known">
    /// The position of the snapshot whose metadata is durable. Its file was durable before. If it is missing, the log may be an older copy,
    /// so the newer snapshots stay for the right one.
    /// </param>
    public void RemoveUnfinished(GroupId group, LogPosition known)
    {
        bool fitsLog = FitsLog(group, known);
        Delete(
            group,
            [
                .. disk.ListFiles(DirectoryOf(group))
                    .Where(name => name.EndsWith(UnfinishedSuffix, StringComparison.Ordinal))
                    .Select(name => Path.Combine(DirectoryOf(group), name)),
                .. Files(group)
                    .Where(file => fitsLog && file.Position != known && file.Position.Index >= known.Index)
                    .Select(file => file.Path),
            ]);
    }

    /// <summary>
    /// <see cref="RemoveUnfinished"/>, but a snapshot beyond the log's end is only set aside. Either a crash interrupted its installation,
    /// or the log is an older copy. If the right log comes back, so does its snapshot.
    /// </summary>
    /// <remarks>An ordinary stop can leave an unrecorded file within the log. If that stayed, the next snapshot might not fit.</remarks>
    /// <returns>The paths of the files that are set aside.</returns>
    internal IReadOnlyList<string> FitToLog(GroupId group, StoredGroup log)
    {
        string known = PathOf(group, log.Snapshot.Position);
        bool comesBack = !disk.FileExists(known) && disk.FileExists(known + AsideSuffix);
        if (comesBack)
            disk.Rename(known + AsideSuffix, known);
        string[] beyond = FitsLog(group, log.Snapshot.Position)
            ? [.. Files(group).Where(file => file.Position.Index > Math.Max(log.LastIndex, log.Snapshot.Index)).Select(file => file.Path)]
            : [];
        foreach (string path in beyond)
            disk.Rename(path, path + AsideSuffix);
        if (comesBack || beyond.Length > 0)
            disk.SyncDirectory(DirectoryOf(group));
        RemoveUnfinished(group, log.Snapshot.Position);
        return [.. Files(group, AsideSuffix).Select(static file => file.Path)];
    }

    /// <summary>The position in a file's name; null for a file of another kind.</summary>
    internal static LogPosition? PositionOf(string name, string suffix = SnapshotSuffix)
    {
        string stem = suffix == SnapshotSuffix ? Path.GetFileNameWithoutExtension(name) : name.Split('.')[0];
        int dash = stem.IndexOf('-', StringComparison.Ordinal);
        return name.EndsWith(suffix, StringComparison.Ordinal)
            && dash > 0
            && ulong.TryParse(stem.AsSpan(0, dash), NumberStyles.None, CultureInfo.InvariantCulture, out ulong term)
            && ulong.TryParse(stem.AsSpan(dash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out ulong index)
                ? new LogPosition(index, term)
                : null;
    }

    private bool FitsLog(GroupId group, LogPosition known) => known.Index == 0 || disk.FileExists(PathOf(group, known));

    private void Delete(GroupId group, IReadOnlyCollection<string> paths)
    {
        if (paths.Count == 0)
            return;
        foreach (string path in paths)
            disk.Delete(path);
        disk.SyncDirectory(DirectoryOf(group));
    }

    private StoredSnapshot Verify(GroupId group, LogPosition position, string path)
    {
        StoredSnapshot snapshot = SnapshotFile.Verify(disk, path);
        RequireOwn(snapshot);
        return snapshot.IsOf(group, position)
            ? snapshot
            : throw new InvalidSnapshotException(
                $"The snapshot file {path} holds group {snapshot.Header.Group} at {snapshot.Header.Meta.Position}: "
                + "the file was renamed or moved. Put it back, or delete it.");
    }

    private IEnumerable<(LogPosition Position, string Path)> Files(GroupId group, string suffix = SnapshotSuffix)
    {
        foreach (string name in disk.ListFiles(DirectoryOf(group)))
        {
            if (PositionOf(name, suffix) is { } position)
                yield return (position, Path.Combine(DirectoryOf(group), name));
        }
    }

    private string PartOf(GroupId group, LogPosition position, ImmutableArray<byte> sha256) =>
        sha256.Length == SnapshotFileFormat.Sha256Bytes
            ? $"{PathOf(group, position)}.{Convert.ToHexStringLower(sha256.AsSpan()[..8])}{PartSuffix}"
            : throw new InvalidSnapshotException($"A snapshot was announced with a hash of {sha256.Length} bytes.");

    private string DirectoryOf(GroupId group) => Path.Combine(directory, group.ToString());

    private string PathOf(GroupId group, LogPosition position) =>
        Path.Combine(DirectoryOf(group), string.Create(CultureInfo.InvariantCulture, $"{position.Term}-{position.Index}{SnapshotSuffix}"));
}
