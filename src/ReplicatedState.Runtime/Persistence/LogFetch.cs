using System.Runtime.ExceptionServices;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Persistence;

/// <summary>One read of consecutive entries from the store. A shard creates it, the fetcher runs it, and the shard gets it back.</summary>
internal sealed class LogFetch(GroupId group, ulong from, ulong through)
{
    private const int EntriesMax = 1024;

    /// <summary>Keeps the array of a small fetch small beside its payloads.</summary>
    private const int BytesPerSlot = 256;

    public ulong From => from;

    public ReadOnlyMemory<Entry> Entries { get; private set; }

    /// <summary>Why the read failed. Only the shard knows whether that matters: it may have removed the entries meanwhile.</summary>
    public ExceptionDispatchInfo? Failure { get; private set; }

    /// <summary>Whether the shard has read the last of the entries.</summary>
    public bool IsUsedUp { get; set; }

    public void Run(ILogStore store, long bytesMax)
    {
        try
        {
            ulong slots = (ulong)Math.Min(EntriesMax, bytesMax / BytesPerSlot);
            var entries = new Entry[Math.Min(slots, through - from + 1)];
            Entries = entries.AsMemory(0, store.Read(group, from, entries, bytesMax));
            Invariant.Holds(!Entries.IsEmpty, "the store holds the entries that were written");
        }
        catch (Exception error)
        {
            Failure = ExceptionDispatchInfo.Capture(error);
        }
    }
}
