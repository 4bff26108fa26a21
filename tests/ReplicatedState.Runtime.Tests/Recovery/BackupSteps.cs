using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Recovery;

/// <summary>What an operator does with backups and keys, in a cluster's virtual time.</summary>
internal static class BackupSteps
{
    public static EncryptionKey Key(byte fill) => new([.. Enumerable.Repeat(fill, 32)]);

    public static TestCall Run(this TestCluster cluster, byte[] command, string machine = TestCluster.Machine)
    {
        cluster.RunUntil(() => cluster.Nodes.Any(node => node.Leads(machine)));
        TestCall call = cluster.Nodes.First(node => node.Leads(machine)).Command(command, machine: machine);
        cluster.RunUntil(() => call.IsComplete);
        cluster.RunFor(50);
        return call;
    }

    public static ulong Await(this TestCluster cluster, TestNode.Order order)
    {
        cluster.RunUntil(() => order.Outcome is not null);
        Assert.True(order.Outcome!.Status == AdministrationStatus.Done, order.Outcome.Message);
        return order.Outcome.Index;
    }

    public static ulong Snapshot(this TestCluster cluster, TestNode node, string group = TestCluster.Machine) =>
        cluster.Await(node.Administer(AdministrationAction.TakeSnapshot, group: group));

    public static Backup OpenBackup(this TestCluster cluster, TestNode node, bool allowStale = false)
    {
        BackupBuilder builder = node.Running!.RunningParts.BeginBackup();
        builder.HoldLog();
        foreach (GroupStatus group in node.Running.Status.Groups.Skip(1))
            Assert.True(builder.TryAddLog(node.Inspect(group.Name)));
        builder.AddSnapshot(GroupId.System, cluster.Snapshot(node, "system"));
        return builder.Finish(allowStale, default);
    }

    public static byte[] ToBytes(this Backup backup)
    {
        using (backup)
        {
            using var file = new MemoryStream();
            backup.WriteToAsync(file).GetAwaiter().GetResult();
            Assert.Equal(backup.Length, file.Length);
            return file.ToArray();
        }
    }

    public static BackupFile Read(this byte[] saved, params EncryptionKey[] keys) => BackupFile.Read(new MemoryStream(saved), "b", keys);

    public static BackupFile Save(this TestCluster cluster) => cluster.OpenBackup(cluster.Nodes[0]).ToBytes().Read();

    /// <summary>Destroys all disks, and starts the first node from a backup.</summary>
    public static void Restore(this TestCluster cluster, BackupFile backup, RestorePoint point)
    {
        foreach (TestNode node in cluster.Nodes.Where(static node => node.Running is not null))
            node.Kill();
        cluster.Nodes.ForEach(static node => node.Wipe());
        TestNode first = cluster.Nodes[0];
        new BackupRestore(first.Disk, new SeededRandom((ulong)cluster.Clock.NowUs), _ => first.Store)
            .Run(backup, "/data", first.Name, point.Cut(backup));
        first.Start();
        cluster.RunUntil(() => cluster.IsSettled);
    }

    public static void Join(this TestCluster cluster, TestNode node)
    {
        node.Start();
        cluster.Await(cluster.Nodes[0].Administer(AdministrationAction.AddMember, node.Name));
    }
}
