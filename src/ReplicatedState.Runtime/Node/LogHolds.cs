using System.Collections.Immutable;

namespace ReplicatedState.Runtime.Node;

/// <summary>The backups for which compaction waits. Any thread.</summary>
internal sealed class LogHolds
{
    private ImmutableList<object> _holders = [];

    public bool Any => !Volatile.Read(ref _holders).IsEmpty;

    public bool Has(object holder) => Volatile.Read(ref _holders).Contains(holder);

    public void Add(object holder) => ImmutableInterlocked.Update(ref _holders, holders => holders.Add(holder));

    /// <summary>Ends a hold, if it still lasts.</summary>
    public void Remove(object holder) => ImmutableInterlocked.Update(ref _holders, holders => holders.Remove(holder));

    public void Clear() => Volatile.Write(ref _holders, []);
}
