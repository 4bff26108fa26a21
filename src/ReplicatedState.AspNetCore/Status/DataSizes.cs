using System.Globalization;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.AspNetCore.Status;

/// <summary>The current size of a node's data on the disk.</summary>
/// <param name="LogBytes">The bytes of the log of all groups.</param>
/// <param name="SnapshotBytes">The bytes of the snapshots of all groups, including unfinished ones.</param>
/// <param name="Newest">The newest snapshot of each group that has one.</param>
internal sealed record DataSizes(long LogBytes, long SnapshotBytes, IReadOnlyDictionary<uint, FileInfo> Newest)
{
    /// <summary>A folder that is a volume of its own has a lost+found, which only root may read.</summary>
    private static readonly EnumerationOptions Readable = new() { RecurseSubdirectories = true, IgnoreInaccessible = true };

    /// <summary>The sizes before the first measurement.</summary>
    public static DataSizes None { get; } = new(0, 0, new Dictionary<uint, FileInfo>());

    /// <summary>Measures the files; null if a folder can't be listed. Other threads may create and delete files meanwhile.</summary>
    public static DataSizes? Measure(string path)
    {
        if (Files(Path.Combine(path, "snap")) is not { } snapshots || Files(Path.Combine(path, "raft")) is not { } logs)
            return null;
        var newest = new Dictionary<uint, FileInfo>();
        foreach (FileInfo file in snapshots.OrderBy(static file => SnapshotStore.PositionOf(file.Name)?.Index))
        {
            if (SnapshotStore.PositionOf(file.Name) is not null
                && uint.TryParse(file.Directory?.Name, NumberStyles.None, CultureInfo.InvariantCulture, out uint group))
                newest[group] = file;
        }

        return new DataSizes(logs.Sum(LengthOf), snapshots.Sum(LengthOf), newest);
    }

    /// <summary>The length of a file; 0 if it no longer exists.</summary>
    public static long LengthOf(FileInfo file)
    {
        try
        {
            return file.Length;
        }
        catch (IOException)
        {
            return 0;
        }
    }

    private static FileInfo[]? Files(string directory)
    {
        try
        {
            return Directory.Exists(directory) ? new DirectoryInfo(directory).GetFiles("*", Readable) : [];
        }
        catch (IOException failure)
        {
            return failure is DirectoryNotFoundException ? [] : null;
        }
    }
}
