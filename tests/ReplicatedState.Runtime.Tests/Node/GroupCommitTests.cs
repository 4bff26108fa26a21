using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Persistence;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Which writes share a sync: storage.max_batch_size and storage.max_batch_delay.</summary>
public sealed class GroupCommitTests
{
    private const int Groups = 4;
    private const long WriteUs = 6_000;

    [Theory]
    [InlineData(1000, 1_000_000, 1)]
    [InlineData(1000, long.MaxValue, 1)]
    [InlineData(2, 1_000_000, 2)]
    [InlineData(1000, 10_000, 2)]
    [InlineData(1000, 1, 4)]
    public void Writes_share_a_sync_within_the_limits_on_count_and_delay(int sizeMax, long delayMaxUs, long syncs)
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Options = node.Options with { Storage = node.Options.Storage with { MaxBatchSize = sizeMax, MaxBatchDelayUs = delayMaxUs } };
        string[] names = [.. Enumerable.Range(0, Groups).Select(i => $"tally-{i}")];
        node.Machines = [.. names.Select(name => new MachineRegistration(name, StateMachineDefinition.Of<Tally>()))];
        node.Start();
        cluster.RunUntil(() => names.All(node.Leads));
        cluster.RunFor(200);

        node.Store.Writing = () => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + WriteUs);
        long before = node.Store.Syncs;
        TestCall[] calls =
            [.. names.Select(name => new TestCall { Kind = RequestKind.Command, Machine = name, Payload = Payload.Of(Tally.Add("a", 1)) })];
        foreach (TestCall call in calls)
            node.Running!.Submit(call);
        cluster.RunUntil(() => calls.All(call => call.IsComplete));

        Assert.Equal(syncs, node.Store.Syncs - before);
    }

    [Fact]
    public void Without_syncs_a_command_is_answered_only_after_it_has_left_the_process()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Options = node.Options with { Storage = node.Options.Storage with { SyncWrites = false } };
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        cluster.RunFor(200);
        (long syncs, long flushes) = (node.Store.Syncs, node.Store.Flushes);

        TestCall call = node.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => call.IsComplete);

        Assert.Equal((syncs, flushes + 1), (node.Store.Syncs, node.Store.Flushes));
    }

    [Fact]
    public void Without_syncs_of_commands_a_change_of_the_records_is_still_synced()
    {
        var cluster = new TestCluster(3);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Storage = node.Options.Storage with { SyncWrites = false } };
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        cluster.RunFor(1000);
        TestNode leader = cluster.Leader;
        long syncs = leader.Store.Syncs;
        TestNode leaving = cluster.Nodes.First(node => node != leader && !node.Leads(SystemMachine.MachineName));

        TestNode.Order removal = leader.Administer(AdministrationAction.RemoveMember, leaving.Name);
        cluster.RunUntil(() => removal.Outcome is { Status: AdministrationStatus.Done });

        Assert.InRange(leader.Store.Syncs, syncs + 1, long.MaxValue);
    }

    [Fact]
    public void Maintenance_skips_short_pauses_between_writes_and_follows_the_last_one()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Nodes[0];
        cluster.RunFor(200);
        (long maintenances, long syncs, long beganMs) = (node.Store.Maintenances, node.Store.Syncs, cluster.Clock.NowUs / 1000);

        for (int i = 0; i < 5; i++)
        {
            node.Command(Tally.Add("a", 1));
            cluster.RunFor(1);
        }

        Assert.InRange((cluster.Clock.NowUs / 1000) - beganMs, 5, 19);
        Assert.Equal((syncs + 5, maintenances), (node.Store.Syncs, node.Store.Maintenances));
        cluster.RunFor(20);
        Assert.True(node.Store.Maintenances > maintenances);
    }

    [Fact]
    public void Writes_that_never_pause_do_not_starve_maintenance()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Nodes[0];
        var seen = new List<long>();
        node.Store.Writing = () =>
        {
            cluster.Clock.AdvanceTo(cluster.Clock.NowUs + 1000);
            seen.Add(node.Store.Maintenances);
            Entry[] entries = [new((ulong)seen.Count, 1, EntryKind.NoOp, 0, default)];
            Persist next = Persist.OfFirstEntries(new HardState(1, default, 0), entries, replaceFrom: null);
            if (seen.Count < 100)
                node.Running!.RunningParts.Storage.Post(new() { Kind = StorageMailKind.Bootstrap, Group = new(99), Operation = next });
        };

        node.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => seen.Count >= 100);

        Assert.InRange(seen[99] - seen[0], 4, 5);
    }
}
