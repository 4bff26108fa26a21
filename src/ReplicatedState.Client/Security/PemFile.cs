using Microsoft.Win32.SafeHandles;

namespace ReplicatedState.Client;

/// <summary>Reads certificates and keys.</summary>
internal static class PemFile
{
    /// <exception cref="IOException">The file is missing or unreadable.</exception>
#pragma warning disable RS0030 // The ban concerns files that the node writes.
    public static string Read(string path) => File.ReadAllText(path);

    /// <summary>When a file was last changed; the default if it can't be opened, which reading it then explains.</summary>
    public static DateTime LastChangeOf(string path)
    {
        if (!File.Exists(path))
            return default;
        try
        {
            if (new FileInfo(path) is { LinkTarget: null } plain)
                return plain.LastWriteTimeUtc;

            // Kubernetes and certbot exchange links. .NET resolves a relative one wrongly behind a linked directory, so open the file.
            using SafeFileHandle file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            return File.GetLastWriteTimeUtc(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }
#pragma warning restore RS0030
}
