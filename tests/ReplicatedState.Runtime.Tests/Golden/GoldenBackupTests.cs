using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Tests.Recovery;

namespace ReplicatedState.Runtime.Tests.Golden;

/// <summary>Backups of the key-value sample in both formats. Every later release must read them.</summary>
public sealed class GoldenBackupTests
{
    [Theory]
    [InlineData("snapshots", 4UL, 0)]
    [InlineData("encrypted", 11UL, 4)]
    public void A_backup_of_an_earlier_binary_is_read(string name, ulong snapshot, int entries)
    {
        SavedGroup saved = GoldenFiles.Read($"backup/{name}.hex").Read(BackupSteps.Key(1)).Groups[1];
        Assert.Equal(("kv", snapshot, entries), (saved.Name, saved.Snapshot.Header.Meta.Index, saved.Entries.Count()));
    }
}
