using System.Security.Cryptography;

namespace ReplicatedState.Client;

/// <summary>Reads certificates and keys.</summary>
internal static class PemFile
{
    /// <exception cref="IOException">The file is missing or unreadable.</exception>
#pragma warning disable RS0030 // The ban concerns files that the node writes.
    public static string Read(string path) => File.ReadAllText(path);

    /// <summary>Reads a file that may be joined from several. .NET skips blocks that touch each other or a byte order mark.</summary>
    /// <exception cref="IOException">The file is missing or unreadable.</exception>
    public static string ReadBlocks(string path) =>
        Read(path).Replace('\uFEFF', '\n').Replace("----------BEGIN ", "-----\n-----BEGIN ", StringComparison.Ordinal);

    /// <summary>Counts the blocks whose label has this ending, damaged ones included.</summary>
    public static int CountBlocks(string text, string kind) => text.Split('\n', StringSplitOptions.TrimEntries).Count(line =>
        line.StartsWith("-----BEGIN ", StringComparison.Ordinal) && line.Contains($" {kind}-----", StringComparison.Ordinal));

    /// <summary>A hash of a file's content; empty if it can't be opened, which reading it then explains.</summary>
    /// <remarks>The modification time can't tell two keys apart: copies may keep it, and Nix gives all files the same.</remarks>
    public static string FingerprintOf(string path)
    {
        try
        {
            // A pipe can be read only once, and opening a named one waits for its writer. It has no length.
            if (!File.Exists(path) || new FileInfo(path) is { LinkTarget: null, Length: 0 })
                return "";
            using FileStream file = File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            return file is { CanSeek: true, Length: > 0 } ? Convert.ToHexString(SHA256.HashData(file)) : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
#pragma warning restore RS0030
}
