using System.CommandLine;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;

namespace ReplicatedState.Cli;

/// <summary>Opens the log store that <c>--store</c> names.</summary>
internal static class LogStores
{
    public static Option<string> CreateOption() =>
        new Option<string>("--store") { Description = "The log store of the directory.", DefaultValueFactory = static _ => "zonetree" }
            .AcceptOnlyFromAmong("zonetree", "journal");

    public static ILogStore Open(DataDirectory directory, string type) => type == "journal"
        ? JournalLogStore.Open(directory.Disk, directory.LogPath)
        : ZoneTreeLogStore.Open(directory.Disk, directory.LogPath);

    public static ILogStore OpenExisting(DataDirectory directory, string type) => directory.Disk.DirectoryExists(directory.LogPath)
        ? Open(directory, type)
        : throw new StorageFailedException($"The data directory {directory.Path} holds no log ({directory.LogPath}).");
}
