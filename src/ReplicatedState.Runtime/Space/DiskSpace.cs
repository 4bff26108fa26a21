namespace ReplicatedState.Runtime.Space;

/// <summary>Whether the data directory's device has space for new data. <see cref="SpaceWatch"/> writes it; any thread reads it.</summary>
internal sealed class DiskSpace
{
    private string? _refusal;
    private long _freeBytes = long.MaxValue;
    private long _lowBytes;

    /// <summary>True while the disk is so full that the node accepts nothing new.</summary>
    public bool IsLow => Refusal is not null;

    /// <summary>True once the device has refused a write although it shows free space. Only a restart ends that.</summary>
    public bool IsOverQuota { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Why the node accepts nothing new, for callers, leaders and operators; null while there is space.</summary>
    public string? Refusal
    {
        get => Volatile.Read(ref _refusal);
        set => Volatile.Write(ref _refusal, value);
    }

    /// <summary><see cref="Refusal"/> with the free bytes. Peers don't get this, because they would log each change.</summary>
    public string? PresentLack => Refusal is { } refusal ? IsOverQuota ? refusal : $"{refusal} At present, {FreeBytes} are free." : null;

    /// <summary>The free bytes when they were last checked; the largest number if they aren't checked.</summary>
    public long FreeBytes
    {
        get => Volatile.Read(ref _freeBytes);
        set => Volatile.Write(ref _freeBytes, value);
    }

    /// <summary>The number of free bytes below which the node accepts nothing new; 0 if space isn't checked.</summary>
    public long LowBytes
    {
        get => Volatile.Read(ref _lowBytes);
        set => Volatile.Write(ref _lowBytes, value);
    }
}
