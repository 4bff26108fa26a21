namespace ReplicatedState.Storage.ZoneTree;

/// <summary>Closes the files that were opened first, so that many parts don't use up the process's descriptors. Any thread.</summary>
/// <remarks>It never waits for a file, so a file may call it under its own lock. Files that are in use can exceed the limit.</remarks>
internal sealed class OpenFileLimit(int filesMax)
{
    private readonly Lock _gate = new();
    private readonly List<ClosableFile> _open = [];

    /// <summary>Called before a file is opened.</summary>
    public void MakeRoom()
    {
        lock (_gate)
        {
            for (int i = 0; i < _open.Count && _open.Count >= filesMax;)
            {
                if (_open[i].TryClose())
                    _open.RemoveAt(i);
                else
                    i++;
            }
        }
    }

    public void Add(ClosableFile file)
    {
        lock (_gate)
            _open.Add(file);
    }

    public void Remove(ClosableFile file)
    {
        lock (_gate)
            _open.Remove(file);
    }
}
