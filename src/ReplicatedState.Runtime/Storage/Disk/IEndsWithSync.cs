namespace ReplicatedState.Runtime.Storage;

/// <summary>A file that takes no writes after its sync, such as an encrypted one.</summary>
internal interface IEndsWithSync
{
    /// <summary>The file on the disk, which can be synced at any time.</summary>
    IStorageFile Below { get; }
}
