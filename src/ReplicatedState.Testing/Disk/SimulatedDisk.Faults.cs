using ReplicatedState.Consensus;

namespace ReplicatedState.Testing;

// Faults that can be injected.
public sealed partial class SimulatedDisk
{
    private long _life;

    /// <summary>
    /// The number of changes to files and directories: creations, writes, changes of length, syncs, renames and deletions.
    /// </summary>
    public long Operations { get; private set; }

    /// <summary>The number of writes.</summary>
    public long Writes { get; private set; }

    /// <summary>The number of syncs of files, mappings and directories.</summary>
    public long Syncs { get; private set; }

    /// <summary>The number of the operation that a power cut replaces; the first is 1.</summary>
    public long? CutPowerAt { get; set; }

    /// <summary>The number of the write that fails with an I/O error after a part of it was written.</summary>
    public long? FailWriteAt { get; set; }

    /// <summary>The number of the sync that fails with an I/O error after a part of the data became durable.</summary>
    public long? FailSyncAt { get; set; }

    /// <summary>The next write to a file whose path begins with this text goes to another place of that file, without an error.</summary>
    public string? MisdirectWriteUnder { get; set; }

    /// <summary>The number of writes that failed with an I/O error.</summary>
    public long FailedWrites { get; private set; }

    /// <summary>The number of syncs that failed with an I/O error.</summary>
    public long FailedSyncs { get; private set; }

    /// <summary>The number of writes that went to another place.</summary>
    public long MisdirectedWrites { get; private set; }

    /// <summary>The number of writes that failed for lack of space.</summary>
    public long WritesWithoutSpace { get; private set; }

    /// <summary>The total size of the files in bytes.</summary>
    public long UsedBytes
    {
        get
        {
            lock (_gate)
            {
                // Without allocations, because tests count those of a node at rest, which asks for the free space.
                long bytes = 0;
                foreach (SimulatedInode inode in _shown.Values)
                    bytes += _counted.Add(inode) ? inode.Length : 0;
                _counted.Clear();
                return bytes;
            }
        }
    }

    /// <summary>The number of the write at which the file system becomes full, until <see cref="CapacityBytes"/> is set again.</summary>
    public long? FillUpAtWrite { get; set; }

    /// <summary>The size of the file system in bytes. It can be changed, as by an operator who adds space.</summary>
    public long CapacityBytes { get; set; }

    /// <summary>Whether the power is off, from a power cut until <see cref="PowerOn"/>. Every operation throws then.</summary>
    public bool IsOff { get; private set; }

    /// <summary>The last operation that was started, for messages.</summary>
    public string LastOperation { get; private set; } = "none";

    /// <summary>Cuts the power now.</summary>
    public void CutPower()
    {
        lock (_gate)
        {
            IsOff = true;
            CutPowerAt = null;
            _life++;
        }
    }

    /// <summary>Ends the process. Open files and locks are lost, and everything that was written remains.</summary>
    public void KillProcess()
    {
        lock (_gate)
        {
            _life++;
            _locks.Clear();
            foreach (SimulatedInode inode in _shown.Values)
                inode.LoseProcess();
        }
    }

    /// <summary>Turns the power on again, with the data that the medium kept.</summary>
    public void PowerOn()
    {
        lock (_gate)
        {
            Invariant.Holds(IsOff, "only a disk without power is switched on");
            // Some power cuts lose everything that wasn't synced, some lose nothing, and others lose a part.
            int keepPerMille = _random.OneOf(0, 1000, 200, 500, 800);
            foreach (DirectoryChange change in _unsyncedChanges)
            {
                if (_random.Chance(keepPerMille))
                    change.ApplyTo(_medium);
            }

            _unsyncedChanges.Clear();
            _locks.Clear();
            foreach (SimulatedInode inode in _medium
                .OrderBy(name => name.Key, StringComparer.Ordinal)
                .Select(name => name.Value)
                .Distinct())
                inode.LosePower(_random, keepPerMille, _options.FlipsUnsyncedBits);
            _shown = new Dictionary<string, SimulatedInode>(_medium, StringComparer.Ordinal);
            IsOff = false;
        }
    }

    /// <summary>Flips a bit of durable data, as a failing medium does.</summary>
    public void FlipBit(string path, long offset, int bit)
    {
        lock (_gate)
            _shown[Portable(path)].Flip(offset, bit);
    }

    /// <summary>Creates a separate disk with the current files, all of them durable: a backup, or a copy for experiments.</summary>
    /// <param name="seed">The seed for the decisions of the copy.</param>
    public SimulatedDisk Copy(ulong seed)
    {
        lock (_gate)
        {
            var copy = new SimulatedDisk(seed, _options) { CapacityBytes = CapacityBytes };
            copy._directories.UnionWith(_directories);
            var copies = new Dictionary<SimulatedInode, SimulatedInode>();
            foreach ((string path, SimulatedInode inode) in _shown)
            {
                if (!copies.TryGetValue(inode, out SimulatedInode? own))
                    copies.Add(inode, own = inode.Copy());
                copy._shown.Add(path, own);
                copy._medium.Add(path, own);
            }

            return copy;
        }
    }

    private void ThrowIfOff()
    {
        if (IsOff)
            throw new StorageFailedException("The simulated power is off.");
    }

    private void BeginOperation(string what, string path)
    {
        Operations++;
        LastOperation = $"{what} {path}";
        if (Operations != CutPowerAt)
            return;
        IsOff = true;
        CutPowerAt = null;
        _life++;
        ThrowIfOff();
    }

    private void CountSync(string path, SimulatedInode? inode)
    {
        if (++Syncs != FailSyncAt)
            return;
        FailSyncAt = null;
        FailedSyncs++;
        inode?.FailSync(_random);
        throw Failed("make the last writes durable", path, "Input/output error (errno 5)");
    }

    /// <summary>The offset to which a write goes. It is the requested one, unless the write is misdirected by some sectors.</summary>
    private long Direct(string path, SimulatedInode inode, long offset)
    {
        if (MisdirectWriteUnder is not { } under
            || !path.StartsWith(Portable(under), StringComparison.Ordinal)
            || inode.Length <= 2 * SimulatedInode.SectorBytes)
            return offset;
        MisdirectWriteUnder = null;
        long sectors = inode.Length / SimulatedInode.SectorBytes;
        long elsewhere = (_random.Next((uint)sectors) * SimulatedInode.SectorBytes) + (offset % SimulatedInode.SectorBytes);
        if (elsewhere == offset)
            elsewhere = offset >= SimulatedInode.SectorBytes ? offset - SimulatedInode.SectorBytes : offset + SimulatedInode.SectorBytes;
        MisdirectedWrites++;
        return elsewhere;
    }

    private void CountWrite(string path, SimulatedInode inode, long offset, ReadOnlySpan<byte> bytes)
    {
        if (++Writes == FailWriteAt)
        {
            FailWriteAt = null;
            FailedWrites++;
            inode.Write(offset, bytes[..(bytes.Length / 2)]);
            throw Failed($"write {bytes.Length} bytes at {offset}", path, "Input/output error (errno 5)");
        }

        if (Writes == FillUpAtWrite)
            CapacityBytes = UsedBytes;
        long growth = Math.Max(0, offset + bytes.Length - inode.Length);
        if (growth > 0 && CapacityBytes != long.MaxValue && growth > CapacityBytes - UsedBytes)
        {
            WritesWithoutSpace++;
            throw new StorageFailedException($"Can't write {bytes.Length} bytes at {offset}: {path}: No space left on device (errno 28).")
            {
                IsOutOfSpace = true
            };
        }
    }
}
