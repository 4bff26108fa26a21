namespace ReplicatedState.Runtime.Recovery;

/// <summary>Keeps the snapshots and entries of a <see cref="Backup"/> readable until it is disposed.</summary>
internal interface IBackupSource : IDisposable
{
    /// <summary>Lets the node compact its log. Any thread.</summary>
    void ReleaseLog();

    /// <summary>Says why a snapshot or an entry couldn't be read.</summary>
    string Explain(Exception failure);
}
