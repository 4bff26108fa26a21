using System.Buffers.Binary;

namespace ReplicatedState.Runtime.Storage;

/// <summary>The file with the number of the newest synced segment. Segments point only backwards, so nothing else shows its loss.</summary>
internal static class NewestSegment
{
    public const string FileName = "NEWEST";
    private const int Size = 2 * sizeof(ulong);

    /// <summary>Returns 0 if there is no file.</summary>
    public static ulong Read(IDisk disk, string directory)
    {
        string path = Path.Combine(directory, FileName);
        if (!disk.FileExists(path))
            return 0;
        using IStorageFile file = disk.Open(path, FileOpenMode.Existing);
        Span<byte> bytes = stackalloc byte[Size];
        bool isWhole = file.Read(0, bytes) == Size;
        ulong number = BinaryPrimitives.ReadUInt64LittleEndian(bytes);
        return isWhole && ~number == BinaryPrimitives.ReadUInt64LittleEndian(bytes[sizeof(ulong)..])
            ? number
            : throw JournalFiles.Refusal(directory, $"{path} at offset 0: it names no segment");
    }

    public static void Write(IDisk disk, string directory, ulong number)
    {
        Span<byte> bytes = stackalloc byte[Size];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, number);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[sizeof(ulong)..], ~number);
        disk.Replace(Path.Combine(directory, FileName), bytes);
    }
}
