using System.Buffers.Binary;
using System.Security.Cryptography;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Recovery;

public sealed class EncryptedNodeTests
{
    private static readonly EncryptionKey First = BackupSteps.Key(1);
    private static readonly EncryptionKey Second = BackupSteps.Key(2);

    [Fact]
    public void Nodes_with_different_keys_and_without_one_send_each_other_snapshots_and_entries()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { TrailingLogs = 0 });
        cluster.Run(Tally.Add(new string('x', 700_000), 1));
        Restart(cluster, cluster.Nodes[0], First);
        Restart(cluster, cluster.Nodes[1], Second);

        foreach (TestNode behind in cluster.Nodes)
        {
            behind.Kill();
            cluster.RunFor(2000);
            cluster.Run(Tally.Add("a", 1));
            cluster.Snapshot(cluster.Leader);
            cluster.Run(Tally.Add("a", 1));
            behind.Start();
            cluster.AssertReplicasBecomeEqual();
            Assert.Equal(1, behind.Group()!.SnapshotsInstalled);
        }

        Assert.Equal(6, cluster.Run(Tally.Add("a", 0)).Number);
    }

    [Fact]
    public void The_key_changes_on_a_running_node_or_with_a_restart_and_the_old_one_is_refused()
    {
        TestCluster cluster = Encrypted();
        TestNode node = cluster.Leader;
        node.Running!.Adjust(WithKeys(node, Second, null));
        cluster.Run(Tally.Add("secret", 1));
        Assert.Same(Second, cluster.OpenBackup(node).ToBytes().Read(First, Second).Key);
        node.Kill();

        Assert.Contains($"key is wrong: the data directory /data is encrypted with the key {Second}, not with {First}", Refusal(First));
        Assert.Contains("key is missing", Refusal(null));
        node.Options = WithKeys(node, First, Second);
        node.Start();
        Restart(cluster, node, First);
        Assert.Equal(3, cluster.Run(Tally.Add("secret", 0)).Number);
        node.Kill();
        node.Disk.FlipBit("/data/keys", 10, 0);
        Assert.Contains("/data/keys is damaged", Refusal(First));
        node.Disk.Delete("/data/keys");
        Assert.Contains("data keys is missing", Refusal(First));

        string Refusal(EncryptionKey? key)
        {
            node.Options = WithKeys(node, key, null);
            return Assert.Throws<StorageFailedException>(node.Start).Message;
        }
    }

    [Fact]
    public void A_log_whose_volume_is_missing_at_first_is_encrypted_when_it_is_back()
    {
        TestCluster cluster = TestCluster.Formed(1);
        cluster.Run(Tally.Add("a", 1));
        (TestNode node, KeptLogStore volume) = (cluster.Leader, cluster.Leader.Store);
        node.Kill();
        node.Options = WithKeys(node, First, null);
        node.Restore(new KeptLogStore());
        Assert.Contains("its log is missing", Assert.Throws<StorageFailedException>(node.Start).Message);

        node.Restore(volume);
        node.Start();
        Assert.Equal(1, cluster.Run(Tally.Add("a", 0)).Number);
    }

    [Fact]
    public void A_backup_needs_its_key_and_restores_an_encrypted_node()
    {
        TestCluster cluster = Encrypted();
        byte[] saved = cluster.OpenBackup(cluster.Leader).ToBytes();

        Assert.Equal(-1, saved.AsSpan().IndexOf("secret"u8));
        Assert.Contains("key is missing", Assert.Throws<StorageFailedException>(() => saved.Read()).Message);
        Assert.Contains("key is wrong", Assert.Throws<StorageFailedException>(() => saved.Read(Second)).Message);
        int conversions = cluster.Leader.Log.Count("Encrypting the existing data");
        cluster.Restore(saved.Read(First), new RestorePoint());
        Assert.Equal(2, cluster.Run(Tally.Add("secret", 0)).Number);
        Assert.Equal(conversions, cluster.Leader.Log.Count("Encrypting the existing data"));
    }

    [Fact]
    public void Damage_of_a_backup_is_found_without_the_key_and_a_change_with_new_checksums_with_it()
    {
        TestCluster cluster = Encrypted();
        byte[] saved = cluster.OpenBackup(cluster.Leader).ToBytes();
        int summaryBytes = BinaryPrimitives.ReadInt32LittleEndian(saved.AsSpan(8));
        for (int i = 0; i < saved.Length; i++)
        {
            byte[] changed = [.. saved];
            changed[i] ^= 1;
            foreach (byte[] damaged in (byte[][])[changed, saved[..i]])
                Assert.Throws<InvalidSnapshotException>(() => BackupSummary.Read(new MemoryStream(damaged), "b", checksAll: true));
            BinaryPrimitives.WriteUInt32LittleEndian(changed.AsSpan(12), Crc32C.Of(changed.AsSpan(16, summaryBytes)));
            SHA256.HashData(changed.AsSpan(..^32), changed.AsSpan(^32..));
            if (changed[i] == saved[i])
                Assert.Equal(2, changed.Read(First).Groups.Count); // a byte of a checksum
            else
                Assert.ThrowsAny<ConsensusException>(() => changed.Read(First));
        }
    }

    private static TestCluster Encrypted()
    {
        TestCluster cluster = TestCluster.Formed(1);
        cluster.Run(Tally.Add("secret", 1));
        cluster.Snapshot(cluster.Leader);
        cluster.Run(Tally.Add("secret", 1));
        Restart(cluster, cluster.Leader, First);
        return cluster;
    }

    private static NodeOptions WithKeys(TestNode node, EncryptionKey? key, EncryptionKey? previous) =>
        node.Options with { Storage = node.Options.Storage with { EncryptionKey = key, PreviousEncryptionKey = previous } };

    private static void Restart(TestCluster cluster, TestNode node, EncryptionKey key)
    {
        node.Kill();
        node.Options = WithKeys(node, key, null);
        node.Start();
        cluster.AssertReplicasBecomeEqual();
    }
}
