using System.Globalization;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Snapshots;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Why this replica's last snapshot wasn't kept, and when the next one may be tried. Each attempt pauses the machine.</summary>
internal sealed class SnapshotFailures(NodeContext node, ClusterGroup group, SnapshotSchedule schedule)
{
    /// <summary>A snapshot that takes this long is reported.</summary>
    public const long HangingUs = 5 * 60 * 1_000_000L;

    private const long RetryAfterMsMin = 60 * 1000;
    private const long RetryAfterMsMax = 60 * 60 * 1000;
    private int _count;
    private long? _unfittingBytes;
    private long _spaceKnownAtMs;
    private (SnapshotTrouble Trouble, bool IsInMachine)? _hang;

    /// <summary>Why no snapshot can be taken; null while snapshots work.</summary>
    public SnapshotTrouble? Trouble { get; private set; }

    /// <summary>Why the snapshot under way doesn't end; null if there is none, or it is on time.</summary>
    public SnapshotTrouble? Hang => _hang?.Trouble;

    /// <summary>Until then, only an operator's order begins a snapshot.</summary>
    public long RetryAtMs { get; private set; }

    /// <summary>Whether an attempt is due at <see cref="RetryAtMs"/>, however short the log is. Only that ends the trouble.</summary>
    public bool WantsRetry => Trouble is { IsLackOfSpace: false } && node.Options.Advanced.AutoSnapshot;

    private string Subject => $"Group {group.Id} ('{group.Name}') on '{node.Options.Name}'";

    /// <summary>A state couldn't be written, or couldn't be read back.</summary>
    public void OnFlawed(ulong index, SnapshotFlaw flaw, long nowMs)
    {
        long pause = Postpone(nowMs);
        _unfittingBytes = null;
        string cause = flaw == SnapshotFlaw.LackOfMemory
            ? flaw.Cause
            : $"a restart couldn't read it: {ApplicationText.Shorten(flaw.Cause)}";
        Report(index, string.Create(
            CultureInfo.InvariantCulture,
            $"keeps its log and has no snapshot behind entry {index}, because {cause}. The machine goes on, and the log grows. "
            + $"{flaw.Remedy}. The next attempt comes in {pause / 60_000} min."));
    }

    /// <summary>A state was larger than the free space.</summary>
    public void OnUnfitting(ulong index, long bytes, long nowMs)
    {
        Postpone(nowMs);
        ReportLackOfSpace(index, bytes, nowMs);
    }

    /// <summary>A snapshot is due, and one as large as the last wouldn't fit. Low space has a warning of its own.</summary>
    public void OnSkipped(ulong lastIndex, long bytes, long nowMs)
    {
        if (Trouble is null && !schedule.IsSpaceLow)
            ReportLackOfSpace(lastIndex, bytes, nowMs);
    }

    /// <summary>A snapshot doesn't end. The trouble names the last one's index, so that an order for this one goes on waiting.</summary>
    public void OnHanging(ulong lastIndex, bool isInMachine)
    {
        if (_hang?.IsInMachine == isInMachine)
            return;
        string cause = isInMachine
            ? "its machine. Look for a query or a property of the state that doesn't return"
            : "the disk, or for a constructor or setter that reads the state back. No other instance of the node takes one meanwhile";
        string sentence = $"{Subject} began a snapshot over {HangingUs / 60_000_000} min ago, which waits for {cause}. The log grows.";
        _hang = (new SnapshotTrouble(lastIndex, sentence), isInMachine);
        node.Log.SnapshotFlawed(sentence);
    }

    /// <summary>The snapshot under way has ended, whether it was kept or not.</summary>
    public void OnEnded() => _hang = null;

    /// <summary>Ends the trouble if it was a lack of space, and there is room now.</summary>
    public void ClearIfFitting(long nowMs)
    {
        if (_unfittingBytes is { } bytes && nowMs >= _spaceKnownAtMs && schedule.HasRoomFor(bytes))
            Clear();
    }

    /// <summary>A snapshot was recorded.</summary>
    public void OnRecorded(ulong index)
    {
        if (Trouble is not null && _unfittingBytes is null)
            node.Log.SnapshotMended(group.Id, group.Name, index);
        Clear();
    }

    private void Clear() => (Trouble, RetryAtMs, _count, _unfittingBytes) = (null, 0, 0, null);

    private long Postpone(long nowMs)
    {
        long pause = Math.Min(RetryAfterMsMax, RetryAfterMsMin << Math.Min(_count++, 10));
        RetryAtMs = nowMs + pause;
        return pause;
    }

    private void ReportLackOfSpace(ulong index, long bytes, long nowMs)
    {
        _unfittingBytes = bytes;
        _spaceKnownAtMs = nowMs + (2L * node.Options.Storage.SpaceCheckIntervalMs); // the watched figure may be from before
        Report(index, string.Create(
            CultureInfo.InvariantCulture,
            $"has too little space for a snapshot of {bytes} bytes: make room for twice that. The machine goes on, and the log grows."));
    }

    private void Report(ulong index, string predicate)
    {
        Trouble = new SnapshotTrouble(index, $"{Subject} {predicate}") { IsLackOfSpace = _unfittingBytes is not null };
        node.Log.SnapshotFlawed(Trouble.Sentence);
    }
}
